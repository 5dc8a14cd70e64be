package policydoc

import "testing"

// providers.md 3.2
func TestDocuments(t *testing.T) {
	trust := func(service string) string {
		return `{"Statement":[{"Action":"sts:AssumeRole","Effect":"Allow","Principal":{"Service":` + service + `}}],"Version":"2012-10-17"}`
	}
	for _, c := range []struct{ reason, got, want string }{
		{"one service", Trust("a.b"), trust(`"a.b"`)},
		{"a list of one is a string", Trust([]any{"a.b"}), trust(`"a.b"`)},
		{"several", Trust([]any{"a.b", "c.d"}), trust(`["a.b","c.d"]`)},
		{"only what is not ASCII is escaped", Trust("é<&😀"), trust(`"\u00e9<&\ud83d\ude00"`)},
	} {
		if c.got != c.want {
			t.Errorf("%s: %s, want %s", c.reason, c.got, c.want)
		}
	}
}

func FuzzStatements(f *testing.F) {
	f.Add(`{"Statement":{"Action":"é"}}`)
	f.Add(Trust("a.b"))
	f.Add(`[]`)
	f.Fuzz(func(t *testing.T, document string) {
		statements, err := Statements(document)
		if err != nil {
			return
		}
		if again, err := Statements(Encode(statements)); err == nil && len(again) != len(statements) {
			t.Errorf("%v came back as %v", statements, again)
		}
		if !Equal(document, document) {
			t.Error("the document differs from itself")
		}
	})
}
