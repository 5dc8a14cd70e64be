package model

import "time"

// Timeouts bound one provider call for a resource type, by operation. Zero leaves a call to
// the node timeout alone (EX-3), which also holds where it is the shorter one.
type Timeouts struct {
	Create time.Duration `json:"create_ns,omitempty"`
	Read   time.Duration `json:"read_ns,omitempty"`
	Update time.Duration `json:"update_ns,omitempty"`
	Delete time.Duration `json:"delete_ns,omitempty"`
}

// Of is the timeout of "create", "read", "update" or "delete".
func (t Timeouts) Of(op string) time.Duration {
	switch op {
	case "create":
		return t.Create
	case "read":
		return t.Read
	case "update":
		return t.Update
	case "delete":
		return t.Delete
	}
	return 0
}
