// Package snapshot implements the file format for state backup and restore. It writes version 3 and reads versions 1
// and 3 (ST-4, ST-22).
//
// It must never know a store. Input is untrusted: every size is limited, and content that is not understood is
// rejected.
package snapshot

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Versions of the document. Version 1 is that of Atlantide 0.3.
const (
	versionFirst = 1
	Version      = 3
)

// Suffix is the file name extension of a snapshot.
const Suffix = ".atlas-state"

// Limits of what is read, in bytes.
const (
	MaxFile     = 256 << 20 // as it is on the disk
	MaxDocument = 256 << 20 // unpacked
	// MaxValues limits the number of JSON values, because a value of two bytes takes far more memory once decoded. A
	// node has about forty.
	MaxValues = 10_000_000
)

// compressFrom is the size in bytes at which a document starts being compressed.
const compressFrom = 65536

// File is a snapshot and the version that it was read in.
type File struct {
	*state.Snapshot
	Version int64 // 1 or 3
}

// Encode encodes s as version 3: compact JSON with sorted keys and non-ASCII escaped, gzipped without a timestamp if it
// is large. Equal states produce equal bytes.
func Encode(s *state.Snapshot) ([]byte, error) {
	nodes := make(map[string]any, len(s.Rows)+len(s.Pending))
	for id, row := range s.Rows {
		nodes[id] = rowDocument(id, row)
	}
	for id, entry := range s.Pending {
		addPending(nodes, id, entry)
	}
	outputs := make(map[string]any, len(s.Outputs))
	kept := map[string]any{}
	for key, o := range s.Outputs {
		outputs[key] = o.Value
		if extra := outputDocument(o); len(extra) > 0 {
			kept[key] = extra
		}
	}
	addOutputs(nodes, kept)
	addInstallationID(nodes, s.InstallationID)
	data, err := model.EncodeJSON(map[string]any{
		"fences": map[string]any{}, "gen": int64(0), "journal": map[string]any{"epoch": "", "format": int64(1)}, "max_fence": int64(0),
		"nodes": nodes, "outputs": outputs, "owm": map[string]any{}, "serial": s.Serial, "version": int64(Version), "wm": map[string]any{},
	})
	if err != nil {
		return nil, model.Errorf(model.StateError, model.ClassUnknown, "the state cannot be written as a snapshot: %w", err)
	}
	data = escape(data)
	if len(data) < compressFrom {
		return data, nil
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed) // its header has no time
	_, err = w.Write(data)
	if err == nil {
		err = w.Close()
	}
	return packed.Bytes(), err
}

// escape replaces every non-ASCII character with its UTF-16 escapes. In JSON such characters occur only inside strings.
func escape(data []byte) []byte {
	var out bytes.Buffer
	out.Grow(len(data) + len(data)/16)
	for len(data) > 0 {
		if data[0] < utf8.RuneSelf {
			out.WriteByte(data[0])
			data = data[1:]
			continue
		}
		r, size := utf8.DecodeRune(data)
		data = data[size:]
		if r < 0x10000 {
			fmt.Fprintf(&out, "\\u%04x", r)
			continue
		}
		r -= 0x10000
		fmt.Fprintf(&out, "\\u%04x\\u%04x", 0xd800+r>>10, 0xdc00+r&0x3ff)
	}
	return out.Bytes()
}

// Extension keys of a row, which other readers ignore.
const (
	pendingKey      = "pending_destroys"
	outputsKey      = "output_records"
	installationKey = "installation_id"
)

// addInstallationID keeps the id with the first row, since only rows may have further keys (ST-6).
// A state without rows owns nothing, and needs no id.
func addInstallationID(nodes map[string]any, id string) {
	if id != "" && len(nodes) > 0 {
		first := slices.Min(slices.Collect(maps.Keys(nodes)))
		nodes[first].(map[string]any)[installationKey] = id
	}
}

// rowDocument returns the row with the format's standard columns and the non-empty extension columns (ST-6).
func rowDocument(id string, row *state.Row) map[string]any {
	doc := row.Document()
	doc["id"] = id
	for _, key := range []string{
		"kind", "environment", "create_before_destroy", "refreshed_outputs", "row_uid", "attempt", "epoch", "updated_at",
		"account", "region", "was_confirmed",
	} {
		if isEmpty(doc[key]) {
			delete(doc, key)
		}
	}
	return doc
}

func isEmpty(v any) bool {
	switch v := v.(type) {
	case nil:
		return true
	case bool:
		return !v
	case string:
		return v == ""
	case int64:
		return v == 0
	case []any:
		return len(v) == 0
	default:
		return false
	}
}

// addPending attaches a pending destroy to its node's row. If there is none, it adds a row whose id ends in
// state.ReplacedSuffix, so that other readers also delete the resource.
func addPending(nodes map[string]any, id string, entry *state.PendingDestroy) {
	old := rowDocument(id, entry.Row)
	carrier, ok := nodes[id].(map[string]any)
	if !ok {
		carrier = rowDocument(id+state.ReplacedSuffix, entry.Row)
		nodes[id+state.ReplacedSuffix] = carrier
	}
	carrier[pendingKey] = []any{map[string]any{"mode": entry.Mode, "row": old}}
}

// outputDocument returns the metadata of an output.
func outputDocument(o state.Output) map[string]any {
	extra := map[string]any{}
	if o.Sensitive {
		extra["sensitive"] = true
	}
	if len(o.SourceNodes) > 0 {
		sources, _ := model.NormalizeJSON(o.SourceNodes) // cannot fail for strings
		extra["source_nodes"] = sources
	}
	return extra
}

// addOutputs attaches the metadata of each output to the row that carrierOf selects. If there are no rows, the metadata
// is dropped.
func addOutputs(nodes, outputs map[string]any) {
	for _, key := range slices.Sorted(maps.Keys(outputs)) {
		extra := outputs[key]
		carrier := carrierOf(nodes, key, extra.(map[string]any))
		if carrier == nil {
			continue
		}
		records, _ := carrier[outputsKey].(map[string]any)
		if records == nil {
			records = map[string]any{}
			carrier[outputsKey] = records
		}
		records[key] = extra
	}
}

// carrierOf returns the row that stores an output's metadata: one of its source nodes, else the first row of its stack,
// else the first row.
func carrierOf(nodes map[string]any, key string, extra map[string]any) map[string]any {
	sources, _ := extra["source_nodes"].([]any)
	for _, id := range sources {
		text, _ := id.(string)
		if carrier, ok := nodes[text].(map[string]any); ok {
			return carrier
		}
	}
	stack, _, _ := strings.Cut(key, ":")
	var first, ofStack string
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		first = cmp.Or(first, id)
		if ofStack == "" && strings.HasPrefix(id, stack+":") {
			ofStack = id
		}
	}
	carrier, _ := nodes[cmp.Or(ofStack, first)].(map[string]any)
	return carrier
}
