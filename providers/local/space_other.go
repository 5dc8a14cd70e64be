//go:build !linux && !darwin

package local

// volumeSpace reports an unknown size on this system, so no floor applies.
func volumeSpace(string) (Space, error) { return Space{}, nil }
