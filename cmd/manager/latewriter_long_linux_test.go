//go:build long

package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

const (
	fleetSize = 100 // files of the Stack
	stopAfter = 20  // of them are written when the operator is stopped
)

// An operator is paused during a run until its lock expires, and resumed after another one has applied
// the next edit. It must not overwrite those files. If it was paused between the guard and the system
// call, an Event must name the late write. Twenty rounds at each parallelism, from 1 to the maximum.
func TestResumedOperatorWritesNothing(t *testing.T) {
	for _, parallelism := range []int32{1, 10, 64} {
		for round := range 20 {
			t.Run(fmt.Sprintf("%d at once, round %d", parallelism, round+1), func(t *testing.T) { newRivals(t).round(parallelism) })
		}
	}
}

// The same with leader election: the resumed operator finds that it is no longer the leader, and still
// reports its run.
func TestResumedLeaderWritesNothing(t *testing.T) {
	newRivals(t, "--leader-elect").round(64)
}

// rivals are operators that work on the same Stacks.
type rivals struct {
	*testing.T
	client    client.Client
	namespace string
	dsn, root string
	more      []string // flags
}

func newRivals(t *testing.T, more ...string) *rivals {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	c, err := client.New(devenv.Cluster(t).RESTConfig, client.Options{Scheme: scheme})
	if err != nil {
		t.Fatal(err)
	}
	// The namespace also holds the Leases, to keep other tests' operators away.
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "team-"}}
	if err := c.Create(t.Context(), ns); err != nil {
		t.Fatal(err)
	}
	return &rivals{T: t, client: c, namespace: ns.Name, dsn: devenv.Database(t), root: t.TempDir(), more: more}
}

// round has one operator stopped and another one finish.
func (v *rivals) round(parallelism int32) {
	v.Helper()
	loser := v.start()
	s := &v1alpha1.Stack{
		ObjectMeta: metav1.ObjectMeta{Namespace: v.namespace, GenerateName: "fleet-"},
		Spec: v1alpha1.StackSpec{Parallelism: &parallelism, Source: v1alpha1.StackSource{
			Inline: &v1alpha1.InlineSource{Files: map[string]v1alpha1.FileText{"infra.py": fleetOf("first")}, Entrypoint: "infra.py"},
		}},
	}
	if err := v.client.Create(v.Context(), s); err != nil {
		v.Fatal(err)
	}
	v.applied(s)
	var winner *operator
	if slices.Contains(v.more, "--leader-elect") {
		winner = v.start() // it stands by
	}
	v.edit(s, "loser")
	v.eventually("the run begins", func() bool { return len(v.holding(s, "loser")) >= stopAfter })
	loser.signal(syscall.SIGSTOP)
	v.edit(s, "winner")
	if winner == nil {
		winner = v.start()
	}
	v.applied(s)
	if n := len(v.holding(s, "winner")); n != fleetSize {
		v.Fatalf("the winner wrote %d files", n)
	}

	loser.signal(syscall.SIGCONT)
	loser.lost()
	late := v.holding(s, "loser")
	named := v.named(s)
	unnamed := slices.DeleteFunc(slices.Clone(late), func(name string) bool { return strings.Contains(named, name+",") })
	if len(unnamed) > 0 {
		v.Errorf("%d at once: %d files have the old content, and no Event names %d of them: %q", parallelism, len(late), len(unnamed), named)
	}
	if named != "" {
		v.Logf("%d at once: %s; are: %q", parallelism, named, late)
	}
	v.applied(s)
	winner.end()
}

func fleetOf(text string) v1alpha1.FileText {
	return v1alpha1.FileText(fmt.Sprintf(`from atlantide.core import Stack
from atlantide.providers.local import File

with Stack("fleet", region="r"):
    for i in range(%d):
        File("f%%d" %% i, path="f%%d.txt" %% i, content=%q)
`, fleetSize, text))
}

// edit gives every file of a Stack another content.
func (v *rivals) edit(s *v1alpha1.Stack, text string) {
	v.Helper()
	before := s.DeepCopy()
	s.Spec.Source.Inline.Files["infra.py"] = fleetOf(text)
	if err := v.client.Patch(v.Context(), s, client.MergeFrom(before)); err != nil {
		v.Fatal(err)
	}
}

// applied waits until what a Stack says now is applied.
func (v *rivals) applied(s *v1alpha1.Stack) {
	v.Helper()
	generation := s.Generation
	v.eventually("the Stack is applied", func() bool {
		if err := v.client.Get(v.Context(), client.ObjectKeyFromObject(s), s); err != nil {
			v.Fatal(err)
		}
		return s.Status.ObservedGeneration >= generation && meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionReady)
	})
}

// holding lists the nodes whose files have the given content.
func (v *rivals) holding(s *v1alpha1.Stack, content string) (names []string) {
	v.Helper()
	for i := range fleetSize {
		got, err := os.ReadFile(filepath.Join(v.root, s.Namespace, s.Status.State.Key, fmt.Sprintf("f%d.txt", i)))
		if err != nil {
			v.Fatal(err)
		}
		if string(got) == content {
			names = append(names, fmt.Sprintf("local.File:f%d", i))
		}
	}
	return names
}

// named returns the late writes that a Stack's Events name, each followed by a comma.
func (v *rivals) named(s *v1alpha1.Stack) (notes string) {
	v.Helper()
	var events eventsv1.EventList
	if err := v.client.List(v.Context(), &events, client.InNamespace(s.Namespace)); err != nil {
		v.Fatal(err)
	}
	for _, e := range events.Items {
		if e.Reason == v1alpha1.EventLateWrite && e.Regarding.UID == s.UID {
			notes += strings.ReplaceAll(e.Note, ";", ",") + "\n"
		}
	}
	return notes
}

func (v *rivals) eventually(what string, met func() bool) {
	v.Helper()
	deadline := time.After(2 * time.Minute)
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for !met() {
		select {
		case <-deadline:
			v.Fatalf("not in time: %s", what)
		case <-tick.C:
		}
	}
}

// operator is the manager in a process of its own.
type operator struct {
	*rivals
	cmd   *exec.Cmd
	log   lines
	ended chan struct{}
}

func (v *rivals) start() *operator {
	v.Helper()
	args := append([]string{
		"--kubeconfig=" + devenv.Cluster(v.T).KubeconfigFile, "--metrics-bind-address=0", "--health-probe-bind-address=0",
		"--lease-namespace=" + v.namespace, "--local-data-root=" + v.root, "--installation=" + v.namespace,
		"--lease-ttl=3s", "--lease-renew=700ms", "--lease-grace=1s",
	}, v.more...)
	o := &operator{rivals: v, cmd: exec.CommandContext(v.Context(), os.Args[0], args...), ended: make(chan struct{})}
	o.cmd.Env = append(os.Environ(), asManager+"=1", envDSN+"="+v.dsn)
	o.cmd.Stdout, o.cmd.Stderr = &o.log, &o.log
	if err := o.cmd.Start(); err != nil {
		v.Fatal(err)
	}
	go func() {
		defer close(o.ended)
		_ = o.cmd.Wait() // one that loses its leadership ends with an error
	}()
	return o
}

func (o *operator) signal(s syscall.Signal) {
	o.Helper()
	if err := o.cmd.Process.Signal(s); err != nil {
		o.Fatal(err)
	}
}

// lost waits for a run to report its lost lock, and then for the process to exit.
func (o *operator) lost() {
	o.Helper()
	gone := false
	o.eventually("the run that lost its lock ends", func() bool {
		select {
		case <-o.ended:
			gone = true
		default:
		}
		return gone || o.log.hold("a run lost its lock")
	})
	if !gone {
		o.end()
	}
}

// end asks the process to end, which waits for what is in flight.
func (o *operator) end() {
	o.Helper()
	o.signal(syscall.SIGTERM)
	select {
	case <-o.ended:
	case <-time.After(time.Minute):
		o.Fatal("the operator does not end")
	}
}

// lines is what a process writes.
type lines struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *lines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lines) hold(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return bytes.Contains(l.text.Bytes(), []byte(text))
}
