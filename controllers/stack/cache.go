package stack

import (
	"crypto/sha256"
	"encoding/json"

	"k8s.io/apimachinery/pkg/types"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/notice"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/observation"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/version"
)

// reconcileCache remembers, per Stack, what its last conclusive reconcile saw, so that an
// unchanged Stack costs nothing, and what was told about it, so that nothing is told
// twice. Losing it costs one compile and one query, or one plan; nothing is ever right
// because of it (O-14).
type reconcileCache struct {
	seen    observation.Cache[fingerprint]
	events  notice.Ledger
	visited observation.Cache[struct{}] // was looked at by this process
	// purged is what was answered of the last request to purge. Its echo in status may not
	// be written yet, or a part of the request may have to be tried again.
	purged observation.Cache[purgeProgress]
}

// purgeProgress are the parts of a request to purge that were answered.
type purgeProgress struct {
	request string
	parts   [maxPurged]bool
	refused bool // at least one part
}

// fingerprint is everything that a reconcile depends on, and how it ended. Equal
// fingerprints mean equal outcomes.
type fingerprint struct {
	version.Vector
	approval  string // the annotation, as a token
	concluded conclusion
	status    [sha256.Size]byte // what was written; anything else is to be mended
}

// statusHash identifies a status.
func statusHash(status *v1alpha1.StackStatus) [sha256.Size]byte {
	text, err := json.Marshal(status)
	if err != nil {
		return [sha256.Size]byte{} // of a struct of plain values there is none
	}
	return sha256.Sum256(text)
}

// conclusion says how much of a reconcile an unchanged fingerprint replaces.
type conclusion int

const (
	// concludedSteady: applied, nothing to do.
	concludedSteady conclusion = iota + 1
	// concludedWaiting: a plan waits for its approval.
	concludedWaiting
	// concludedStalled: an error that only a change mends.
	concludedStalled
	// concludedUnread: an error that only a change of the source or the spec mends,
	// found before state was looked at.
	concludedUnread
	// concludedSuspended: nothing was looked at.
	concludedSuspended
)

// readsState reports whether the outcome depends on the state's serial.
func (c conclusion) readsState() bool { return c != concludedUnread }

// stalled reports whether a request to reconcile means more than an echo.
func (c conclusion) stalled() bool { return c == concludedStalled || c == concludedUnread }

// drop ends the memory of a Stack that is gone.
func (m *reconcileCache) drop(key types.NamespacedName) {
	m.seen.Forget(key)
	m.events.Forget(key)
	m.visited.Forget(key)
	m.purged.Forget(key)
}

// answered reports whether a part of a request to purge was answered.
func (m *reconcileCache) answered(key types.NamespacedName, request string, part int) bool {
	last, _ := m.purged.Get(key)
	return last.request == request && last.parts[part]
}

// answer keeps that a part of a request to purge was answered; only the last request counts.
func (m *reconcileCache) answer(key types.NamespacedName, request string, part int, refused bool) {
	last, _ := m.purged.Get(key)
	if last.request != request {
		last = purgeProgress{request: request}
	}
	last.parts[part] = true
	last.refused = last.refused || refused
	m.purged.Put(key, last)
}

// firstVisit reports whether a Stack is looked at for the first time.
func (m *reconcileCache) firstVisit(key types.NamespacedName) bool {
	_, met := m.visited.Get(key)
	m.visited.Put(key, struct{}{})
	return !met
}
