package secrets

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// secretKey is a key of a Secret in the Stack's namespace. Other namespaces cannot be expressed.
type secretKey struct{ secret, key string }

// parseName resolves a handle's name: an entry of spec.secrets.refs, "secret/key", or a key of
// spec.secrets.defaultSecret (SC-19). It repeats the admission checks, because a stored object may be
// older than the schema.
func parseName(spec *v1alpha1.StackSecrets, name string) (secretKey, error) {
	if spec == nil {
		spec = &v1alpha1.StackSecrets{}
	}
	for _, ref := range spec.Refs {
		if ref.Name == name {
			return checked(secretKey{ref.SecretKeyRef.Name, ref.SecretKeyRef.Key}, name)
		}
	}
	secret, key, slash := strings.Cut(name, "/")
	switch {
	case slash:
		return checked(secretKey{secret, key}, name)
	case spec.DefaultSecret == "":
		return secretKey{}, userErrorf("'%s' has no slash, and spec.secrets.defaultSecret names no Secret that it could be a key of; "+
			"write 'secret/key', set spec.secrets.defaultSecret, or map it in spec.secrets.refs", sourcetree.Shown(name))
	}
	return checked(secretKey{spec.DefaultSecret, name}, name)
}

func checked(p secretKey, name string) (secretKey, error) {
	if len(validation.IsDNS1123Subdomain(p.secret)) > 0 || len(validation.IsConfigMapKey(p.key)) > 0 {
		return secretKey{}, userErrorf("'%s' names no key of a Secret: a Secret's name is made of lower-case letters, digits, '-' and '.', a key of letters, digits, '-', '_' and '.'; "+
			"map it to a key of a Secret of this namespace in spec.secrets.refs", sourcetree.Shown(name))
	}
	return p, nil
}
