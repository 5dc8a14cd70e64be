package model

import "math/bits"

// HeapSize estimates an upper bound of the memory that v occupies, in bytes, for memory budgets. A shared string is
// counted at every occurrence.
func HeapSize(v Value) int64 {
	switch v := v.(type) {
	case string:
		return boxBytes + TextSize(v)
	case int64:
		if uint64(v) < 256 {
			return 0 // the runtime boxes small integers without allocating
		}
		return 8
	case float64:
		return 8
	case []any:
		n := sliceBytes + slotBytes*int64(cap(v)) // spare capacity counts too
		for _, item := range v {
			n += HeapSize(item)
		}
		return n
	case map[string]any:
		return HeapSizeOfFields(v)
	}
	return 0
}

// HeapSizeOfFields is like HeapSize for a map of fields.
func HeapSizeOfFields(m map[string]any) int64 {
	n := TableSize(len(m), 2*slotBytes)
	for key, item := range m {
		n += TextSize(key) + HeapSize(item)
	}
	return n
}

// TextSize estimates the bytes allocated for the contents of s.
func TextSize(s string) int64 {
	if s == "" {
		return 0
	}
	return int64(len(s)+15) &^ 15
}

// TextsSize estimates the bytes allocated for a slice of strings and their contents.
func TextsSize(list []string) int64 {
	n := slotBytes * int64(len(list))
	for _, s := range list {
		n += TextSize(s)
	}
	return n
}

// Sizes on a 64-bit machine, in bytes.
const (
	slotBytes  = 16 // a string or interface in a slice or map
	boxBytes   = 16 // a string header boxed in an interface
	sliceBytes = 24 // a slice header boxed in an interface
	tableBytes = 48 // a map without its entries
)

// TableSize estimates the bytes of a map with the given number and size of entries, excluding what they point to. Go's
// tables have a power-of-two size and are at most 7/8 full.
func TableSize(entries int, entry int64) int64 {
	switch {
	case entries == 0:
		return tableBytes
	case entries <= 8:
		return tableBytes + 8 + 8*entry + 24 // rounded up to the size class
	}
	slots := int64(1) << bits.Len(uint(entries*8/7))
	return 2*tableBytes + slots*(entry+1)*9/8
}
