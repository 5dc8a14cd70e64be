package secrets

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"slices"
	"strings"
)

// fallbackSalt is used by runs without a key, and by rows that release 0.3 wrote without one (SC-13). It is public, so
// such digests are open to guessing attacks.
const fallbackSalt = "atlantide/secret/v1"

// importedPrefix marks a digest imported from release 0.3. The next write of its row replaces it.
const importedPrefix = "imported:"

// digest returns the salted digest of a secret within a scope (SC-13).
func digest(salt []byte, scope, text string) string {
	h := sha256.New()
	_, _ = h.Write(salt) // a hash never fails
	_, _ = h.Write([]byte(scope))
	_, _ = h.Write([]byte{0})
	_, _ = h.Write([]byte(text))
	return hex.EncodeToString(h.Sum(nil))
}

// matches compares a recorded digest with those of text under every salt and scope.
func matches(recorded, text string, salts [][]byte, scopes []string) bool {
	recorded, imported := strings.CutPrefix(recorded, importedPrefix)
	if imported {
		salts = append(slices.Clip(salts), []byte(fallbackSalt))
	}
	for _, salt := range salts {
		for _, scope := range scopes {
			if subtle.ConstantTimeCompare([]byte(digest(salt, scope, text)), []byte(recorded)) == 1 {
				return true
			}
		}
	}
	return false
}

func (r *Keyring) salts() [][]byte {
	salts := make([][]byte, len(r.keys))
	for i, k := range r.keys {
		salts[i] = k.salt()
	}
	return salts
}
