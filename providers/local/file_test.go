package local_test

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// What a create that nobody confirmed cannot have written is not the node's, and nothing that is
// there already is claimed ahead of the call.
func TestUnconfirmedCreateClaimsNothing(t *testing.T) {
	for _, root := range roots(t) {
		must(t, create(root.provider, file("folder/there", "theirs")))
		session, err := root.provider.Open(t.Context(), nil, model.Credentials{}, model.Owner{})
		must(t, err)
		for _, c := range []struct {
			reason, path, content string
			occupied, found       bool
		}{
			{"nothing is there", "new/file", "ours", false, false},
			{"another content", "folder/there", "ours", true, false},
			{"the declared content", "folder/there", "theirs", true, true},
			{"a folder", "folder", "ours", true, false},
		} {
			r := file(c.path, c.content)
			r.Prior = &model.Prior{}
			_, found, err := root.provider.Read(t.Context(), r)
			if occupied := session.Occupied(r); err != nil || found != c.found || occupied != c.occupied {
				t.Errorf("%s, %s: occupied %v, found %v, error %v", root.name, c.reason, occupied, found, err)
			}
		}
	}
}
