package stack

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers"
	"github.com/atlantide-org/atlantide-operator/providers/aws"
	"github.com/atlantide-org/atlantide-operator/providers/aws/schema"
)

const (
	devAccount  = "111111111111"
	prodAccount = "222222222222"
)

// accessKeys are keys that fakeAWS maps to an account. Those of the account "expired" have expired.
func accessKeys(account string) map[string]string {
	return map[string]string{aws.AccessKeyID: "hush-id-" + account, aws.SecretAccessKey: "hush-secret-key", aws.SessionToken: "hush-session"}
}

// fakeAWS is a provider named aws that keeps queues in memory. It repeats its credentials in
// every error and progress message. Tokens belong to devAccount.
type fakeAWS struct {
	opens     atomic.Int64
	throttled atomic.Bool
	events    journal
	tokens    sync.Map // that it was given, as keys
	queues    sync.Map // "account/node name" → tags
}

// install makes it the only provider of an operator.
func (f *fakeAWS) install(set *settings) {
	registry, err := providers.NewRegistry(f)
	if err != nil {
		panic(err)
	}
	set.engine = func(Engine) Engine {
		return &engine.Engine{Registry: registry, Now: time.Now, NewID: uuid.NewString, Events: func(e apply.Event) { fmt.Fprintf(&f.events, "%+v\n", e) }}
	}
}

func (f *fakeAWS) allQueues() map[any]any { return maps.Collect(f.queues.Range) }

func (f *fakeAWS) allTokens() (tokens []string) {
	for token := range f.tokens.Range {
		tokens = append(tokens, token.(string))
	}
	return tokens
}

func (*fakeAWS) Schema() *model.ProviderSchema { return schema.New() }

func (*fakeAWS) Validate(context.Context, []*model.Request) error { return nil }

func (f *fakeAWS) Open(ctx context.Context, values model.Settings, credentials model.Credentials, _ model.Owner) (*model.Session, error) {
	f.opens.Add(1)
	var parsed aws.Settings
	text, _ := json.Marshal(values)
	if err := json.Unmarshal(text, &parsed); err != nil {
		return nil, err
	}
	declared := map[string]aws.Account{"": parsed.Account}
	maps.Copy(declared, parsed.Aliases)
	accounts, queues := map[string]model.Account{}, fakeQueues{cloud: f}
	for alias, a := range declared {
		given, err := credentials.Retrieve(ctx, alias)
		if err != nil {
			return nil, err
		}
		if token := given[aws.WebIdentityToken]; token != "" {
			f.tokens.Store(token, true)
		}
		id := cmp.Or(strings.TrimPrefix(given[aws.AccessKeyID], "hush-id-"), devAccount)
		if id == "expired" {
			return nil, &model.Fault{Kind: model.FaultCredentialsExpired, Message: fmt.Sprint("expired: ", given), RequestID: "req-open"}
		}
		if len(a.AllowedAccountIDs) > 0 && !slices.Contains(a.AllowedAccountIDs, id) {
			return nil, &model.Fault{Kind: model.FaultWrongAccount, Message: fmt.Sprint("not allowed: ", given)}
		}
		accounts[alias] = model.Account{ID: id, Region: a.Region}
		queues.credentials += fmt.Sprint(given)
	}
	return &model.Session{Accounts: accounts, Types: map[string]model.Operations{"aws.SqsQueue": queues}}, nil
}

type fakeQueues struct {
	cloud       *fakeAWS
	credentials string
}

func (q fakeQueues) Create(_ context.Context, r *model.Request) (model.Outputs, error) {
	r.Report("waiting with " + q.credentials)
	if q.cloud.throttled.Load() {
		return nil, &model.Fault{
			Kind: model.FaultThrottled, Message: q.credentials + strings.Repeat(" slow down", 60), RequestID: "req-create", RetryAfter: 30 * time.Minute,
		}
	}
	return model.Outputs{"url": "url", "arn": "arn"}, r.Guard.Do(func() error {
		q.cloud.queues.Store(r.Account+"/"+r.Node.Name, r.Inputs["tags"])
		return nil
	})
}

func (q fakeQueues) Update(ctx context.Context, r *model.Request) (model.Outputs, error) {
	return q.Create(ctx, r)
}

func (q fakeQueues) Read(_ context.Context, r *model.Request) (model.Observed, bool, error) {
	_, found := q.cloud.queues.Load(r.Account + "/" + r.Node.Name)
	return model.Observed{}, found, nil
}

func (q fakeQueues) Delete(_ context.Context, r *model.Request) error {
	return r.Guard.Do(func() error {
		q.cloud.queues.Delete(r.Account + "/" + r.Node.Name)
		return nil
	})
}
