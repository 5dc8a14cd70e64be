package model

// Fence is a fencing token: an epoch minted by the state store and the holder that claimed it. Every state write
// carries one and commits only if the partition still has the same epoch and holder (LS-13, LS-16).
type Fence struct {
	Epoch  int64
	Holder string
}
