package model

// These predicates decide which values are redacted and which need a key. They are defined once so that no caller
// reveals a value that another would hide.

// HoldsSecret reports whether there is a secret handle in v, at any depth.
func HoldsSecret(v Value) bool {
	return containsMarker(v, func(v Value) bool {
		_, ok := AsSecretRef(v)
		return ok
	})
}

// IsSealed reports whether v is a sealed value.
func IsSealed(v Value) bool {
	m, ok := v.(map[string]any)
	if !ok || len(m) != 1 {
		return false
	}
	_, ok = m[KeySealed]
	return ok
}

// HoldsSealed reports whether there is a sealed value in v, at any depth.
func HoldsSealed(v Value) bool { return containsMarker(v, IsSealed) }

func containsMarker(v Value, marker func(Value) bool) bool {
	if _, text := v.(string); text {
		return false // fast path for the most common type
	}
	found := false
	Walk(v, func(v Value) bool {
		found = found || marker(v)
		return !found
	})
	return found
}
