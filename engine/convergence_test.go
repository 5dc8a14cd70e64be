package engine_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
	"github.com/atlantide-org/atlantide-operator/providers"
	"github.com/atlantide-org/atlantide-operator/providers/local"
	"github.com/atlantide-org/atlantide-operator/providers/providertest"
	"github.com/atlantide-org/atlantide-operator/providers/random"
)

// outputKinds are the kinds of output that a config can declare, by name, with the secrets
// that each is made from.
var outputKinds = []struct{ name, value, secrets string }{
	{name: "null", value: `None`},
	{name: "true", value: `True`},
	{name: "integer", value: `9007199254740991`},
	{name: "float", value: `1.5`},
	{name: "whole_float", value: `2.0`},
	{name: "text", value: `"é\n\"x\""`},
	{name: "empty", value: `""`},
	{name: "list", value: `[1, [2.0, None], {"k": []}]`},
	{name: "map", value: `{"a": {"b": [True, {"c": {}}]}, "d": ""}`},
	{name: "input", value: `plain.path`},
	{name: "ref", value: `plain.checksum`},
	{name: "ref_deep", value: `{"a": [plain.checksum, {"b": uid.result}]}`},
	{name: "drawn", value: `[uid.result, hexed.result, at.result]`},
	{name: "password", value: `p.result`},
	{name: "source", value: `src.content`},
	{name: "indexed", value: `zones.names[1]`},
	{name: "concat", value: `concat("a-", plain.checksum, 1, None, 2.5)`},
	{name: "join", value: `join("/", [plain.checksum, uid.result])`},
	{name: "interpolate", value: `interpolate("{{\"sum\":\"{}\",\"id\":\"{}\"}}", plain.checksum, uid.result)`},
	{name: "json", value: `to_json({"b": 1, "a": [True, None]})`},
	{name: "secret", value: `SecretRef("s1")`, secrets: "s1"},
	{name: "secret_deep", value: `{"a": [SecretRef("s1"), {"b": SecretRef("s2")}], "c": 1}`, secrets: "s1 s2"},
	{name: "secret_concat", value: `concat("x", SecretRef("s1"))`, secrets: "s1"},
	{name: "secret_mixed", value: `interpolate("{} {} {}", SecretRef("s2"), plain.checksum, p.result)`, secrets: "s2"},
	{name: "secret_join", value: `join(",", [SecretRef("s1"), concat(SecretRef("s2"), "!")])`, secrets: "s1 s2"},
	{name: "of_secret_file", value: `hushed.checksum`},
	{name: "of_secret_file_mixed", value: `concat("sha256:", hushed.checksum, "/", deep.checksum)`},
	{name: "stack", value: `net.output("open")`},
	{name: "stack_secret", value: `net.output("token")`},
	{name: "stack_mixed", value: `concat(net.output("deep"), "-", net["token"], "-", SecretRef("s1"))`, secrets: "s1"},
	{name: "own_stack", value: `StackReference("s").output("ref")`},
	{name: "own_stack_secret", value: `[StackReference("s").output("secret")]`, secrets: "s1"},
	{name: "component", value: `StackReference("t").output("text")`},
}

const outputImports = `from atlantide.core import SecretRef, Stack, StackReference, concat, interpolate, join, output
from atlantide.providers.local import File, SourceFile
from atlantide.providers.random import Id, Password, Timestamp, Uuid
from atlantide.providers.listing import Zones
`

// outputConfigs are a stack whose outputs are read, and one with an output of each kind and
// one beside it.
func outputConfigs() (network, site string) {
	network = outputImports + `with Stack("net", region="r"):
    File("kept", path="kept")
    output("open", "x")
    output("deep", [1, {"a": 2.0}])
    output("token", SecretRef("net"))
`
	var b strings.Builder
	b.WriteString(outputImports + `with Stack("t", region="r"):
    p = Password("p", length=12)
    output("text", concat(p.result, SecretRef("s2")))
with Stack("s", region="r"):
    net = StackReference("net")
    plain = File("plain", path="plain", content="x")
    hushed = File("hushed", path="hushed", content=SecretRef("s1"))
    deep = File("deep", path="deep", content=hushed.checksum)
    src = SourceFile("src", path="open.txt")
    p = Password("p", length=20)
    uid, hexed, at = Uuid("u"), Id("i"), Timestamp("t")
    zones = Zones("z")
`)
	for _, kind := range outputKinds {
		fmt.Fprintf(&b, "    output(%q, %s)\n", kind.name, kind.value)
	}
	return network, b.String()
}

// listing is a provider of one data source, whose output is a list.
type listing struct{ providertest.Provider }

func (listing) Schema() *model.ProviderSchema {
	text := model.FieldType{Kind: model.KindString}
	return &model.ProviderSchema{Name: "listing", Version: "1.0.0", Module: "atlantide.providers.listing", Types: []*model.ResourceType{{
		Name: "listing.Zones", Provider: "listing", Class: "Zones", Kind: model.KindData,
		Fields: []model.Field{{Name: "names", Type: model.FieldType{Kind: model.KindList, Elem: &text}, Mutability: model.Computed}},
	}}}
}

func (listing) Validate(context.Context, []*model.Request) error { return nil }

func (listing) Create(context.Context, *model.Request) (model.Outputs, error) {
	return model.Outputs{"names": []any{"a", "b"}}, nil
}

// shelf are secrets that a test changes.
type shelf map[string]string

func (shelf) Name() string { return "shelf" }

func (s shelf) Resolve(_ context.Context, name string) (secrets.Text, error) {
	if s[name] == "" {
		return secrets.Text{}, model.Errorf(model.SecretsError, model.ClassUser, "there is no '%s'", name)
	}
	return secrets.NewText(s[name]), nil
}

// outputDesk applies configs with secrets and keys.
type outputDesk struct {
	*testing.T
	engine *engine.Engine
	at     place
	files  *model.ResourceType // local.File
	shelf  shelf
	keys   secrets.Keys // nil = nothing is sealed
}

func newOutputDesk(t *testing.T, at place) *outputDesk {
	t.Helper()
	files := local.NewTenants(t.TempDir(), local.Quota{})
	registry, err := providers.NewRegistry(files, random.New(rand.Reader, time.Now), providertest.Serve(listing{}))
	if err != nil {
		t.Fatal(err)
	}
	return &outputDesk{T: t, at: at, files: files.Schema().Types[0], shelf: shelf{"s1": "sentinel-1", "s2": "sentinel-2", "net": "sentinel-net"},
		engine: &engine.Engine{Registry: registry, Parallelism: 2, Now: time.Now, NewID: uuid.NewString, PlainSecrets: true}}
}

func (d *outputDesk) session() *secrets.Session {
	d.Helper()
	registry, err := secrets.NewRegistry("", d.shelf)
	if err != nil {
		d.Fatal(err)
	}
	return secrets.NewSession(secrets.Options{Registry: registry, Keys: d.keys, Partition: d.at.Partition})
}

func (d *outputDesk) compile(text string) *ir.Compilation {
	d.Helper()
	c, err := d.engine.Compile(d.Context(), engine.Source{Filename: "infra.py", Text: text}, engine.CompileOptions{Source: fstest.MapFS{"open.txt": {Data: []byte("open")}}})
	if err != nil {
		d.Fatal(err)
	}
	return c
}

func (d *outputDesk) plan(text string) *plan.Plan {
	d.Helper()
	p, err := d.engine.Plan(d.Context(), engine.PlanRequest{Compilation: d.compile(text), Snapshot: d.at.load(d.T), Owner: owner,
		OnFailure: plan.OnFailureHalt, Targets: outputTargets(text), Secrets: d.session()})
	if err != nil {
		d.Fatal(err)
	}
	return p
}

// outputTargets leaves out the stack that another config declares.
func outputTargets(text string) []string {
	if strings.Contains(text, `Stack("t"`) {
		return []string{"s:*", "t:*"}
	}
	return nil
}

func (d *outputDesk) apply(text string) *engine.Result {
	d.Helper()
	s := d.session()
	result, err := d.engine.Apply(d.Context(), engine.ApplyRequest{Compilation: d.compile(text), Place: d.at.WithSecrets(s),
		Owner: owner, OnFailure: plan.OnFailureHalt, Targets: outputTargets(text)})
	if err != nil {
		d.Fatal(err)
	}
	return result
}

// settled fails the test if there is anything to do.
func (d *outputDesk) settled(when, text string) {
	d.Helper()
	serial := d.at.load(d.T).Serial
	if p := d.plan(text); p.HasPending() || !p.Outputs.Empty() || p.Unsynced() || len(p.Outputs.Unresolved) > 0 {
		d.Errorf("%s: the next plan has %v and the outputs %v to do, and knows nothing of %v\n%s",
			when, pendingOf(p), slices.Sorted(maps.Keys(p.Outputs.Set)), p.Outputs.Unresolved, p.Text())
	}
	if result := d.apply(text); result.Report != nil || d.at.load(d.T).Serial != serial {
		d.Errorf("%s: the next apply did %+v", when, result.Report)
	}
}

// EX-19 to EX-22: whatever an output is made of, one apply settles it, the next plan is empty
// and the next apply writes nothing; also after the keys moved on. A secret that rotated
// shows in each output that is made from it, and nowhere else.
func TestEveryKindOfOutputSettles(t *testing.T) {
	key := func(b byte) secrets.Key {
		k, err := secrets.NewKey(rawInstallKey(b))
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	for name, open := range map[string]func(*testing.T) (place, func() string){"memory": inMemory, "sqlite": inSQLite, "postgres": inPostgres} {
		for _, sealed := range []bool{true, false} {
			if name == "postgres" && !sealed {
				continue // a server costs seconds, and how a value is kept is seen in the others
			}
			t.Run(fmt.Sprintf("%s, sealed %t", name, sealed), func(t *testing.T) {
				at, _ := open(t)
				d := newOutputDesk(t, at)
				if sealed {
					d.keys = secrets.NewKeyring("the first key", key(1))
				}
				network, site := outputConfigs()
				d.apply(network)
				d.settled("the network", network)
				d.apply(site)
				d.settled("after an apply", site)
				if committed := d.at.load(t).Outputs; len(committed) != len(outputKinds)+4 {
					t.Errorf("%d outputs are committed: %v", len(committed), slices.Sorted(maps.Keys(committed)))
				}
				if sealed {
					d.keys = secrets.NewKeyring("a new key", key(2), key(1))
					d.settled("with a new key", site)
				}
				d.shelf["s1"] = "rotated"
				var want []string
				for _, kind := range outputKinds {
					if slices.Contains(strings.Fields(kind.secrets), "s1") || strings.HasPrefix(kind.name, "of_secret_file") {
						want = append(want, "s:"+kind.name)
					}
				}
				slices.Sort(want)
				if diff := cmp.Diff(want, slices.Sorted(maps.Keys(d.plan(site).Outputs.Set))); diff != "" {
					t.Errorf("outputs that move with a secret (-want +got):\n%s", diff)
				}
				d.apply(site)
				d.settled("after a rotation", site)
			})
		}
	}
}

// PL-4, PL-8: an output that stays as it is does not need its secret; one that is to be
// committed does, and so does every one of a run with something to do.
func TestOutputWhoseSecretIsGone(t *testing.T) {
	const text = outputImports + "with Stack(\"s\", region=\"r\"):\n    f = File(\"f\", path=\"f\", content=\"CONTENT\")\n    output(\"o\", concat(\"x\", SecretRef(\"s1\")))\n"
	config := func(content string) string { return strings.ReplaceAll(text, "CONTENT", content) }
	at, _ := inMemory(t)
	d := newOutputDesk(t, at)
	refused := func(why, text string) {
		t.Helper()
		_, err := d.engine.Plan(t.Context(), engine.PlanRequest{Compilation: d.compile(text), Snapshot: d.at.load(t), Owner: owner,
			OnFailure: plan.OnFailureHalt, Secrets: d.session()})
		if !model.IsKind(err, model.SecretsError) || !strings.Contains(err.Error(), "output s:o -> 's1' (there is no 's1')") {
			t.Errorf("%s: the plan says %v", why, err)
		}
	}
	value := d.shelf["s1"]
	delete(d.shelf, "s1")
	refused("nothing is committed", config("1"))
	if rows := d.at.load(t).Rows; len(rows) > 0 {
		t.Errorf("recorded: %v", rows)
	}
	d.shelf["s1"] = value
	d.apply(config("1"))
	d.settled("with its secret", config("1"))
	delete(d.shelf, "s1")
	if p := d.plan(config("1")); p.HasPending() || !p.Outputs.Empty() {
		t.Errorf("without its secret it would be committed anew: %s", p.Text())
	}
	if got := d.at.load(t).Outputs["s:o"]; got.Value != "x"+value {
		t.Errorf("it is %v", got)
	}
	refused("the run has something else to do", config("2"))
}
