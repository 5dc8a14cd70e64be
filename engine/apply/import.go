package apply

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/resolve"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Import records existing resources that the config declares, as an apply would have recorded them.
// It never modifies a resource.
type Import struct {
	Provider    func(name string) (Provider, bool)
	Schemas     *model.Schemas
	Compilation *ir.Compilation
	Graph       *graph.Graph // of Compilation
	Owner       model.Owner
	Stacks      Stacks // may be nil
	Access      Access
	NodeTimeout time.Duration // of one read
	DrainGrace  time.Duration // how long a cancelled read may take to return
	NewID       func() string
	Secrets     Secrets
	Record      *Record // nil = dry run (RF-15)
	Force       bool    // re-import nodes that are already recorded
	AllowDrift  bool    // import resources that differ from the config; the next plan updates them

	sessions *sessions // while it runs
}

// ImportRequest names a node and, if its inputs do not identify the resource, the resource's id.
type ImportRequest struct {
	NodeID     string
	ExternalID string // "" = none
	IDField    string // the output that holds ExternalID; "" = the type's identity field (RF-11)
}

// Statuses of an import (RF-15).
const (
	Imported       = "imported"
	WouldImport    = "would_import"
	ImportDrifted  = "drifted"
	NotFound       = "not_found"
	AlreadyTracked = "already_tracked"
	Blocked        = "blocked"
)

// ImportReport is the result of an import. Refused counts the drifted, not found and blocked nodes.
type ImportReport struct {
	Imported int            `json:"imported"`
	Refused  int            `json:"refused"`
	Nodes    []ImportedNode `json:"nodes"`
}

// ImportedNode is the result of one request. Recorded lists the outputs that were found and
// Unobserved the inputs that the read did not report, both sorted.
type ImportedNode struct {
	NodeID        string                 `json:"node_id"`
	Type          string                 `json:"type"`
	Status        string                 `json:"status"`
	IdentityField *string                `json:"identity_field"`
	ExternalID    *string                `json:"external_id"`
	Recorded      []string               `json:"recorded"`
	Drift         map[string]ImportDrift `json:"drift"`
	Unobserved    []string               `json:"unobserved"`
	Detail        string                 `json:"detail"`
	Warning       string                 `json:"warning,omitempty"` // who else may own the object
}

// ImportDrift holds the configured and the live value of a field. Both are "(sensitive)" if the
// field is secret.
type ImportDrift struct {
	Config any `json:"config"`
	Live   any `json:"live"`
}

// Importable returns the declared nodes that have no row, sorted by id, with their identity fields.
func Importable(doc *ir.Document, schemas *model.Schemas, s *state.Snapshot) []ImportedNode {
	nodes := []ImportedNode{}
	for i := range doc.Nodes {
		if n := &doc.Nodes[i]; s.Rows[n.ID] == nil {
			nodes = append(nodes, ImportedNode{NodeID: n.ID, Type: n.Type, IdentityField: identityField(schemas.Type(n.Type), "")})
		}
	}
	return nodes
}

// Run handles the requests one at a time in dependency order, undeclared ids last (RF-11). A
// refused request does not stop the others. A failed write or a lost lock ends the import, and the
// report so far is returned with the error.
func (m *Import) Run(ctx context.Context, s *state.Snapshot, requests []ImportRequest) (*ImportReport, error) {
	listening := *m
	listening.Secrets = m.Secrets.withRedactor()
	report, err := listening.run(ctx, s, requests)
	for i := range report.Nodes {
		report.Nodes[i].Detail = listening.Secrets.scrub(report.Nodes[i].Detail)
		report.Nodes[i].Warning = listening.Secrets.scrub(report.Nodes[i].Warning)
	}
	return report, listening.Secrets.scrubbed(err)
}

// run implements Run. r.Secrets must have a redactor.
func (m *Import) run(ctx context.Context, s *state.Snapshot, requests []ImportRequest) (*ImportReport, error) {
	m.sessions = &sessions{
		find: m.Provider, access: m.Access, owner: m.Owner, schemas: m.Schemas, secrets: m.Secrets, timeout: m.NodeTimeout, grace: m.DrainGrace,
	}
	defer m.sessions.close()
	x := &importing{Import: m, ctx: ctx, snapshot: s, secrecy: plan.NewSecrecy(m.Schemas, m.Compilation.Document, s), values: m.Secrets.recorded(ctx, s), made: map[string]map[string]any{}, rows: maps.Clone(s.Rows)}
	x.owners = &ownership{self: m.Owner, own: &state.Snapshot{Rows: x.rows, Pending: s.Pending}, stacks: m.Stacks, schemas: m.Schemas}
	before := x.values.Output
	x.values.Output = func(ref model.Reference) (any, bool) {
		if outputs, ok := x.made[ref.NodeID]; ok {
			v, ok := outputs[ref.Output]
			return v, ok
		}
		return before(ref)
	}
	report := &ImportReport{Nodes: []ImportedNode{}}
	kept := slices.DeleteFunc(s.RowsAndPending(), func(row *state.Row) bool {
		return m.Force && slices.ContainsFunc(requests, func(r ImportRequest) bool { return r.NodeID == row.ID })
	})
	if err := m.sessions.checkAccounts(ctx, kept, x.values); err != nil {
		return report, err
	}
	for _, request := range m.ordered(requests) {
		if ctx.Err() != nil {
			return report, interrupted(ctx)
		}
		node, err := x.adopt(request)
		if err != nil {
			return report, err
		}
		switch node.Status {
		case Imported:
			report.Imported++
		case ImportDrifted, NotFound, Blocked:
			report.Refused++
		}
		report.Nodes = append(report.Nodes, *node)
	}
	return report, nil
}

// ordered returns the requests in dependency order.
func (m *Import) ordered(requests []ImportRequest) []ImportRequest {
	place := map[string]int{}
	for i, id := range m.Graph.Order() {
		place[id] = i
	}
	rank := func(r ImportRequest) int {
		if i, ok := place[r.NodeID]; ok {
			return i
		}
		return len(place)
	}
	out := slices.Clone(requests)
	slices.SortStableFunc(out, func(a, b ImportRequest) int {
		if d := rank(a) - rank(b); d != 0 {
			return d
		}
		return strings.Compare(a.NodeID, b.NodeID)
	})
	return out
}

// importing holds the state of one import.
type importing struct {
	*Import
	ctx      context.Context // of the whole import
	snapshot *state.Snapshot
	owners   *ownership
	secrecy  *plan.Secrecy
	values   resolve.Values
	made     map[string]map[string]any // outputs of the nodes imported so far
	rows     map[string]*state.Row     // as stored, with outputs sealed
}

// adopt handles one request. An error ends the whole import.
func (x *importing) adopt(r ImportRequest) (*ImportedNode, error) {
	declared := x.Compilation.Document.Node(r.NodeID)
	node := &ImportedNode{
		NodeID: r.NodeID, Type: model.TypeOf(r.NodeID), Recorded: []string{}, Drift: map[string]ImportDrift{}, Unobserved: []string{},
		IdentityField: identityField(x.Schemas.Type(model.TypeOf(r.NodeID)), r.IDField),
	}
	if r.ExternalID != "" {
		node.ExternalID = &r.ExternalID
	}
	if node.Status, node.Detail = x.refusal(declared, node, r); node.Status != "" {
		return node, nil
	}
	row := x.row(declared)
	inputs, err := x.inputs(declared)
	if err == nil {
		err = x.sessions.recordAccount(x.ctx, row, inputs, nil)
	}
	if err != nil {
		node.Status, node.Detail = Blocked, err.Error()
		return node, nil //nolint:nilerr // reported in the node's status; the import continues
	}
	live, found, err := x.look(row, inputs, node)
	var claim otherClaim
	if found {
		claim, err = x.checkOwner(row, inputs, live)
		node.Warning = claim.text
	}
	switch {
	case err != nil:
		node.Status, node.Detail = Blocked, err.Error()
		return node, nil //nolint:nilerr // reported in the node's status; the import continues
	case !found:
		node.Status, node.Detail = NotFound, "the provider finds no such resource; create it by an apply, or name another one"
		return node, nil
	}
	x.compare(node, row, inputs, live)
	if len(node.Drift) > 0 && !x.AllowDrift {
		node.Status, node.Recorded = ImportDrifted, []string{}
		node.Detail = "it is not as the config says; change the config, or allow drift and let the next apply update it"
		return node, nil
	}
	return node, x.take(node, row, declared, live, claim)
}

// inputs returns the resolved, coerced and validated inputs that an apply would send for n.
func (x *importing) inputs(n *ir.Node) (map[string]any, error) {
	inputs, err := x.values.Concrete(n.Properties)
	if err != nil {
		if sealed := x.Secrets.checkRefsDecrypt(n.Properties, &state.Snapshot{Rows: x.rows, Outputs: x.snapshot.Outputs}); sealed != nil {
			err = sealed // more specific than "no value"
		}
		return nil, err
	}
	schema := x.Schemas.Type(n.Type)
	return schema.Coerce(inputs), schema.CheckInputs(inputs)
}

// refusal returns the status and reason if a request is rejected without a read, or empty strings (RF-12).
func (x *importing) refusal(declared *ir.Node, node *ImportedNode, r ImportRequest) (status, detail string) {
	if declared == nil {
		return Blocked, "the config does not declare it; declare it first"
	}
	if x.snapshot.Rows[r.NodeID] != nil && !x.Force {
		return AlreadyTracked, "it is recorded already"
	}
	var missing []string
	for _, id := range declared.Dependencies {
		if x.snapshot.Rows[id] == nil && x.made[id] == nil {
			missing = append(missing, id)
		}
	}
	switch field := node.IdentityField; {
	case len(missing) > 0:
		return Blocked, "it refers to what is not recorded: " + model.Listed(missing, ", ") + "; import that first"
	case x.Schemas.Type(declared.Type) == nil:
		return Blocked, "the type '" + declared.Type + "' is unknown; use a release that has it"
	case r.IDField != "" && !computed(x.Schemas.Type(declared.Type), r.IDField):
		return Blocked, fmt.Sprintf("its type has no output '%.80s' that an id could be put on", r.IDField)
	case field != nil && r.ExternalID == "":
		return Blocked, "it is found by its '" + *field + "'; give that id"
	case field == nil && r.ExternalID != "":
		return Blocked, "it is found by its name alone; leave the id out"
	}
	return "", ""
}

// identityField returns the name of the output that holds the external id, or nil if there is none.
func identityField(schema *model.ResourceType, override string) *string {
	switch {
	case override != "":
		return &override
	case schema != nil && schema.IdentityField != "":
		return &schema.IdentityField
	default:
		return nil
	}
}

// computed reports whether a type has an output of that name (RF-13).
func computed(schema *model.ResourceType, name string) bool {
	f := schema.Field(name)
	return f != nil && f.Mutability == model.Computed
}

// row returns the row that an apply would write for n, without outputs.
func (x *importing) row(n *ir.Node) *state.Row {
	return rowOf(&plan.Change{NodeID: n.ID, Desired: n, DesiredHash: x.Compilation.Hashes[n.ID], Prior: x.snapshot.Rows[n.ID]}, x.NewID)
}

// look reads the resource. The external id is passed as a prior output, where the provider expects it.
func (x *importing) look(row *state.Row, inputs map[string]any, node *ImportedNode) (model.Observed, bool, error) {
	request := &model.Request{
		Node: model.NodeOf(row.ID), Inputs: inputs, Source: x.source(),
	}
	if node.ExternalID != nil {
		request.Prior = &model.Prior{Outputs: map[string]any{*node.IdentityField: *node.ExternalID}, Inputs: inputs}
	}
	live, found, err := x.sessions.read(x.ctx, row, request)
	if found && node.ExternalID != nil {
		if _, reported := live[*node.IdentityField]; !reported {
			live[*node.IdentityField] = *node.ExternalID
		}
	}
	return live, found, err
}

// checkOwner refuses an object that another node manages: either of the two could delete it.
// It notes a former owner on the row, so that the provider accepts that mark.
func (x *importing) checkOwner(row *state.Row, inputs map[string]any, live model.Observed) (otherClaim, error) {
	if mark, _ := live[model.ObservedOwner].(string); mark != "" && mark != x.Owner.String() {
		row.Outputs[model.FormerOwnerOutput] = mark
	}
	claim, err := x.owners.takeMarks(x.ctx, row, inputs, live)
	if claim.certain {
		return otherClaim{}, model.Errorf(model.AtlantideError, model.ClassUser,
			"%s; orphan it there first or, within one state, rename that node with an alias", claim.text)
	}
	return claim, err
}

func (x *importing) source() fs.FS { return x.Compilation.Source }

// compare fills in the node's drift, its unobserved inputs and the outputs to record (RF-13).
func (x *importing) compare(node *ImportedNode, row *state.Row, inputs map[string]any, live model.Observed) {
	secret := x.sealer().hiddenFields(row, inputs, live)
	_, node.Unobserved = coverage(row.Properties, live)
	for _, key := range slices.Sorted(maps.Keys(live)) {
		want, input := inputs[key]
		if !input {
			node.Recorded = append(node.Recorded, key)
			if want, input = derivedUnseen(x.Schemas.Type(row.Type), key, inputs, live); !input {
				continue
			}
		}
		if !inSync(x.Schemas.Type(row.Type), key, want, live[key]) {
			drift := ImportDrift{Config: want, Live: live[key]}
			if secret(key, want, live[key]) {
				drift = ImportDrift{Config: hidden, Live: hidden}
			}
			node.Drift[key] = drift
		}
	}
}

// derivedUnseen returns the expected value of an output that derives from inputs which the read did
// not report, such as the checksum of a file's content.
func derivedUnseen(schema *model.ResourceType, output string, inputs map[string]any, live model.Observed) (any, bool) {
	for _, input := range schema.Sources(output, inputs) {
		if _, seen := live[input]; !seen {
			return schema.Derived(output, inputs)
		}
	}
	return nil, false
}

// take records a resource. One with drift gets an empty hash, so that the next plan
// updates it (RF-14).
func (x *importing) take(node *ImportedNode, row *state.Row, n *ir.Node, live model.Observed, claim otherClaim) error {
	for _, key := range node.Recorded {
		row.Outputs[key] = live[key]
	}
	if _, err := storableOutputs(row.Outputs); err != nil {
		node.Status, node.Detail = Blocked, "what was found cannot be recorded: "+err.Error()
		return nil //nolint:nilerr // reported in the node's status; the import continues
	}
	if len(node.Drift) > 0 {
		row.InputHash = ""
	}
	node.Status = WouldImport
	if x.Record != nil {
		if err := x.owners.supersede(x.ctx, claim); err != nil {
			node.Status, node.Detail, node.Warning, node.Recorded = Blocked, err.Error(), "", []string{}
			return nil //nolint:nilerr // reported in the node's status; the import continues
		}
		if err := x.write(row, n); err != nil {
			return err
		}
		node.Status = Imported
	}
	x.made[row.ID] = row.Outputs
	return nil
}

func (x *importing) write(row *state.Row, n *ir.Node) error {
	change := &plan.Change{NodeID: n.ID, Desired: n}
	var err error
	if row.SecretDigests, err = x.Secrets.secretDigests(change, row.RowUID, x.snapshot.Outputs, x.values.Secret); err != nil {
		return err
	}
	if row.RefDigests, err = plan.RefDigests(n, x.Schemas, x.values, x.sealer().isSecretOutput, x.Secrets.salt()); err != nil {
		return err
	}
	batch := state.Batch{PutRows: []*state.Row{row}}
	if err := x.Record.commit(x.ctx, actionImport, x.sealer(), batch); err != nil {
		return err
	}
	x.rows[row.ID] = batch.PutRows[0]
	return nil
}

// sealer returns the sealer for this import.
func (x *importing) sealer() sealer {
	return sealer{
		Secrets: x.Secrets, schemas: x.Schemas, secrecy: x.secrecy, values: x.values, outputs: x.snapshot.Outputs,
		stored: func(id string) *state.Row { return x.rows[id] },
	}
}
