// Package notice describes Kubernetes Events as values, so that pure functions can decide on
// them, and keeps a controller from repeating one. It must never know a particular kind of object.
package notice

import (
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
)

// Notice is an Event that was not emitted yet.
type Notice struct {
	Type, Reason, Action, Note string
}

// Normal makes a notice of ordinary progress.
func Normal(reason, action, note string) *Notice {
	return &Notice{Type: corev1.EventTypeNormal, Reason: reason, Action: action, Note: note}
}

// Warning makes a notice that somebody should look at.
func Warning(reason, action, note string) *Notice {
	return &Notice{Type: corev1.EventTypeWarning, Reason: reason, Action: action, Note: note}
}

// Emit records the notice, with its note shortened to clip.MaxMessage. related may be nil.
func (n *Notice) Emit(recorder events.EventRecorder, regarding, related runtime.Object) {
	recorder.Eventf(regarding, related, n.Type, n.Reason, n.Action, "%s", clip.Message(n.Note))
}

// Ledger remembers what this process last announced, by object and reason. The zero value is
// ready, and safe for concurrent use.
type Ledger struct {
	mu   sync.Mutex
	last map[types.NamespacedName]map[string]string
}

// IsNew records a subject and reports whether it differs from the last one.
func (l *Ledger) IsNew(key types.NamespacedName, reason, subject string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if last, ok := l.last[key][reason]; ok && last == subject {
		return false
	}
	if l.last == nil {
		l.last = map[types.NamespacedName]map[string]string{}
	}
	if l.last[key] == nil {
		l.last[key] = map[string]string{}
	}
	l.last[key][reason] = subject
	return true
}

// Forget drops an object that is gone.
func (l *Ledger) Forget(key types.NamespacedName) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.last, key)
}
