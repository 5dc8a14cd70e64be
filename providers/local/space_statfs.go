//go:build linux || darwin

package local

import "syscall"

// volumeSpace returns the space of the volume that holds folder.
func volumeSpace(folder string) (Space, error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(folder, &s); err != nil {
		return Space{}, err
	}
	size := int64(s.Bsize) //nolint:unconvert // of another type on darwin
	return Space{
		Bytes: int64(s.Blocks) * size, FreeBytes: int64(s.Bavail) * size,
		Entries: int64(s.Files), FreeEntries: int64(s.Ffree),
	}, nil
}
