//go:build long

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// The memory limit of the shipped Deployment, and the budget derived from it.
const (
	containerLimit = 1 << 30
	softLimit      = containerLimit / 100 * 85
	totalBudget    = containerLimit / 10 * 7
)

// Configs that a tenant may write.
const (
	maximal = "from atlantide.providers.local import Null\nfor i in range(%d):\n    Null(f'n{i}', triggers={'v': '%s'})\n"
	wide    = "from atlantide.providers.local import Null\nd = {f'key-{i}': f'%[2]s-{i}' for i in range(60)}\nfor i in range(%[1]d):\n    Null(f'n{i}', triggers=d)\n"
	// expanding is 200 resources each of which would read a text of 60 kB 260 times.
	expanding = "from atlantide.core import interpolate\nfrom atlantide.providers.local import Null, SourceFile\nf = SourceFile('f', path='text')\n" +
		"for i in range(200):\n    Null(f'n{i}', triggers={'v': interpolate('{0}' * 260, f.content)})\n"
)

// Under the shipped memory limit the operator survives memory-hungry Stacks as they are created, idle
// after a restart, edited and destroyed.
func TestMemoryOfTheProcess(t *testing.T) {
	for _, c := range []struct {
		reason string
		stacks int
		nodes  int
		config string
	}{
		{"as many resources as a Stack may have, four times", 4, 25_000, maximal},
		{"nearly as many with sixty keys each, six times", 6, 24_900, wide},
	} {
		t.Run(c.reason, func(t *testing.T) {
			m := newMachine(t)
			m.start()
			for i := range c.stacks {
				m.create(i, fmt.Sprintf(c.config, c.nodes, "a"))
			}
			m.settled(c.stacks, "applied")
			m.stop()
			m.request(c.stacks, "steady")
			m.start()
			m.settled(c.stacks, "steady")
			m.restart()
			for i := range c.stacks {
				m.edit(i, fmt.Sprintf(c.config, c.nodes, "b"))
			}
			m.settled(c.stacks, "edited")
			m.destroy(c.stacks)
			m.stop()
		})
	}
}

// It also survives values that expand far beyond the size of their source.
func TestMemoryOfValues(t *testing.T) {
	m := newMachine(t)
	m.start()
	m.create(0, expanding)
	s := &v1alpha1.Stack{}
	m.Eventually(func() string {
		m.alive()
		m.Expect(m.client.Get(m.Context(), m.key(0), s)).To(gomega.Succeed())
		if ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady); ready != nil && s.Status.Lock == nil {
			return ready.Message
		}
		return ""
	}, 2*time.Minute, 100*time.Millisecond).Should(gomega.ContainSubstring("field 'triggers': it is larger than the 1048576 bytes"))
	m.within("refused")
	m.destroy(1)
	m.stop()
}

// machine is a cluster, a database and an operator's process.
type machine struct {
	*testing.T
	gomega.Gomega
	client    client.Client
	namespace string
	binary    string
	args      []string
	environ   []string
	process   *exec.Cmd
	ended     chan error
	log       string
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	m := &machine{T: t, Gomega: gomega.NewWithT(t), binary: os.Getenv("ATLANTIDE_MANAGER")}
	if m.binary == "" {
		m.binary = filepath.Join(t.TempDir(), "manager")
		out, err := exec.Command("go", "build", "-o", m.binary, ".").CombinedOutput()
		m.Expect(err).NotTo(gomega.HaveOccurred(), string(out))
	}
	postgres, err := devenv.StartPostgres(t.Context(), devenv.PostgresOptions{Private: true})
	m.Expect(err).NotTo(gomega.HaveOccurred())
	t.Cleanup(func() { _ = postgres.Stop() })
	dsn, err := postgres.NewDatabase(t.Context())
	m.Expect(err).NotTo(gomega.HaveOccurred())
	scheme := runtime.NewScheme()
	m.Expect(clientgoscheme.AddToScheme(scheme)).To(gomega.Succeed())
	m.Expect(v1alpha1.AddToScheme(scheme)).To(gomega.Succeed())
	m.client, err = client.New(devenv.Cluster(t).RESTConfig, client.Options{Scheme: scheme})
	m.Expect(err).NotTo(gomega.HaveOccurred())
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "team-"}}
	m.Expect(m.client.Create(t.Context(), ns)).To(gomega.Succeed())
	m.namespace = ns.Name
	m.log = filepath.Join(t.TempDir(), "log")
	m.args = []string{
		"--kubeconfig=" + devenv.Cluster(t).KubeconfigFile, "--metrics-bind-address=0", "--health-probe-bind-address=0",
		"--lease-namespace=" + m.namespace, "--local-data-root=" + t.TempDir(),
	}
	if os.Getenv("ATLANTIDE_MANAGER") == "" {
		m.args = append(m.args, fmt.Sprintf("--memory-total=%d", totalBudget))
	}
	m.environ = append(os.Environ(), envDSN+"="+dsn, fmt.Sprintf("GOMEMLIMIT=%d", softLimit))
	return m
}

func (m *machine) start() {
	m.Helper()
	log, err := os.OpenFile(m.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	m.Expect(err).NotTo(gomega.HaveOccurred())
	defer log.Close()
	m.process = exec.Command(m.binary, m.args...)
	m.process.Env, m.process.Stdout, m.process.Stderr = m.environ, log, log
	m.process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	m.Expect(m.process.Start()).To(gomega.Succeed())
	m.ended = make(chan error, 1)
	ended := m.ended
	process := m.process
	go func() { ended <- process.Wait() }()
	m.Cleanup(func() {
		if text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.Process.Pid)); err == nil && m.Failed() {
			_, rest, _ := strings.Cut(string(text), "VmHWM:")
			m.Logf("at the peak when the test failed: %s KiB", strings.Fields(rest)[0])
		}
		_ = process.Process.Kill()
	})
}

func (m *machine) stop() {
	m.Helper()
	m.Expect(m.process.Process.Signal(syscall.SIGTERM)).To(gomega.Succeed())
	select {
	case err := <-m.ended:
		m.Expect(err).NotTo(gomega.HaveOccurred())
	case <-time.After(2 * time.Minute):
		m.Fatal("the operator does not end")
	}
}

func (m *machine) restart() {
	m.Helper()
	m.stop()
	m.start()
}

// peak is the most memory that the process had so far.
func (m *machine) peak() int64 {
	m.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.process.Process.Pid))
	m.Expect(err).NotTo(gomega.HaveOccurred())
	_, rest, _ := strings.Cut(string(text), "VmHWM:")
	kilobytes, err := strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
	m.Expect(err).NotTo(gomega.HaveOccurred())
	return kilobytes << 10
}

func (m *machine) within(what string) {
	m.Helper()
	peak := m.peak()
	m.Logf("%s: %d MiB at the peak", what, peak>>20)
	if peak > containerLimit {
		m.Errorf("%s: the operator took %d MiB, more than its limit", what, peak>>20)
	}
}

// key is the Stack of a tenant; each has a namespace of its own.
func (m *machine) key(i int) client.ObjectKey {
	return client.ObjectKey{Namespace: m.namespace + "-" + strconv.Itoa(i), Name: "s"}
}

func inline(text string) v1alpha1.StackSource {
	files := map[string]v1alpha1.FileText{"a": v1alpha1.FileText(text), "text": v1alpha1.FileText(strings.Repeat("x", 60_000))}
	return v1alpha1.StackSource{Inline: &v1alpha1.InlineSource{Files: files, Entrypoint: "a"}}
}

func (m *machine) create(i int, text string) {
	m.Helper()
	m.Expect(m.client.Create(m.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: m.key(i).Namespace}})).To(gomega.Succeed())
	s := &v1alpha1.Stack{
		ObjectMeta: metav1.ObjectMeta{Namespace: m.key(i).Namespace, Name: m.key(i).Name},
		Spec: v1alpha1.StackSpec{
			Source: inline(text), Deletion: &v1alpha1.StackDeletion{Policy: v1alpha1.DeletionDestroy}, Parallelism: new(int32(64)),
		},
	}
	m.Expect(m.client.Create(m.Context(), s)).To(gomega.Succeed())
}

func (m *machine) edit(i int, text string) {
	m.Helper()
	s := &v1alpha1.Stack{}
	m.Expect(m.client.Get(m.Context(), m.key(i), s)).To(gomega.Succeed())
	before := s.DeepCopy()
	s.Spec.Source = inline(text)
	m.Expect(m.client.Patch(m.Context(), s, client.MergeFrom(before))).To(gomega.Succeed())
}

// request asks for a reconcile of every Stack.
func (m *machine) request(stacks int, token string) {
	m.Helper()
	for i := range stacks {
		s := &v1alpha1.Stack{}
		m.Expect(m.client.Get(m.Context(), m.key(i), s)).To(gomega.Succeed())
		before := s.DeepCopy()
		metav1.SetMetaDataAnnotation(&s.ObjectMeta, v1alpha1.AnnotationReconcileRequestedAt, token)
		m.Expect(m.client.Patch(m.Context(), s, client.MergeFrom(before))).To(gomega.Succeed())
	}
}

// alive fails the test when the operator ended.
func (m *machine) alive() {
	m.Helper()
	select {
	case err := <-m.ended:
		text, _ := os.ReadFile(m.log)
		m.Fatalf("the operator ended: %v\n%s", err, text[max(0, len(text)-2000):])
	default:
	}
}

// settled waits until every Stack is ready as its spec says, or is refused.
func (m *machine) settled(stacks int, what string) {
	m.Helper()
	begin := time.Now()
	for i := range stacks {
		m.Eventually(func() string {
			m.alive()
			s := &v1alpha1.Stack{}
			if err := m.client.Get(m.Context(), m.key(i), s); err != nil {
				return err.Error()
			}
			ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady)
			switch {
			case ready == nil, s.Status.ObservedGeneration != s.Generation, s.Status.Lock != nil,
				s.Status.LastHandledReconcileAt != s.Annotations[v1alpha1.AnnotationReconcileRequestedAt]:
				return "not looked at"
			case ready.Status == metav1.ConditionTrue:
				return "settled"
			case meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionStalled):
				m.Fatalf("%s: Stack %d: %s", what, i, ready.Message)
			}
			return ready.Message
		}, 9*time.Minute, 200*time.Millisecond).Should(gomega.Equal("settled"), what)
	}
	m.within(what)
	m.Logf("%s after %s", what, time.Since(begin).Round(time.Second))
}

func (m *machine) destroy(stacks int) {
	m.Helper()
	begin := time.Now()
	for i := range stacks {
		m.Expect(m.client.Delete(m.Context(), &v1alpha1.Stack{ObjectMeta: metav1.ObjectMeta{Namespace: m.key(i).Namespace, Name: m.key(i).Name}})).To(gomega.Succeed())
	}
	for i := range stacks {
		m.Eventually(func() bool {
			m.alive()
			return apierrors.IsNotFound(m.client.Get(m.Context(), m.key(i), &v1alpha1.Stack{}))
		}, 9*time.Minute, 200*time.Millisecond).Should(gomega.BeTrue())
	}
	m.within("destroyed")
	m.Logf("destroyed after %s", time.Since(begin).Round(time.Second))
}
