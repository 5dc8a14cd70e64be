package engine_test

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
)

// chained reads the checksum of a file with a secret through two more files, into outputs.
const chainedFiles = outputImports + `with Stack("s", region="r"):
    a = File("a", path="a", content=SecretRef("s1"))
    b = File("b", path="b", content=a.checksum)
    c = File("c", path="c", content=concat("c-", b.checksum))
    plain = File("open", path="open", content="x")
    output("a", a.checksum)
    output("c", [{"of": concat("sum ", c.checksum)}])
    output("open", [plain.checksum, a.path])
`

// checksums are what the files of chainedFiles record, and what anybody can compute of them.
func checksums(secret string) []string {
	sum := func(text string) string {
		digest := sha256.Sum256([]byte(text))
		return hex.EncodeToString(digest[:])
	}
	a := sum(secret)
	b := sum(a)
	c := sum("c-" + b)
	out := []string{a, b, c}
	for _, text := range []string{a, "c-" + b} {
		out = append(out, sum("atlantide/ref-digest/v1\x00\""+text+"\""))
	}
	return out
}

func sealingKeys(t *testing.T) secrets.Keys {
	t.Helper()
	k, err := secrets.NewKey(rawInstallKey(1))
	if err != nil {
		t.Fatal(err)
	}
	return secrets.NewKeyring("a test key", k)
}

func tells(t *testing.T, where, text, secret string) {
	t.Helper()
	for _, sum := range checksums(secret) {
		if strings.Contains(text, sum) {
			t.Errorf("%s tells a digest of the secret: %s", where, text)
			return
		}
	}
}

// SC-9, SC-16: what is derived from a secret is one, however many nodes lie between; what
// comes back as it was given, and what has nothing to do with it, is not.
func TestDerivedFromASecret(t *testing.T) {
	at, dump := inMemory(t)
	d := newOutputDesk(t, at)
	d.keys = sealingKeys(t)
	result := d.apply(chainedFiles)
	tells(t, "the store", dump(), "sentinel-1")
	if diff := cmp.Diff([]string{"s:a", "s:c"}, result.Report.SensitiveOutputs); diff != "" {
		t.Errorf("sensitive outputs (-want +got):\n%s", diff)
	}
	s := at.load(t)
	for id, sealed := range map[string]bool{"a": true, "b": true, "c": true, "open": false} {
		row := s.Rows["s:local.File:"+id]
		if model.IsSealed(row.Outputs["checksum"]) != sealed || row.Outputs["path"] != nil && row.Outputs["path"] != id {
			t.Errorf("%s is recorded with %v", id, row.Outputs)
		}
		for field, digest := range row.RefDigests {
			if sealed != strings.HasPrefix(digest, "salted:") {
				t.Errorf("%s.%s has the digest %s", id, field, digest)
			}
		}
	}
	if s.Outputs["s:open"].Sensitive || !s.Outputs["s:a"].Sensitive || !s.Outputs["s:c"].Sensitive {
		t.Errorf("committed: %v", s.Outputs)
	}
	d.settled("after an apply", chainedFiles)
}

// A state without key material keeps what is derived in plain, as all that is sensitive
// (SC-9); no plan shows it.
func TestDerivedIsNotShownWithoutAKey(t *testing.T) {
	at, _ := inMemory(t)
	d := newOutputDesk(t, at)
	d.apply(chainedFiles)
	if got := at.load(t).Rows["s:local.File:a"].Outputs["checksum"]; got != checksums("sentinel-1")[0] {
		t.Fatalf("recorded: %v", got)
	}
	for _, text := range []string{
		strings.ReplaceAll(chainedFiles, "content=a.checksum", `content="written out"`),
		strings.ReplaceAll(chainedFiles, "content=a.checksum", `content=concat("x", a.checksum)`),
		strings.ReplaceAll(chainedFiles, `path="b"`, "path=a.checksum"),
	} {
		p := d.plan(text)
		if !p.HasPending() {
			t.Error("nothing changes")
		}
		values, err := json.Marshal(p.PayloadWithValues())
		if err != nil {
			t.Fatal(err)
		}
		tells(t, "the plan", p.Text()+p.TextWith(plan.TextOptions{Detail: plan.DetailFull})+p.TextWith(plan.TextOptions{Public: plan.DiscloseAll})+string(values), "sentinel-1")
	}
}

// What a release that did not know what is derived recorded in plain is sealed by the next
// run, also by one that has nothing else to do, and once only.
func TestOlderStatesAreSealed(t *testing.T) {
	at, dump := inMemory(t)
	d := newOutputDesk(t, at)
	d.keys = sealingKeys(t)
	checksum := d.files.Field("checksum")
	sources := checksum.DerivedFrom
	checksum.DerivedFrom = []string{} // as the older release saw it
	d.apply(chainedFiles)
	for _, sum := range checksums("sentinel-1") {
		if !strings.Contains(dump(), sum) {
			t.Fatalf("the older release did not record %s: %s", sum, dump())
		}
	}
	checksum.DerivedFrom = sources
	p := d.plan(chainedFiles)
	if p.HasPending() || !p.Unsynced() || len(p.Outputs.Set) != 2 {
		t.Errorf("the plan has %v and the outputs %v to do, and %t to bring in line", pendingOf(p), p.Outputs.Set, p.Unsynced())
	}
	tells(t, "the plan", p.Text()+p.TextWith(plan.TextOptions{Public: plan.DiscloseAll}), "sentinel-1")
	d.apply(chainedFiles)
	tells(t, "the store", dump(), "sentinel-1")
	d.settled("after it was sealed", chainedFiles)
}
