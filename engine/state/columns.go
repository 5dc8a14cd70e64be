package state

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Columns holds the encoded JSON columns of a row.
type Columns struct {
	Outputs, Properties                                                  []byte
	Dependencies, DependsOn, SecretDigests, RefDigests, RefreshedOutputs []byte
}

// Decode decodes the columns into a row whose ID is already set, with the same result as RowFromDocument. An invalid
// column is a StateError that names the node and column. The byte slices are not retained.
func (c *Columns) Decode(into *Row) error {
	d := decoder{id: into.ID}
	into.Outputs, into.Properties = d.object("outputs", c.Outputs), d.object("properties", c.Properties)
	into.Dependencies, into.DependsOn = d.list("dependencies", c.Dependencies), d.list("depends_on", c.DependsOn)
	into.SecretDigests, into.RefDigests = d.digests("secret_digests", c.SecretDigests), d.digests("ref_digests", c.RefDigests)
	into.RefreshedOutputs = d.list("refreshed_outputs", c.RefreshedOutputs)
	return d.err
}

// Encode encodes the JSON columns of r into c, reusing c's buffers.
func (c *Columns) Encode(r *Row) (err error) {
	c.Dependencies, c.DependsOn = appendList(c.Dependencies[:0], r.Dependencies), appendList(c.DependsOn[:0], r.DependsOn)
	c.SecretDigests, c.RefDigests = appendDigests(c.SecretDigests[:0], r.SecretDigests), appendDigests(c.RefDigests[:0], r.RefDigests)
	c.RefreshedOutputs = appendList(c.RefreshedOutputs[:0], r.RefreshedOutputs)
	if c.Outputs, err = model.AppendJSON(c.Outputs[:0], r.Outputs); err != nil {
		return err
	}
	c.Properties, err = model.AppendJSON(c.Properties[:0], r.Properties)
	return err
}

func (d *decoder) object(key string, text []byte) map[string]any {
	return as[map[string]any](d, key, d.parse(key, text))
}

func (d *decoder) list(key string, text []byte) []string {
	if string(text) == "[]" {
		return nil
	}
	return d.asTexts(key, d.parse(key, text))
}

func (d *decoder) digests(key string, text []byte) map[string]string {
	if string(text) == "{}" {
		return nil
	}
	return d.asTextMap(key, d.parse(key, text))
}

func (d *decoder) parse(key string, text []byte) any {
	value, err := model.DecodeJSON(text)
	if err != nil {
		d.fail(key)
	}
	return value
}

// AppendJSON appends the same bytes as model.EncodeJSON(r.Document()), without building the document.
func (r *Row) AppendJSON(dst []byte) ([]byte, error) {
	w := writer{out: append(dst, '{')}
	w.text("account", r.Account)
	w.text("attempt", r.Attempt)
	w.truth("create_before_destroy", r.CreateBeforeDestroy)
	w.list("dependencies", r.Dependencies)
	w.list("depends_on", r.DependsOn)
	w.text("environment", r.Environment)
	w.key("epoch")
	w.out = strconv.AppendInt(w.out, r.Epoch, 10)
	w.text("id", r.ID)
	w.text("input_hash", r.InputHash)
	w.text("kind", r.Kind)
	w.object("outputs", r.Outputs)
	w.truth("prevent_destroy", r.PreventDestroy)
	w.object("properties", r.Properties)
	w.text("provider", r.Provider)
	w.text("provider_version", r.ProviderVersion)
	w.digests("ref_digests", r.RefDigests)
	w.list("refreshed_outputs", r.RefreshedOutputs)
	w.text("region", r.Region)
	w.text("row_uid", r.RowUID)
	w.digests("secret_digests", r.SecretDigests)
	w.text("status", r.Status)
	w.text("type", r.Type)
	if r.UpdatedAt.IsZero() {
		w.key("updated_at")
		w.out = append(w.out, "null"...)
	} else {
		w.text("updated_at", r.UpdatedAt.UTC().Format(time.RFC3339Nano))
	}
	w.truth("was_confirmed", r.WasConfirmed)
	return append(w.out, '}'), w.err
}

// writer writes the members of one object, in the order of their names, and keeps the
// first error.
type writer struct {
	out []byte
	err error
}

func (w *writer) key(name string) {
	if w.out[len(w.out)-1] != '{' {
		w.out = append(w.out, ',')
	}
	w.out = append(model.AppendText(w.out, name), ':')
}

func (w *writer) text(name, s string) {
	w.key(name)
	w.out = model.AppendText(w.out, s)
}

func (w *writer) truth(name string, b bool) {
	w.key(name)
	w.out = strconv.AppendBool(w.out, b)
}

func (w *writer) list(name string, texts []string) {
	w.key(name)
	w.out = appendList(w.out, texts)
}

func (w *writer) digests(name string, m map[string]string) {
	w.key(name)
	w.out = appendDigests(w.out, m)
}

func (w *writer) object(name string, m map[string]any) {
	w.key(name)
	out, err := model.AppendJSON(w.out, m)
	if err != nil {
		w.err = cmp.Or(w.err, err)
		return
	}
	w.out = out
}

func appendList(dst []byte, texts []string) []byte {
	dst = append(dst, '[')
	for i, s := range texts {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = model.AppendText(dst, s)
	}
	return append(dst, ']')
}

func appendDigests(dst []byte, m map[string]string) []byte {
	if len(m) == 0 {
		return append(dst, "{}"...)
	}
	w := writer{out: append(dst, '{')}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		w.text(key, m[key])
	}
	return append(w.out, '}')
}
