//go:build long

package stack

import "testing"

func TestNamespaceWith300SlowStacks(t *testing.T) { crowdedNamespace(t, DefaultRunSlots, 300) }
