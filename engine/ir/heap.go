package ir

import (
	"unsafe"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// HeapSize estimates an upper bound of the compilation's memory use, in bytes.
func (c *Compilation) HeapSize() int64 {
	if c == nil {
		return 0
	}
	const hash = 64 // hex digits
	n := model.TableSize(len(c.Hashes), 32) + hash*int64(len(c.Hashes)) +
		int64(unsafe.Sizeof(Node{}))*int64(cap(c.Document.Nodes)) + int64(unsafe.Sizeof(model.Place{}))*int64(cap(c.Origins))
	for i := range c.Document.Nodes {
		d := &c.Document.Nodes[i]
		n += model.TextSize(d.ID) + model.HeapSizeOfFields(d.Properties) + model.TextsSize(d.Dependencies) +
			model.TextsSize(d.DependsOn) + model.TextsSize(d.IgnoreChanges) + model.TextsSize(d.Aliases)
	}
	for _, o := range c.Outputs {
		n += int64(unsafe.Sizeof(o)) + model.TextSize(o.Key) + model.HeapSize(o.Value)
	}
	for _, b := range c.Policies {
		n += int64(unsafe.Sizeof(b)) + model.TextsSize(b.Types) + model.HeapSizeOfFields(b.Params)
	}
	for _, d := range c.Diagnostics {
		n += int64(unsafe.Sizeof(d)) + model.TextSize(d.Message)
	}
	return n + model.TextsSize(c.Warnings) + model.HeapSizeOfFields(c.Inputs)
}
