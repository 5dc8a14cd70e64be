package py

import (
	"go.starlark.net/starlark"
)

// Sizes of values on a 64-bit machine, in bytes, rounded up. A value may be overcharged but never much undercharged:
// the garbage collector lets the heap grow to twice the live data, and a process must not use more than twice a
// config's budget (lang.md §7.3).
const (
	valueBytes = 32  // of any value beside its content: its box, its header
	slotBytes  = 16  // of a reference in a list or tuple
	partBytes  = 64  // of an element or text that a native makes: slot, growth, box
	dictBytes  = 576 // of an empty dict or set, room for freeEntries included
	bigBytes   = 64  // of an int beyond 32 bits, beside its digits
	iterBytes  = 192 // of an iterator
	// entryBytes is what an entry of a dict or set takes: its part of a half full bucket.
	entryBytes = 160
	// wideFrame is how many slots a frame may have that counts only while it is in use.
	wideFrame = 1 << 14
	// freeEntries is how many entries a table holds without growing.
	freeEntries = 8
)

// ChargeValue charges for a list, tuple or function that the interpreter created itself, and returns it.
func ChargeValue(t *starlark.Thread, v starlark.Value) (starlark.Value, error) {
	m := MeterOf(t)
	switch v := v.(type) {
	case *starlark.List:
		return v, m.Reserve(int64(v.Len())*slotBytes + valueBytes)
	case starlark.Tuple:
		return v, m.Reserve(int64(len(v)) * slotBytes)
	case *starlark.Function:
		return v, m.Reserve(int64(v.NumParams())*slotBytes + int64(v.NumFreeVars())*3*slotBytes + 3*valueBytes)
	}
	return v, nil
}

// ChargeContainer charges for a new container by its length, and returns it.
func ChargeContainer(t *starlark.Thread, v starlark.Value) (starlark.Value, error) {
	if !isContainer(v) {
		return v, nil
	}
	n := int64(sizeOf(v))
	if tup, ok := v.(starlark.Tuple); ok {
		n = int64(len(tup))
	}
	return v, MeterOf(t).grow(n/16, n*partBytes)
}

// Frame charges for a stack frame with the given number of slots. If held is set, the memory stays charged until the
// current call returns; otherwise an enclosing frame covers it.
func Frame(t *starlark.Thread, slots int64, held bool) error {
	m := MeterOf(t)
	if err := m.Charge(slots / 64); err != nil {
		return err
	}
	if slots > wideFrame {
		// Count wide frames permanently: a loop can allocate them faster than the collector frees them.
		if err := m.Reserve(slots * slotBytes); err != nil {
			return err
		}
	}
	if !held {
		return nil
	}
	m.frames += slots * slotBytes
	return m.Reserve(0)
}

// Limit returns the memory limit for all values, in bytes.
func (m *Meter) Limit() int64 { return m.limits.MaxTotalBytes }

// BytesLeft returns the remaining memory budget, in bytes.
func (m *Meter) BytesLeft() int64 { return max(0, m.limits.MaxTotalBytes-m.bytes-m.frames) }

// Reserve charges bytes against the total memory limit. Unlike Alloc, it does not apply the limit for a single value.
func (m *Meter) Reserve(bytes int64) error {
	bytes = satAdd(bytes, valueBytes)
	if bytes > m.BytesLeft() {
		return memoryErrorf("the config makes more than %d bytes of values; make fewer or smaller ones", m.limits.MaxTotalBytes)
	}
	m.bytes += bytes
	return nil
}

// chargeRange charges for a range, whose bounds may be large ints.
func (m *Meter) chargeRange(start, stop, step starlark.Int) error {
	if err := m.chargeBits(start, stop, step); err != nil {
		return err
	}
	return m.Reserve(2*bigBytes + (bitLen(start)+bitLen(stop)+bitLen(step))/8)
}

// entries returns the size in bytes of a table with n entries.
func entries(n int) int64 { return dictBytes + int64(max(n-freeEntries, 0))*entryBytes }

// number accounts for the result of an operator.
func (m *Meter) number(v value) error {
	switch v := v.(type) {
	case starlark.Float:
		return m.Alloc(0)
	case starlark.Int:
		if small, ok := v.Int64(); !ok {
			return m.Alloc(bigBytes + bitLen(v)/8)
		} else if small != int64(int32(small)) {
			return m.Alloc(bigBytes)
		}
	}
	return nil
}
