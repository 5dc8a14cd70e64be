package model

import "testing"

func TestFaultClass(t *testing.T) {
	for _, c := range []struct {
		reason string
		kind   FaultKind
		want   Class
	}{
		{"the same request is invalid next time too", FaultValidation, ClassUser},
		{"throttling passes", FaultThrottled, ClassTransient},
		{"a right may be granted, or a token renewed", FaultAccessDenied, ClassUnknown},
		{"a quota may be raised", FaultQuota, ClassUnknown},
		{"the object in the way may be removed", FaultAlreadyExists, ClassUnknown},
	} {
		if got := ClassOf(&Fault{Kind: c.kind}); got != c.want {
			t.Errorf("%s: %s is of class %s", c.reason, c.kind, got)
		}
	}
}
