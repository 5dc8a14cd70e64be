//go:build long

package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

const (
	// envFleet sets the number of Stacks in TestFleet.
	envFleet        = "ATLANTIDE_FLEET_STACKS"
	fleetNamespaces = 10
	fleetConfig     = `from atlantide.core import Stack
from atlantide.providers.local import File

with Stack("fleet-%d", region="eu-north-1"):
    for i in range(5):
        File(f"f{i}", path=f"f{i}.txt", content="text")
`
)

// TestFleet measures an operator with its defaults: 1,000 Stacks of five files from the
// first create until all are Ready, then a minute of idling. It logs figures and asserts none.
func TestFleet(t *testing.T) {
	m := newMachine(t)
	stacks, err := strconv.Atoi(cmp.Or(os.Getenv(envFleet), "1000"))
	m.Expect(err).NotTo(gomega.HaveOccurred(), envFleet)
	address := vacant(t)
	m.args = append(m.args, "--metrics-bind-address="+address)
	m.removeStacks() // those of earlier tests would be measured too
	defer m.removeStacks()
	m.start()
	defer m.stop()
	for i := range fleetNamespaces {
		m.Expect(m.client.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: m.key(i).Namespace}})).To(gomega.Succeed())
	}
	m.Eventually(func() float64 { return scrapeOf(address).sum("atlantide_state_queries_total") }, time.Minute, time.Second).ShouldNot(gomega.BeZero())
	before := scrapeOf(address)
	// The rate of a usual Prometheus: a scrape of 5,000 series is a noticeable part of what is measured.
	scraping, stopScraping := context.WithCancel(t.Context())
	defer stopScraping()
	go wait.Until(func() { scrapeOf(address) }, 15*time.Second, scraping.Done())

	began, cpu := time.Now(), m.cpu()
	for i := range stacks {
		files := map[string]v1alpha1.FileText{"infra.py": v1alpha1.FileText(fmt.Sprintf(fleetConfig, i))}
		m.Expect(m.client.Create(t.Context(), &v1alpha1.Stack{
			ObjectMeta: metav1.ObjectMeta{Namespace: m.key(i % fleetNamespaces).Namespace, Name: fmt.Sprint("fleet-", i)},
			Spec:       v1alpha1.StackSpec{Source: v1alpha1.StackSource{Inline: &v1alpha1.InlineSource{Files: files, Entrypoint: "infra.py"}}},
		})).To(gomega.Succeed())
	}
	m.awaitReady(stacks)
	stopScraping()
	ready := scrapeOf(address)
	t.Logf("%d Stacks Ready after %s; the manager: %s of CPU, %d MiB at the peak", stacks, time.Since(began).Round(time.Second), m.cpu()-cpu, m.peak()>>20)
	t.Logf("per Stack: %s", ready.since(before, stacks))

	cpu = m.cpu()
	<-time.After(time.Minute)
	t.Logf("idle for a minute: %s of CPU; %s", m.cpu()-cpu, scrapeOf(address).since(ready, 1))
}

// awaitReady watches until so many Stacks have become Ready.
func (m *machine) awaitReady(stacks int) {
	m.Helper()
	ctx, cancel := context.WithTimeout(m.Context(), 9*time.Minute)
	defer cancel()
	c, err := client.NewWithWatch(devenv.Cluster(m.T).RESTConfig, client.Options{Scheme: m.client.Scheme()})
	m.Expect(err).NotTo(gomega.HaveOccurred())
	for ready := map[types.UID]bool{}; len(ready) < stacks; { // the API server may end a watch
		m.alive()
		events, err := c.Watch(ctx, &v1alpha1.StackList{})
		m.Expect(err).NotTo(gomega.HaveOccurred(), "%d Stacks are Ready", len(ready))
		for event := range events.ResultChan() {
			if s, ok := event.Object.(*v1alpha1.Stack); ok && meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionReady) {
				ready[s.UID] = true
			}
			if len(ready) == stacks {
				break
			}
		}
		events.Stop()
	}
}

// removeStacks empties the test cluster, which all tests of the package share. No operator may be running.
func (m *machine) removeStacks() {
	m.Helper()
	var stacks v1alpha1.StackList
	m.Expect(m.client.List(m.Context(), &stacks)).To(gomega.Succeed())
	release := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	for i := range stacks.Items {
		m.Expect(m.client.Patch(m.Context(), &stacks.Items[i], release)).To(gomega.Succeed())
		m.Expect(client.IgnoreNotFound(m.client.Delete(m.Context(), &stacks.Items[i]))).To(gomega.Succeed())
	}
}

// cpu is the user and system time that the process has used.
func (m *machine) cpu() time.Duration {
	m.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", m.process.Process.Pid))
	m.Expect(err).NotTo(gomega.HaveOccurred())
	var used time.Duration
	for _, field := range strings.Fields(string(text))[13:15] { // utime and stime, in ticks of 10 ms
		ticks, err := strconv.Atoi(field)
		m.Expect(err).NotTo(gomega.HaveOccurred())
		used += time.Duration(ticks) * 10 * time.Millisecond
	}
	return used
}

// scrape is the text of /metrics.
type scrape string

func scrapeOf(address string) scrape {
	_, text := get("http://" + address + "/metrics")
	return scrape(text)
}

// sum adds up the series of a metric.
func (s scrape) sum(name string) (total float64) {
	for line := range strings.Lines(string(s)) {
		if strings.HasPrefix(line, name+" ") || strings.HasPrefix(line, name+"{") {
			fields := strings.Fields(line)
			value, _ := strconv.ParseFloat(fields[len(fields)-1], 64)
			total += value
		}
	}
	return total
}

// since describes the work between two scrapes, divided by n.
func (s scrape) since(before scrape, n int) string {
	each := func(name string) float64 { return (s.sum(name) - before.sum(name)) / float64(n) }
	return fmt.Sprintf("%.1f reconciles, %.1f API requests, %.1f queries and %.1f writes in Postgres", each("atlantide_reconcile_total"),
		each("rest_client_requests_total"), each("atlantide_state_queries_total"), each("atlantide_state_writes_total"))
}
