package model

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"
)

// Fault describes how a remote API rejected or failed a request (providers.md 1.8). A provider returns or wraps it.
// Unknown fields stay zero; the engine fills in the region and account of the request.
type Fault struct { //nolint:errname // "fault" is what remote APIs call their errors
	Kind       FaultKind
	Message    string
	Code       string // the API's error code, such as "ThrottlingException"
	Status     int    // HTTP status code
	RequestID  string
	Region     string
	Account    string
	RetryAfter time.Duration // minimum delay that the API requested before a retry
}

// FaultKind is what a Fault means, whichever API it came from; "" = not known.
type FaultKind string

const (
	FaultNotFound FaultKind = "NotFound"
	// FaultAlreadyExists, when a create returns it without outputs, guarantees that nothing was created and that the
	// existing object belongs to another owner. The engine deletes the row, so that neither a rollback nor a destroy
	// touches that object.
	FaultAlreadyExists FaultKind = "AlreadyExists"
	FaultThrottled     FaultKind = "Throttled"
	FaultTransient     FaultKind = "Transient"
	FaultPropagation   FaultKind = "Propagation" // a newly created object is not visible yet
	FaultBusy          FaultKind = "Busy"
	FaultAccessDenied  FaultKind = "AccessDenied"
	FaultValidation    FaultKind = "Validation"
	FaultQuota         FaultKind = "Quota"
	FaultConflict      FaultKind = "Conflict"

	// FaultCredentialsMissing means that the run has no identity, or one that the API does not accept.
	FaultCredentialsMissing FaultKind = "CredentialsMissing"
	// FaultCredentialsExpired means that the identity was valid once and could not be renewed.
	FaultCredentialsExpired FaultKind = "CredentialsExpired"
	// FaultWrongAccount means that the credentials belong to an account that the run must not touch.
	FaultWrongAccount FaultKind = "WrongAccount"
)

// Class returns the error class of the fault. Only an invalid request or a wrong account requires a change by the user;
// permissions, quotas and conflicting objects can change at any time.
func (k FaultKind) Class() Class {
	switch k {
	case FaultThrottled, FaultTransient, FaultPropagation, FaultBusy:
		return ClassTransient
	case FaultValidation, FaultWrongAccount:
		return ClassUser
	default:
		return ClassUnknown
	}
}

// Error returns the message with the error code, HTTP status and request id, if known.
func (f *Fault) Error() string {
	var facts []string
	if f.Code != "" {
		facts = append(facts, f.Code)
	}
	if f.Status != 0 {
		facts = append(facts, fmt.Sprint("HTTP ", f.Status))
	}
	if f.RequestID != "" {
		facts = append(facts, "request id "+f.RequestID)
	}
	text := cmp.Or(f.Message, string(f.Kind), "the request failed")
	if len(facts) == 0 {
		return text
	}
	return text + " (" + strings.Join(facts, ", ") + ")"
}

// Details returns the known fields of the fault as JSON values, for events and reports. It returns nil if f is nil.
func (f *Fault) Details() map[string]any {
	if f == nil {
		return nil
	}
	details := map[string]any{}
	for key, text := range map[string]string{"fault": string(f.Kind), "code": f.Code, "request_id": f.RequestID, "region": f.Region, "account": f.Account} {
		if text != "" {
			details[key] = text
		}
	}
	if f.Status != 0 {
		details["status"] = f.Status
	}
	if f.RetryAfter > 0 {
		details["retry_after_seconds"] = f.RetryAfter.Seconds()
	}
	return details
}

// FaultOf returns the fault behind err; nil without one.
func FaultOf(err error) *Fault {
	if e, ok := errors.AsType[*Error](err); ok && e.Fault != nil {
		return e.Fault
	}
	f, _ := errors.AsType[*Fault](err)
	return f
}

// NoEffectError wraps the error of a create that has certainly changed nothing. After the first
// try of an attempt the engine withdraws the write-ahead row, which a later try could otherwise
// take for evidence that an existing object is its own (providers.md 1.7).
type NoEffectError struct{ Err error }

func (e NoEffectError) Error() string { return e.Err.Error() }
func (e NoEffectError) Unwrap() error { return e.Err }
