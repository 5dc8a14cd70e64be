package state

import (
	"unsafe"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// HeapSize estimates an upper bound of the snapshot's memory use, in bytes.
func (s *Snapshot) HeapSize() int64 {
	n := model.TableSize(len(s.Rows), 24)
	for _, row := range s.Rows {
		n += row.HeapSize()
	}
	for key, p := range s.Pending {
		n += 64 + model.TextSize(key) + p.Row.HeapSize()
	}
	for key, o := range s.Outputs {
		n += 96 + model.TextSize(key) + model.HeapSize(o.Value) + model.TextsSize(o.SourceNodes)
	}
	return n
}

// HeapSize estimates an upper bound of the row's memory use, in bytes.
func (r *Row) HeapSize() int64 {
	return int64(unsafe.Sizeof(*r)) + model.TextSize(r.ID) + model.TextSize(r.InputHash) + model.TextSize(r.RowUID) + model.TextSize(r.Attempt) +
		model.HeapSizeOfFields(r.Outputs) + model.HeapSizeOfFields(r.Properties) + model.TextsSize(r.Dependencies) +
		model.TextsSize(r.DependsOn) + model.TextsSize(r.RefreshedOutputs) + textsOf(r.SecretDigests) + textsOf(r.RefDigests)
}

func textsOf(m map[string]string) int64 {
	n := model.TableSize(len(m), 32)
	for key, text := range m {
		n += model.TextSize(key) + model.TextSize(text)
	}
	return n
}
