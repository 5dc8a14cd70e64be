//go:build !unix

package project

import "io/fs"

// ownerOf reports no owner: this platform protects other users' folders by other means.
func ownerOf(fs.FileInfo) (uid int, known bool) { return 0, false }
