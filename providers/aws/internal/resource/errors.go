package resource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Is reports whether err is a fault of one of the kinds.
func Is(err error, kinds ...model.FaultKind) bool {
	fault := model.FaultOf(err)
	return fault != nil && slices.Contains(kinds, fault.Kind)
}

// HasCode reports whether AWS answered with the given error code.
func HasCode(err error, code string) bool {
	fault := model.FaultOf(err)
	return fault != nil && fault.Code == code
}

// Faultf returns a fault that the provider found itself.
func Faultf(kind model.FaultKind, format string, args ...any) error {
	return &model.Fault{Kind: kind, Message: fmt.Sprintf(format, args...)}
}

// Advise appends a cause or the next step to the message of a fault. Other errors are returned
// as they are.
func Advise(err error, format string, args ...any) error {
	if fault := model.FaultOf(err); fault != nil {
		fault.Message = strings.TrimRight(fault.Message, ". ") + "; " + fmt.Sprintf(format, args...)
	}
	return err
}

// NotFound returns the fault for an object that a listing does not have.
func (c *Call) NotFound() error { return Faultf(model.FaultNotFound, "there is no %s", c.name()) }
