package planview

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
)

// watched is the view of a waiting plan. It is kept in memory only: a new process plans every
// waiting Stack again, and so publishes its view again.
type watched struct {
	stack    client.ObjectKey
	versions map[string]string // resourceVersion of each page as it was published, by name
}

// keyOf is the key of the first page of a Stack's view.
func keyOf(stack client.ObjectKey) client.ObjectKey {
	return client.ObjectKey{Namespace: stack.Namespace, Name: Name(stack.Name)}
}

func (p *Publisher) watch(stack *v1alpha1.Stack, versions map[string]string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiting == nil {
		p.waiting = map[client.ObjectKey]watched{}
	}
	key := client.ObjectKeyFromObject(stack)
	p.waiting[keyOf(key)] = watched{stack: key, versions: versions}
}

func (p *Publisher) lookup(first client.ObjectKey) (watched, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w, ok := p.waiting[first]
	return w, ok
}

// Forget stops watching the view of a Stack.
func (p *Publisher) Forget(stack client.ObjectKey) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.waiting, keyOf(stack))
}

// WaitingOn maps a ConfigMap to the Stack whose waiting plan it shows, if any. It goes by the
// name, which an edit cannot remove as it can an owner or a label. Other views wake nobody: the
// one that is written after a failed run must not cut its backoff short.
func (p *Publisher) WaitingOn(_ context.Context, cm client.Object) []reconcile.Request {
	w, ok := p.lookup(client.ObjectKey{Namespace: cm.GetNamespace(), Name: firstPage(cm.GetName())})
	if !ok {
		return nil
	}
	return []reconcile.Request{{NamespacedName: w.stack}}
}

// Changed reports whether somebody edited or deleted the view of a Stack's waiting plan. The API
// server is asked only where the cache disagrees, as it may be behind our own write.
func (p *Publisher) Changed(ctx context.Context, stack client.ObjectKey) bool {
	w, _ := p.lookup(keyOf(stack))
	for name, version := range w.versions {
		differs := func(from client.Reader) bool {
			cm := metadata()
			return from.Get(ctx, client.ObjectKey{Namespace: stack.Namespace, Name: name}, cm) != nil || cm.ResourceVersion != version
		}
		if differs(p.Client) && differs(p.Live) {
			return true
		}
	}
	return false
}
