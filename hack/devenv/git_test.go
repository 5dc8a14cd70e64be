package devenv

import "testing"

// The demo shows a plain "git push", and leaves the checkout to the reader.
func TestCheckoutHasAnUpstream(t *testing.T) {
	server, err := StartGitServer(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	if _, err := server.Push(t.Context(), "Add a file", map[string]string{"a": "a"}); err != nil {
		t.Fatal(err)
	}
	if _, err := git(t.Context(), server.Checkout, "push"); err != nil {
		t.Error(err)
	}
}
