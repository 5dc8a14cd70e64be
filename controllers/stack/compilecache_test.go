package stack

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
)

// A Stack that is tried again for a reason outside of its configuration is not evaluated
// again, nor is one that reads secrets and is asked to look again.
func TestRetriesCompileOnce(t *testing.T) {
	l := newLand(t)
	l.allow("default", "app")
	o := l.operate()
	s := l.create(l.stackOf("s", secretFile(), readsFrom("app")))
	l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonSecretsUnavailable)
	before := o.spent()
	for range 5 {
		o.reconcile(s)
	}
	if spent := o.spent().since(before); spent.Compiles != 0 {
		t.Errorf("%d evaluations by retries", spent.Compiles)
	}
	l.edit(s, annotate(v1alpha1.AnnotationReconcileRequestedAt, "again"))
	l.echoed(s, "again")
	if spent := o.spent().since(before); spent.Compiles != 0 {
		t.Errorf("%d evaluations by retries and a request", spent.Compiles)
	}
	s = l.edit(s, setConfig(secretFile()+"\n# changed\n"))
	l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonSecretsUnavailable)
	if spent := o.spent().since(before); spent.Compiles != 1 {
		t.Errorf("%d evaluations by an edit, want 1", spent.Compiles)
	}
	// Once it is steady nothing but its secrets is looked at again, with the same compilation.
	l.secret("app", map[string]string{"token": "v"})
	l.applied(s)
	before = o.spent()
	l.edit(s, annotate(v1alpha1.AnnotationReconcileRequestedAt, "steady"))
	l.echoed(s, "steady")
	if spent := o.spent().since(before); spent.Compiles != 0 {
		t.Errorf("%d evaluations by a request to a Stack that reads secrets", spent.Compiles)
	}
	l.Expect(l.client.Delete(t.Context(), s)).To(gomega.Succeed())
	l.gone(s)
	l.eventually(func(g gomega.Gomega) { g.Expect(o.reconciler.compilations.Size()).To(gomega.BeZero()) })
}

// A config that ran out of steps is not evaluated again until it changes. A reconcile request is only
// echoed.
func TestExhaustedIsNotEvaluatedAgain(t *testing.T) {
	l := newLand(t)
	o := l.operate()
	s := l.create(l.stackOf("s", "total = 0\nfor i in range(100000000):\n    total = total + 1\n"))
	l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonFuelExhausted)
	if known := o.reconciler.memoryPool.estimate(keyOf(s)); known.memory != firstMemory {
		t.Errorf("it was evaluated again with %d bytes, which gave it no more steps", known.memory)
	}
	before := o.spent()
	for _, token := range []string{"one", "two", "three"} {
		l.edit(s, annotate(v1alpha1.AnnotationReconcileRequestedAt, token))
		l.echoed(s, token)
		l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonFuelExhausted)
	}
	if spent := o.spent().since(before); spent.Compiles != 0 {
		t.Errorf("%d evaluations by requests", spent.Compiles)
	}
	s = l.edit(s, setConfig("total = 1\n"))
	l.applied(s)
	l.Eventually(o.reconciler.compilations.Size, patience).Should(gomega.BeZero(), "bytes that are kept of what is steady")
}

// echoed waits until a request to reconcile is answered.
func (l *land) echoed(s *v1alpha1.Stack, token string) {
	l.Helper()
	l.eventually(func(g gomega.Gomega) { g.Expect(l.read(s).Status.LastHandledReconcileAt).To(gomega.Equal(token)) })
}

// The compile key changes with every input.
func TestCompileKey(t *testing.T) {
	of := map[compileKey]string{}
	for _, c := range []struct {
		reason string
		is     compileKey
	}{
		{"as it is", newCompileKey("uid", "digest", []byte("{}"), nil, nil, 1, 2)},
		{"another Stack", newCompileKey("uid2", "digest", []byte("{}"), nil, nil, 1, 2)},
		{"another source", newCompileKey("uid", "digest2", []byte("{}"), nil, nil, 1, 2)},
		{"other inputs", newCompileKey("uid", "digest", []byte("{ }"), nil, nil, 1, 2)},
		{"no inputs", newCompileKey("uid", "digest", nil, nil, nil, 1, 2)},
		{"default tags", newCompileKey("uid", "digest", []byte("{}"), nil, map[string]string{"a": "b"}, 1, 2)},
		{"an environment", newCompileKey("uid", "digest", []byte("{}"), []string{"dev"}, nil, 1, 2)},
		{"other limits", newCompileKey("uid", "digest", []byte("{}"), nil, nil, 1, 3)},
		{"limits the other way round", newCompileKey("uid", "digest", []byte("{}"), nil, nil, 2, 1)},
		{"the border moved", newCompileKey("uidd", "igest", []byte("{}"), nil, nil, 1, 2)},
	} {
		if same, ok := of[c.is]; ok {
			t.Errorf("%s is the same as %s", c.reason, same)
		}
		of[c.is] = c.reason
	}
}

func stackName(namespace, name string) types.NamespacedName {
	return types.NamespacedName{Namespace: namespace, Name: name}
}

// failedWith is an evaluation that takes about so many bytes.
func failedWith(id byte, bytes int) *compiled {
	return &compiled{key: compileKey{id}, err: errors.New(strings.Repeat("x", bytes))}
}

// The largest namespace loses its least recently used entry first.
func TestCompileCacheEviction(t *testing.T) {
	c := newCompileCache(10_000)
	c.put(stackName("small", "s"), failedWith(1, 100))
	for i := range 4 {
		c.put(stackName("large", fmt.Sprint(i)), failedWith(byte(i), 1500))
	}
	c.get(stackName("large", "0"), compileKey{0})
	for i := range 2 {
		c.put(stackName("large", fmt.Sprint(4+i)), failedWith(byte(4+i), 1500))
	}
	known := func(namespace, name string, id byte) bool {
		return c.get(stackName(namespace, name), compileKey{id}) != nil
	}
	if !known("small", "s", 1) {
		t.Error("a namespace forgets for another one")
	}
	if !known("large", "0", 0) || known("large", "1", 1) || known("large", "2", 2) || !known("large", "3", 3) || !known("large", "5", 5) {
		t.Error("it is not what was unused for longest that was given up")
	}
	if known("large", "5", 6) {
		t.Error("another evaluation of a Stack is recalled")
	}
	before := c.Size()
	if freed := c.Evict(3000); freed < 3000 || c.Size() != before-freed {
		t.Errorf("of 3000 bytes %d are given up, %d left of %d", freed, c.Size(), before)
	}
	c.Evict(1 << 40)
	if c.Size() != 0 || len(c.entries)+len(c.namespaces) > 0 {
		t.Errorf("%d bytes left of nothing", c.Size())
	}
	c.put(stackName("large", "huge"), failedWith(9, 20_000))
	if known("large", "huge", 9) || c.Size() != 0 {
		t.Error("more is kept than there is room for")
	}
}

// The cache's accounting is exact and stays within the limit.
func TestCompilationsLaw(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const most = 8000
		c := newCompileCache(most)
		name := rapid.Custom(func(t *rapid.T) types.NamespacedName {
			return stackName(rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "namespace"), rapid.SampledFrom([]string{"x", "y", "z"}).Draw(t, "name"))
		})
		t.Repeat(map[string]func(*rapid.T){
			"keep": func(t *rapid.T) {
				c.put(name.Draw(t, "stack"), failedWith(rapid.Byte().Draw(t, "id"), rapid.IntRange(0, 9000).Draw(t, "bytes")))
			},
			"drop":   func(t *rapid.T) { c.drop(name.Draw(t, "stack")) },
			"recall": func(t *rapid.T) { c.get(name.Draw(t, "stack"), compileKey{rapid.Byte().Draw(t, "id")}) },
			"evict":  func(t *rapid.T) { c.Evict(int64(rapid.IntRange(0, most).Draw(t, "bytes"))) },
			"": func(t *rapid.T) {
				var size int64
				entries := 0
				for _, s := range c.namespaces {
					var shelf int64
					for e := s.Front(); e != nil; e = e.Next() {
						shelf += e.Value.(*compileCacheEntry).size
						entries++
					}
					if shelf != s.size || entries == 0 {
						t.Fatalf("a namespace has %d bytes, counted are %d", shelf, s.size)
					}
					size += shelf
				}
				if size != c.size || size > most || entries != len(c.entries) {
					t.Fatalf("%d bytes in %d entries; counted are %d in %d", size, entries, c.size, len(c.entries))
				}
			},
		})
	})
}

// The estimate grows with what a configuration declares, texts included.
func TestWeightOf(t *testing.T) {
	weigh := func(nodes int, text string) int64 {
		doc := &ir.Document{}
		for range nodes {
			doc.Nodes = append(doc.Nodes, ir.Node{ID: "s:local.File:n", Properties: map[string]any{"content": []any{text, 1}}})
		}
		return weightOf(&compiled{compilation: &ir.Compilation{Document: doc}})
	}
	one, two, long := weigh(1, "x"), weigh(2, "x"), weigh(1, strings.Repeat("x", 1001))
	if two-one < 600 || long-one < 990 {
		t.Errorf("one node %d, two %d, a long one %d", one, two, long)
	}
}

// An evaluation that exceeds the initial memory limit is retried with more. A new source starts small
// again.
func TestEvaluatedWithMoreMemory(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	l.sourceMap("large", variantA()+"#"+strings.Repeat("x", 200<<10)+"\n")
	s := l.steady(o, l.create(l.stackOf("s", "", func(s *v1alpha1.Stack) {
		s.Spec.Source = v1alpha1.StackSource{ConfigMapRef: &v1alpha1.ConfigMapSource{Name: "large", Entrypoint: "infra.py"}}
	})))
	large := o.reconciler.memoryPool.estimate(keyOf(s)).memory
	s = l.steady(o, l.edit(s, func(s *v1alpha1.Stack) { s.Spec.Source = l.stackOf("s", variantA()).Spec.Source }))
	if small := o.reconciler.memoryPool.estimate(keyOf(s)).memory; large <= firstMemory || small != firstMemory {
		t.Errorf("the large one took %d bytes, the small one after it %d", large, small)
	}
}
