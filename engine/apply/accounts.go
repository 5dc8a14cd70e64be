package apply

import (
	"cmp"
	"context"
	"fmt"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/resolve"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// chooseAccount sets the account and region of request. A recorded alias or region that no longer
// resolves is an error: under the default one the resource would appear missing, and its row would
// be dropped.
func chooseAccount(accounts map[string]model.Account, row *state.Row, request *model.Request) error {
	for _, field := range []string{model.AliasField, model.RegionField} {
		if _, known := request.Inputs[field]; !known && row.Properties[field] != nil {
			return model.Errorf(model.ProviderError, model.ClassUser,
				"the %s of %s is not known any more, so the resource cannot be found; restore what it refers to, or take the node off the state", field, row.ID)
		}
	}
	alias, _ := request.Inputs[model.AliasField].(string)
	region, _ := request.Inputs[model.RegionField].(string)
	account, ok := accounts[alias]
	if !ok {
		return undeclaredAlias(row.ID, row.Provider, alias)
	}
	request.Alias, request.Account, request.Region = alias, account.ID, cmp.Or(region, row.Region, account.Region)
	return checkAccount(row, alias, account)
}

func undeclaredAlias(nodeID, provider, alias string) *model.Error {
	return model.Errorf(model.ProviderError, model.ClassUser,
		"%s needs the account alias '%.80s'; declare it in the settings of provider '%s': under [%[3]s.aliases] in atlantide.toml, or in spec.providers of a Stack",
		nodeID, alias, provider)
}

// checkAliases refuses a change from or to an undeclared alias. An alias that is a reference is
// left for the call that needs it to report.
func checkAliases(accounts map[string]model.Account, schema *model.ResourceType, c *plan.Change) error {
	if accounts == nil {
		return nil
	}
	var aliases []any
	if c.Desired != nil {
		aliases = append(aliases, c.Desired.Properties[model.AliasField])
	}
	if c.Prior != nil && schema.Kind != model.KindData { // a data source has nothing in its old account
		aliases = append(aliases, c.Prior.Properties[model.AliasField])
	}
	for _, value := range aliases {
		alias, literal := value.(string)
		if _, declared := accounts[alias]; literal && !declared {
			e := undeclaredAlias(c.NodeID, schema.Provider, alias)
			e.NodeID, e.Op, e.ResourceType = c.NodeID, string(c.Action), schema.Name
			return e
		}
	}
	return nil
}

// recordAccount notes on a new row where its object lives. prior is the node's present row, or
// nil. A node keeps the default region that it began with as long as it stays in its account.
func (s *sessions) recordAccount(ctx context.Context, row *state.Row, inputs map[string]any, prior *state.Row) error {
	accounts := s.accounts(ctx, row.Provider)
	if accounts == nil || row.Kind == model.KindData {
		return nil
	}
	request := &model.Request{Inputs: inputs}
	if err := chooseAccount(accounts, row, request); err != nil {
		return err
	}
	row.Account = request.Account
	if own, _ := inputs[model.RegionField].(string); own == "" {
		row.Region = request.Region
		if prior != nil && prior.Account == row.Account {
			row.Region = cmp.Or(prior.Region, row.Region)
		}
	}
	return nil
}

// accounts returns nil also for a provider that cannot be opened: its first call reports that.
func (s *sessions) accounts(ctx context.Context, provider string) map[string]model.Account {
	session, err := s.get(ctx, provider)
	if err != nil {
		return nil
	}
	return session.Accounts
}

// checkAccounts refuses credentials that lead to another account than one of the rows records.
// There its object would seem to be gone, and the row would be dropped. An alias that is not
// known is left for the call that needs it to report.
func (s *sessions) checkAccounts(ctx context.Context, rows []*state.Row, values resolve.Values) error {
	for _, row := range rows {
		if row.Account == "" {
			continue
		}
		value, resolved := values.Lenient(map[string]any{model.AliasField: row.Properties[model.AliasField]})[model.AliasField]
		alias, _ := value.(string)
		if account, declared := s.accounts(ctx, row.Provider)[alias]; resolved && declared {
			if err := checkAccount(row, alias, account); err != nil {
				return err
			}
		}
	}
	return nil
}

func checkAccount(row *state.Row, alias string, account model.Account) error {
	if row.Account == "" || row.Account == account.ID {
		return nil
	}
	credentials := "the credentials"
	if alias != "" {
		credentials += fmt.Sprintf(" of the alias '%.80s'", alias)
	}
	fault := &model.Fault{Kind: model.FaultWrongAccount, Account: account.ID, Message: fmt.Sprintf(
		"%s was made in account %.80s, but %s belong to account %s; use credentials of account %.80s, and to change accounts destroy it with those first",
		row.ID, row.Account, credentials, account.ID, row.Account)}
	e := model.Errorf(model.ProviderError, fault.Kind.Class(), "%w", fault)
	e.NodeID, e.ResourceType, e.Fault = row.ID, row.Type, fault
	e.Hint = "if that account is gone, forget the resource with `atlantide state rm`; a Stack can only forget all of its resources, by a deletion with the policy Orphan"
	return e
}
