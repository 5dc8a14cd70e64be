package credentials

import (
	"errors"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Limits are what the platform team allows Stacks. The zero value allows only a Stack's own
// credentials, sent to AWS itself.
type Limits struct {
	// OperatorAssumesRoles lets a Stack name a role that the operator's identity assumes for it.
	OperatorAssumesRoles bool
	// OperatorNamespaces are the namespaces whose Stacks may use the operator's identity directly.
	OperatorNamespaces []string
	// Endpoints are the URLs that a Stack may name. An endpoint receives tokens, and requests
	// from inside the operator's network.
	Endpoints []string
}

// ErrEndpoint is in the chain of the error about an endpoint that Limits do not list.
var ErrEndpoint = errors.New("the operator does not allow this endpoint")

// Check returns a user error if a Stack names an endpoint that is not allowed. URLs are compared
// as text, except for a final slash, so that no difference between URL parsers can be exploited.
func (l Limits) Check(spec *v1alpha1.StackSpec) error {
	for _, a := range accountsOf(spec) {
		same := func(allowed string) bool {
			return strings.TrimSuffix(allowed, "/") == strings.TrimSuffix(a.Endpoint, "/")
		}
		if a.Endpoint != "" && !slices.ContainsFunc(l.Endpoints, same) {
			return model.Errorf(model.ProviderError, model.ClassUser,
				"%s.endpoint: %w; remove it, or ask the platform team to add it to --aws-allowed-endpoints", a.settingsField(), ErrEndpoint)
		}
	}
	return nil
}

// grantOperatorIdentity reports whether any account uses the operator's identity, and fails if
// one of them may not.
func (l Limits) grantOperatorIdentity(accounts []account, namespace string) (used bool, err error) {
	for _, a := range accounts {
		switch {
		case !a.usesOperatorIdentity():
		case slices.Contains(l.OperatorNamespaces, namespace), a.RoleARN != "" && l.OperatorAssumesRoles:
			used = true
		case a.RoleARN != "":
			return false, missingf("%s has no identity to assume roleARN with; add serviceAccountName or secretRef, "+
				"or ask the platform team to set --aws-operator-assumes-roles", a.credentialsField())
		default:
			return false, missingf("%s names no identity, and this namespace may not use the operator's; "+
				"set secretRef, or serviceAccountName and roleARN", a.credentialsField())
		}
	}
	return used, nil
}
