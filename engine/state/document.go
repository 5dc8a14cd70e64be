package state

import (
	"fmt"
	"strings"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Document returns the row as a JSON object with the keys of ST-1 and ST-6. The same names are used for table columns,
// snapshot rows and the row inside a pending destroy.
func (r *Row) Document() map[string]any {
	doc := map[string]any{
		"id": r.ID, "type": r.Type, "kind": r.Kind, "environment": r.Environment, "provider": r.Provider, "provider_version": r.ProviderVersion,
		"input_hash": r.InputHash, "outputs": orEmpty(r.Outputs), "properties": orEmpty(r.Properties),
		"dependencies": texts(r.Dependencies), "depends_on": texts(r.DependsOn),
		"prevent_destroy": r.PreventDestroy, "create_before_destroy": r.CreateBeforeDestroy, "status": r.Status,
		"secret_digests": textMap(r.SecretDigests), "ref_digests": textMap(r.RefDigests),
		"refreshed_outputs": texts(r.RefreshedOutputs), "row_uid": r.RowUID, "attempt": r.Attempt, "epoch": r.Epoch,
		"account": r.Account, "region": r.Region, "was_confirmed": r.WasConfirmed, "updated_at": nil,
	}
	if !r.UpdatedAt.IsZero() {
		doc["updated_at"] = r.UpdatedAt.UTC().Format(time.RFC3339Nano)
	}
	return doc
}

// RowFromDocument is the inverse of Document. A missing key yields the zero value and an unknown key is ignored. A
// value of the wrong type is a StateError that names the node and key.
func RowFromDocument(doc map[string]any) (*Row, error) {
	d := decoder{id: fmt.Sprint(doc["id"]), doc: doc}
	r := &Row{
		ID: d.text("id"), Type: d.text("type"), Kind: d.text("kind"), Environment: d.text("environment"), Provider: d.text("provider"),
		ProviderVersion: d.text("provider_version"), InputHash: d.text("input_hash"),
		Outputs: pick[map[string]any](&d, "outputs"), Properties: pick[map[string]any](&d, "properties"),
		Dependencies: d.texts("dependencies"), DependsOn: d.texts("depends_on"),
		PreventDestroy: pick[bool](&d, "prevent_destroy"), CreateBeforeDestroy: pick[bool](&d, "create_before_destroy"), Status: d.text("status"),
		SecretDigests: d.textMap("secret_digests"), RefDigests: d.textMap("ref_digests"),
		RefreshedOutputs: d.texts("refreshed_outputs"), RowUID: d.text("row_uid"), Attempt: d.text("attempt"), Epoch: pick[int64](&d, "epoch"),
		Account: d.text("account"), Region: d.text("region"), WasConfirmed: pick[bool](&d, "was_confirmed"),
	}
	if at := d.text("updated_at"); at != "" {
		parsed, err := time.Parse(time.RFC3339Nano, at)
		if err != nil {
			d.fail("updated_at")
		}
		r.UpdatedAt = parsed.UTC()
	}
	return r, d.err
}

// ReplacedSuffix is the id suffix under which legacy releases record the old half of a replace.
const ReplacedSuffix = "~replaced"

// AddRecorded adds a row read from a legacy release's state. A row whose id ends in ReplacedSuffix becomes the pending
// destroy of its node (ST-22).
func (s *Snapshot) AddRecorded(row *Row) {
	base, isOld := strings.CutSuffix(row.ID, ReplacedSuffix)
	if !isOld {
		s.Rows[row.ID] = row
		return
	}
	row.ID = base
	s.Pending[base] = &PendingDestroy{NodeID: base, Row: row, Mode: CreateBeforeDestroy}
}

// NewSnapshot returns an empty snapshot.
func NewSnapshot() *Snapshot {
	return &Snapshot{Rows: map[string]*Row{}, Pending: map[string]*PendingDestroy{}, Outputs: map[string]Output{}}
}

// decoder extracts typed values from a document and keeps the first error.
type decoder struct {
	id  string // of the node, for errors
	doc map[string]any
	err error
}

func (d *decoder) fail(key string) {
	if d.err == nil {
		d.err = model.Errorf(model.StateError, model.ClassUnknown,
			"the record of node %+.80q has a '%s' that cannot be read: restore it from a backup", d.id, key)
	}
}

func pick[T any](d *decoder, key string) T { return as[T](d, key, d.doc[key]) }

// as checks the type of v, which is the value of key.
func as[T any](d *decoder, key string, v any) (zero T) {
	if v == nil {
		return zero
	}
	typed, ok := v.(T)
	if !ok {
		d.fail(key)
	}
	return typed
}

func (d *decoder) text(key string) string { return pick[string](d, key) }

func (d *decoder) texts(key string) []string { return d.asTexts(key, d.doc[key]) }

func (d *decoder) asTexts(key string, list any) []string {
	var out []string
	for _, item := range as[[]any](d, key, list) {
		s, ok := item.(string)
		if !ok {
			d.fail(key)
		}
		out = append(out, s)
	}
	return out
}

func (d *decoder) textMap(key string) map[string]string { return d.asTextMap(key, d.doc[key]) }

func (d *decoder) asTextMap(key string, object any) map[string]string {
	in := as[map[string]any](d, key, object)
	if len(in) == 0 {
		return nil
	}
	out := make(map[string]string, len(in))
	for k, v := range in {
		s, ok := v.(string)
		if !ok {
			d.fail(key)
		}
		out[k] = s
	}
	return out
}

// orEmpty replaces nil with an empty map, because the columns are not nullable.

func orEmpty(m map[string]any) map[string]any {
	if m == nil {
		return map[string]any{}
	}
	return m
}

func texts(list []string) []any {
	out := make([]any, len(list))
	for i, s := range list {
		out[i] = s
	}
	return out
}

func textMap(m map[string]string) map[string]any {
	out := make(map[string]any, len(m))
	for k, v := range m {
		out[k] = v
	}
	return out
}
