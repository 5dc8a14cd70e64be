//go:build long

package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// The storm: so many Stacks of one namespace, each of which takes some 0.6 s to evaluate
// and reads a Secret that is not there.
const (
	stormStacks   = 300
	stormRequests = 200 // of them are asked to reconcile over and over
	stormConfig   = `from atlantide.core import Stack, SecretRef
from atlantide.providers.local import File

total = 0
for i in range(400000):
    total = total + i %% 7

with Stack("storm-%d", region="eu-north-1"):
    File("key", path="key.txt", content=SecretRef("absent/key"))
`
)

// The number of edits by the other tenant, and the time limit for each.
const (
	edits = 20
	worst = 3 * time.Second
)

// One tenant's edit never waits behind another tenant's load. The requirement is a latency, so this
// test asserts on time.
func TestEditBesideStorm(t *testing.T) {
	tenantCluster := newTown(t)
	address := tenantCluster.operate()
	storm, quiet := tenantCluster.namespace("storm-"), tenantCluster.namespace("quiet-")
	s := tenantCluster.create(quiet, "edited", editedConfig(0), nil)
	tenantCluster.ready(s, 60*time.Second)
	tenantCluster.measure(s, "alone", 0)
	for i := range stormStacks {
		tenantCluster.create(storm, fmt.Sprintf("storm-%d", i), fmt.Sprintf(stormConfig, i), &metav1.Duration{Duration: 5 * time.Second})
	}
	tenantCluster.measure(s, "while 300 Stacks are seen for the first time", 1)
	tenantCluster.await("every Stack of the storm was looked at", 15*time.Minute, func() bool { return tenantCluster.waiting(storm) == stormStacks })
	before := metric(address, "atlantide_compile_total")
	tenantCluster.measure(s, "beside 300 Stacks that retry", 2)
	stop := tenantCluster.request(storm)
	tenantCluster.measure(s, "beside requests for 200 Stacks", 3)
	t.Logf("requests made: %d", stop())
	if storming := metric(address, "atlantide_compile_total") - before - 2*edits; storming != 0 {
		t.Errorf("%v evaluations beside those of the edits; nothing else changed", storming)
	}
}

func editedConfig(n int) string {
	return fmt.Sprintf("from atlantide.core import Stack\nfrom atlantide.providers.local import File\n\n"+
		"with Stack('edited', region='eu-north-1'):\n    File('note', path='note.txt', content='edit %d')\n", n)
}

// tenantCluster is a cluster with several tenants and the real operator.
type tenantCluster struct {
	*testing.T
	gomega.Gomega
	client client.Client
}

func newTown(t *testing.T) *tenantCluster {
	t.Helper()
	g := gomega.NewWithT(t)
	scheme := runtime.NewScheme()
	g.Expect(clientgoscheme.AddToScheme(scheme)).To(gomega.Succeed())
	g.Expect(v1alpha1.AddToScheme(scheme)).To(gomega.Succeed())
	config := *devenv.Cluster(t).RESTConfig
	config.QPS, config.Burst = 1000, 1000
	c, err := client.New(&config, client.Options{Scheme: scheme})
	g.Expect(err).NotTo(gomega.HaveOccurred())
	return &tenantCluster{t, g, c}
}

// operate starts the operator with its defaults and returns where its metrics are.
func (w *tenantCluster) operate() (metrics string) {
	w.Helper()
	w.Setenv(envDSN, devenv.Database(w.T))
	o, err := parse([]string{
		"--kubeconfig=" + devenv.Cluster(w.T).KubeconfigFile, "--metrics-bind-address=127.0.0.1:0", "--health-probe-bind-address=0",
		"--lease-namespace=" + w.namespace("leases-"), "--local-data-root=" + w.TempDir(),
	}, io.Discard)
	w.Expect(err).NotTo(gomega.HaveOccurred())
	log := &journal{}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx, log.logger(), o) }()
	w.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			w.Errorf("it ends with %v", err)
		}
	})
	w.await("the metrics are served", time.Minute, func() bool {
		after, ok := log.find(`"serving metrics" "address"="`)
		metrics, _, _ = strings.Cut(after, `"`)
		return ok
	})
	return "http://" + metrics
}

func (w *tenantCluster) namespace(prefix string) string {
	w.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: prefix}}
	w.Expect(w.client.Create(w.Context(), ns)).To(gomega.Succeed())
	return ns.Name
}

func (w *tenantCluster) create(namespace, name, config string, retry *metav1.Duration) *v1alpha1.Stack {
	w.Helper()
	s := &v1alpha1.Stack{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: v1alpha1.StackSpec{
		Source: v1alpha1.StackSource{Inline: &v1alpha1.InlineSource{
			Files: map[string]v1alpha1.FileText{"infra.py": v1alpha1.FileText(config)}, Entrypoint: "infra.py",
		}},
		RetryInterval: retry,
	}}
	w.Expect(w.client.Create(w.Context(), s)).To(gomega.Succeed())
	return s
}

func (w *tenantCluster) await(what string, patience time.Duration, met func() bool) {
	w.Helper()
	w.Eventually(met, patience, 10*time.Millisecond).Should(gomega.BeTrue(), what)
}

// ready waits until the Stack is applied as it now is.
func (w *tenantCluster) ready(s *v1alpha1.Stack, patience time.Duration) {
	w.Helper()
	w.await("the edit is applied", patience, func() bool {
		now := &v1alpha1.Stack{}
		w.Expect(w.client.Get(w.Context(), client.ObjectKeyFromObject(s), now)).To(gomega.Succeed())
		ready := meta.FindStatusCondition(now.Status.Conditions, v1alpha1.ConditionReady)
		return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == s.Generation
	})
}

// measure edits a Stack several times in a row and checks each edit against the time limit.
func (w *tenantCluster) measure(s *v1alpha1.Stack, when string, round int) {
	w.Helper()
	took := make([]time.Duration, edits)
	for i := range took {
		w.Eventually(func() error {
			if err := w.client.Get(w.Context(), client.ObjectKeyFromObject(s), s); err != nil {
				return err
			}
			s.Spec.Source.Inline.Files["infra.py"] = v1alpha1.FileText(editedConfig(1 + round*edits + i))
			return w.client.Update(w.Context(), s)
		}, 10*time.Second, 10*time.Millisecond).Should(gomega.Succeed())
		began := time.Now()
		w.ready(s, 5*time.Minute)
		took[i] = time.Since(began).Round(time.Millisecond)
		if took[i] > worst {
			w.Errorf("%s, edit %d took %s; at most %s is allowed", when, i, took[i], worst)
		}
	}
	sorted := slices.Sorted(slices.Values(took))
	w.Logf("%s: median %s, worst %s; %v", when, sorted[edits/2], sorted[edits-1], took)
}

// waiting counts the Stacks of a namespace that were looked at and have no Secret.
func (w *tenantCluster) waiting(namespace string) (n int) {
	w.Helper()
	var list v1alpha1.StackList
	w.Expect(w.client.List(w.Context(), &list, client.InNamespace(namespace))).To(gomega.Succeed())
	for i := range list.Items {
		if ready := meta.FindStatusCondition(list.Items[i].Status.Conditions, v1alpha1.ConditionReady); ready != nil && ready.Reason == v1alpha1.ReasonSecretsUnavailable {
			n++
		}
	}
	return n
}

// request asks Stacks of a namespace to reconcile, over and over, until it is stopped.
func (w *tenantCluster) request(namespace string) (stop func() (made int)) {
	ctx, cancel := context.WithCancel(w.Context())
	made := 0
	var working sync.WaitGroup
	working.Go(func() {
		for ctx.Err() == nil {
			s := &v1alpha1.Stack{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprintf("storm-%d", made%stormRequests)}}
			patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:"%d"}}}`, v1alpha1.AnnotationReconcileRequestedAt, made)
			if err := w.client.Patch(ctx, s, client.RawPatch("application/merge-patch+json", []byte(patch))); err == nil {
				made++
			}
		}
	})
	return func() int {
		cancel()
		working.Wait()
		return made
	}
}

// metric is the value of a metric without labels.
func metric(address, name string) float64 {
	_, text := get(address + "/metrics")
	for line := range strings.Lines(text) {
		if rest, ok := strings.CutPrefix(line, name+" "); ok {
			value, err := strconv.ParseFloat(strings.TrimSpace(rest), 64)
			if err != nil {
				return -1
			}
			return value
		}
	}
	return -1
}
