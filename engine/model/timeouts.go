package model

import "time"

// Timeouts limits the duration of one provider call, by operation. Zero means no limit. The node timeout (EX-3) always
// applies as well.
type Timeouts struct {
	Create time.Duration `json:"create_ns,omitempty"`
	Read   time.Duration `json:"read_ns,omitempty"`
	Update time.Duration `json:"update_ns,omitempty"`
	Delete time.Duration `json:"delete_ns,omitempty"`
}

// Of returns the timeout of "create", "read", "update" or "delete".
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
