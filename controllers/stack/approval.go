package stack

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// approval is the state of a Stack's approval annotation at plan time. Its methods implement the
// approval rules (operator.md O-3, 1.13): an approval is single-use, must name the full digest, and is
// void once its plan is superseded.
type approval struct {
	given   string // the annotation, as approvalToken gives it; "" without one
	handled string // its echo in status
	pending string // digest of the plan that waited or ran before; "" without one
	early   *v1alpha1.EarlyApproval
	used    bool // a run was started under it
	now     time.Time
}

// verdict is the answer of the approval gate.
type verdict int

const (
	// verdictFree: the plan needs no approval.
	verdictFree verdict = iota
	// verdictApproved: the approval names this plan.
	verdictApproved
	// verdictWaiting: there is no new approval.
	verdictWaiting
	// verdictMismatch: a new approval is malformed, or its plan was superseded by this one.
	verdictMismatch
	// verdictEarly: the approval names a plan that does not exist yet.
	verdictEarly
	// verdictSpent: the approval names this plan, but was already used or voided.
	verdictSpent
	// verdictContinued: the plan is the remainder of an approved run that was handed over.
	verdictContinued
)

// mayRun reports whether the plan may be applied.
func (v verdict) mayRun() bool { return v == verdictFree || v.approved() }

// approved reports whether the plan may be applied because somebody approved it.
func (v verdict) approved() bool { return v == verdictApproved || v == verdictContinued }

// judge decides whether the plan of a digest may run.
func (a approval) judge(needed bool, digest string) verdict {
	switch handled := a.handledBy(digest); {
	case !needed:
		return verdictFree
	case a.given == "":
		return verdictWaiting
	case a.given == digest && handled == "":
		return verdictApproved
	case a.given == digest:
		return verdictSpent
	case a.given == a.handled:
		return verdictWaiting
	case handled != "":
		return verdictMismatch
	default:
		return verdictEarly
	}
}

// earlyLifetime is how long an approval waits for its plan to appear.
const earlyLifetime = 7 * 24 * time.Hour

// handledBy returns status.lastHandledApproval for when the plan with this digest, even an empty one,
// is current. A handled approval approves nothing until the annotation is removed and set again.
func (a approval) handledBy(digest string) string {
	switch {
	case a.given == "":
		return ""
	case a.given == a.handled, a.used, !isDigest(a.given), a.superseded(digest) != "", a.expired():
		return a.given
	default:
		return ""
	}
}

// superseded returns the digest of the approved plan that the plan with this digest replaced, or "". A
// plan whose run started was used, not superseded.
func (a approval) superseded(digest string) string {
	if a.given != "" && a.given == a.pending && a.given != digest && !a.used {
		return a.given
	}
	return ""
}

func (a approval) expired() bool {
	return a.early != nil && a.early.Digest == a.given && a.now.Sub(a.early.Since.Time) >= earlyLifetime
}

// waitsBeside returns status.earlyApproval if the approval waits for a plan other than the current
// one, or nil.
func (a approval) waitsBeside(digest string) *v1alpha1.EarlyApproval {
	switch {
	case a.given == "" || a.given == digest || a.handledBy(digest) != "":
		return nil
	case a.early != nil && a.early.Digest == a.given:
		return a.early
	default:
		return &v1alpha1.EarlyApproval{Digest: a.given, Since: metav1.NewTime(a.now).Rfc3339Copy()}
	}
}

// usedUnder reports whether a record shows that a run was started under an approval:
// the status that said so may never have been written (operator.md O-14).
func usedUnder(record *state.PlanRecord, given string) bool {
	if record == nil || given == "" || record.ChangesetDigest != given {
		return false
	}
	switch record.Status {
	case state.PlanApplying, state.PlanApplied, state.PlanApplyFailed:
		return true
	default:
		return false
	}
}

// awaited is the digest of the plan that a status shows as waiting or running.
func awaited(status *v1alpha1.StackStatus) string {
	if p := status.Plan; p != nil && p.Decision != v1alpha1.PlanApplied && p.Decision != v1alpha1.PlanSuperseded {
		return p.Digest
	}
	return ""
}

// lastPending is awaited, or the digest of the plan that waited until a configuration that could
// not be planned took it out of status.
func lastPending(status *v1alpha1.StackStatus, recorded *state.PlanRecord) string {
	if status.Plan == nil && recorded != nil && recorded.Status == state.PlanPlanned {
		return recorded.ChangesetDigest
	}
	return awaited(status)
}

var digestPattern = regexp.MustCompile(`^` + digestPrefix + `[0-9a-f]{64}$`)

func isDigest(text string) bool { return digestPattern.MatchString(text) }

// approvalToken returns the approval annotation in a form that is safe for status: a digest unchanged,
// and anything else as a hash that matches no digest.
func approvalToken(annotation string) string {
	if annotation == "" || isDigest(annotation) {
		return annotation
	}
	return "invalid-" + hashOf(annotation)[:12]
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// approvalNeeded reports whether a plan with changes needs an approval. Under Destructive, destroying
// a deleted Stack needs none, because the deletion expresses the intent.
func approvalNeeded(required v1alpha1.ApprovalRequirement, destructive, deletion bool) bool {
	switch required {
	case v1alpha1.ApprovalNever:
		return false
	case v1alpha1.ApprovalDestructive, "":
		return destructive && !deletion
	default: // Always, and anything unknown (O-5)
		return true
	}
}

func requiredApproval(stack *v1alpha1.Stack) v1alpha1.ApprovalRequirement {
	if stack.Spec.Approval == nil {
		return ""
	}
	return stack.Spec.Approval.Required
}

func deletionPolicy(stack *v1alpha1.Stack) v1alpha1.DeletionPolicy {
	if stack.Spec.Deletion == nil || stack.Spec.Deletion.Policy == "" {
		return v1alpha1.DeletionOrphan
	}
	return stack.Spec.Deletion.Policy
}
