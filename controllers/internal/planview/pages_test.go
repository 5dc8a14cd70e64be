package planview

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// endingInDeletes is a plan of creates, followed in the order of ids by deletes.
func endingInDeletes(created, deleted int) *plan.Plan {
	p := creates(created + deleted)
	for i := created; i < len(p.Changes); i++ {
		p.Changes[i].Action, p.Changes[i].Desired = plan.Delete, nil
	}
	return p
}

func TestEveryDeleteIsNamed(t *testing.T) {
	for _, c := range []struct {
		why                     string
		created, deleted, pages int
	}{
		{"one delete behind many other changes", 10_000, 1, 1},
		{"more deletes than a page holds", 10, 10_000, 4},
	} {
		pages, err := contents("s", View{Digest: "sha256:d", Plan: endingInDeletes(c.created, c.deleted)}, plan.DisclosePrintable)
		if err != nil || len(pages) != c.pages {
			t.Fatalf("%s: %d pages (%v)", c.why, len(pages), err)
		}
		for key, pattern := range map[string]string{KeyText: `- delete .*`, KeyPayload: `"action":"delete".*?"node_id":".*?"`} {
			var rows []string
			for i, page := range pages {
				text, goesOn := page[key], i+1 < len(pages) && pages[i+1][key] != ""
				if len(text) > maxText || text != "" && !strings.Contains(text, "sha256:d") || strings.Contains(text, pageName("s", i+1)) != goesOn {
					t.Errorf("%s: %s of page %d has %d bytes and ends in %s", c.why, key, i+1, len(text), text[max(0, len(text)-400):])
				}
				rows = append(rows, regexp.MustCompile(pattern).FindAllString(text, -1)...)
			}
			if n := len(slices.Compact(rows)); n != c.deleted {
				t.Errorf("%s: %s names %d of %d", c.why, key, n, c.deleted)
			}
		}
	}
}

func TestPagesComeAndGo(t *testing.T) {
	stack := stackNamed("s")
	foreign := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "s-plan-4", Labels: map[string]string{v1alpha1.LabelStack: "s"}}}
	copied := page{stack: stack, name: "saved"}.over(&corev1.ConfigMap{})
	c := newClient(t, foreign, copied)
	publisher := &Publisher{Client: c, Live: c}
	for _, step := range []struct {
		why     string
		plan    *plan.Plan
		publish v1alpha1.PlanViewTarget
		err     error
		want    []string
	}{
		{"no view is made to say that there is no plan", nil, "", nil, nil},
		{"deletes overflow", endingInDeletes(0, 2000), "", nil, []string{"s-plan", "s-plan-2"}},
		{"a page's name is taken", endingInDeletes(0, 10_000), "", ErrForeign, []string{"s-plan", "s-plan-2", "s-plan-3"}},
		{"a small plan needs one page", creates(1), "", nil, []string{"s-plan"}},
		{"the view is switched off", creates(1), v1alpha1.PublishNone, nil, nil},
	} {
		stack.Spec.PlanView = &v1alpha1.StackPlanView{Publish: step.publish}
		if err := publisher.Publish(t.Context(), stack, View{Plan: step.plan}); !errors.Is(err, step.err) {
			t.Fatalf("%s: %v", step.why, err)
		}
		var list corev1.ConfigMapList
		if err := c.List(t.Context(), &list, client.InNamespace("team")); err != nil {
			t.Fatal(err)
		}
		var written []string
		for _, cm := range list.Items {
			if len(cm.Data) > 0 {
				written = append(written, cm.Name)
			}
		}
		if diff := cmp.Diff(step.want, written); diff != "" || len(list.Items) != len(written)+2 {
			t.Errorf("%s: %d ConfigMaps, two of which should be the user's (-want +got):\n%s", step.why, len(list.Items), diff)
		}
	}
}

func TestViewStaysWatchedBesideAStackOfItsShortenedName(t *testing.T) {
	long := stackNamed(strings.Repeat("v", 70))
	short := stackNamed(strings.TrimSuffix(Name(long.Name), "-plan"))
	short.UID = "u2"
	c, key := newClient(t), client.ObjectKeyFromObject(long)
	publisher, view := &Publisher{Client: c, Live: c}, View{Plan: creates(1), Waiting: true}
	if err := publisher.Publish(t.Context(), long, view); err != nil {
		t.Fatal(err)
	}
	if err := publisher.Publish(t.Context(), short, view); !errors.Is(err, ErrForeign) {
		t.Fatalf("got %v, want ErrForeign", err)
	}
	publisher.Forget(client.ObjectKeyFromObject(short))
	cm := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: Name(long.Name)}}
	if err := c.Delete(t.Context(), cm); err != nil {
		t.Fatal(err)
	}
	woken, changed := publisher.WaitingOn(t.Context(), cm), publisher.Changed(t.Context(), key)
	if len(woken) != 1 || woken[0].NamespacedName != key || !changed {
		t.Errorf("woken %v, changed %t", woken, changed)
	}
}

// FuzzPageNames holds that every page leads back to its view, whatever the Stack is called.
func FuzzPageNames(f *testing.F) {
	f.Add("a-plan-2", uint8(1))
	f.Add(strings.Repeat("long.", 40), uint8(0))
	f.Fuzz(func(t *testing.T, stack string, index uint8) {
		stack = "s" + strings.ReplaceAll(stack, "\n", "")
		if got := firstPage(pageName(stack, int(index))); got != Name(stack) {
			t.Errorf("got %q, want %q", got, Name(stack))
		}
	})
}
