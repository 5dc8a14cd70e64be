package tomltext

import (
	"slices"

	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// At sets the position of err to the first occurrence of a key in a document that Parse accepted: in a header, before
// '=' or in an inline table. path names the key table by table and cannot pass through an array. If the key is absent,
// only the file is set.
func At(err *model.Error, file string, data []byte, path ...string) *model.Error {
	err.File = file
	data = trimBOM(data)
	var p unstable.Parser
	p.Reset(data)
	var table []string
	for p.NextExpression() {
		e := p.Expression()
		under := table
		if e.Kind != unstable.KeyValue {
			under, table = nil, names(e.Key())
		}
		if key := find(e, under, path); key != nil {
			start := p.Shape(key.Raw).Start
			locate(err, data, start.Line, start.Column)
			break
		}
	}
	return err
}

// names returns the parts of a dotted key.
func names(key unstable.Iterator) []string {
	var parts []string
	for key.Next() {
		parts = append(parts, string(key.Node().Data))
	}
	return parts
}

// find returns the key node in e that path names, or nil. under is the path of the table that contains e.
func find(e *unstable.Node, under, path []string) *unstable.Node {
	at := slices.Clone(under)
	for key := e.Key(); key.Next(); {
		at = append(at, string(key.Node().Data))
		if slices.Equal(at, path) {
			return key.Node()
		}
	}
	if e.Kind != unstable.KeyValue || e.Value().Kind != unstable.InlineTable {
		return nil
	}
	for inner := e.Value().Children(); inner.Next(); {
		if key := find(inner.Node(), at, path); key != nil {
			return key
		}
	}
	return nil
}
