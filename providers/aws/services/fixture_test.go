package services_test

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
	"github.com/atlantide-org/atlantide-operator/providers/aws/services"
)

// These tests call single operations, with the behaviour of AWS that the emulator lacks scripted
// in the proxy (providers.md 9.1). Whole lifecycles are tested through the engine in package acceptance.
func TestMain(m *testing.M) { awstest.Isolate(); m.Run() }

const region = "eu-north-1"

type values = map[string]any

// cloud is an empty account and a session in it.
type cloud struct {
	*awstest.Proxy
	t        *testing.T
	provider *aws.Provider
	session  *model.Session
	name     string // free in every service

	mu       sync.Mutex
	progress string
}

func newCloud(t *testing.T) *cloud {
	c := &cloud{Proxy: awstest.New(t), t: t, provider: aws.New(services.New(services.Options{Backoff: time.Millisecond, RequestsPerSecond: 10_000}))}
	c.name = "name-" + c.Account
	c.newRun()
	return c
}

func (c *cloud) newRun() {
	var err error
	c.session, err = c.provider.Open(c.t.Context(), aws.Settings{Account: aws.Account{Endpoint: c.URL}}.Values(), model.Credentials{Ambient: true}, model.Owner{})
	c.must(err)
	c.Reset()
}

func (c *cloud) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// script applies an action to the next requests of an operation; 0 times is all.
func (c *cloud) script(operation string, times int, do awstest.Action) {
	c.Add(awstest.Rule{On: operation, Times: times, Do: do})
}

func replacing(old, with string) awstest.Action {
	return awstest.Rewrite(func(r *awstest.Response) { r.Body = strings.ReplaceAll(r.Body, old, with) })
}

// byHand makes a request behind the provider's back.
func (c *cloud) byHand(name, path, body string) string {
	c.t.Helper()
	answer, err := c.Do(c.t.Context(), region, awstest.Call{Name: name, Path: path, Body: body})
	c.must(err)
	return answer
}

// wantSent compares the operations since the last call, and forgets them and the script.
func (c *cloud) wantSent(want string) {
	c.t.Helper()
	var got []string
	for _, r := range c.Requests("*") {
		got = append(got, r.Operation)
	}
	if !slices.Equal(got, strings.Fields(want)) {
		c.t.Errorf("sent %v, want [%s]", got, want)
	}
	c.Reset()
}

func (c *cloud) wantFault(err error, kind model.FaultKind, says string) {
	c.t.Helper()
	if fault := model.FaultOf(err); fault == nil || fault.Kind != kind || !strings.Contains(err.Error(), says) {
		c.t.Fatalf("error %v (%v), want %s with %q", err, fault.Details(), kind, says)
	}
}

func (c *cloud) wantText(text, part string) {
	c.t.Helper()
	if !strings.Contains(text, part) {
		c.t.Errorf("no %q in %q", part, text)
	}
}

// node keeps its Prior as the engine would.
type node struct {
	*model.Request
	c *cloud
}

// node returns a node whose name, or bucket, is c.name, with the defaults of its type.
func (c *cloud) node(class string, given values) node {
	inputs := values{}
	types := c.provider.Schema().Types
	for _, f := range types[slices.IndexFunc(types, func(t *model.ResourceType) bool { return t.Class == class })].Fields {
		if f.PhysicalName || f.Name == "bucket" {
			inputs[f.Name] = c.name
		} else if f.Mutability != model.Computed {
			inputs[f.Name] = f.Default
		}
	}
	maps.Copy(inputs, given)
	return node{c: c, Request: &model.Request{
		Node: model.NodeOf("s:aws." + class + ":n"), Owner: model.Owner{Installation: "i", Namespace: "team", Partition: "p"}, Region: region, Inputs: inputs,
		Progress: func(message string) { c.mu.Lock(); defer c.mu.Unlock(); c.progress += message + "\n" },
	}}
}

func (c *cloud) created(class string, given values) node {
	c.t.Helper()
	n := c.node(class, given)
	c.must(n.create())
	c.Reset()
	return n
}

func (n node) operations() model.Operations { return n.c.session.Types[n.Node.Type] }

func (n node) create() error {
	outputs, err := n.operations().Create(n.c.t.Context(), n.Request)
	n.Prior = &model.Prior{Inputs: maps.Clone(n.Inputs), Outputs: values{}, Unconfirmed: err != nil}
	maps.Copy(n.Prior.Outputs, outputs)
	return err
}

// interrupted gives the node the row that a kill during its create leaves.
func (n node) interrupted() node {
	n.Prior = &model.Prior{Inputs: maps.Clone(n.Inputs), Unconfirmed: true}
	return n
}

func (n node) update(changes values) error {
	maps.Copy(n.Inputs, changes)
	outputs, err := n.operations().Update(n.c.t.Context(), n.Request)
	maps.Copy(n.Prior.Outputs, outputs)
	return err
}

func (n node) delete() error { return n.operations().Delete(n.c.t.Context(), n.Request) }

func (n node) readError() error {
	_, _, err := n.operations().Read(n.c.t.Context(), n.Request)
	return err
}

// wantLive compares some keys of a read; nil wants the object absent.
func (n node) wantLive(want values) model.Observed {
	n.c.t.Helper()
	live, found, err := n.operations().Read(n.c.t.Context(), n.Request)
	if err != nil || found != (want != nil) {
		n.c.t.Fatalf("found: %v, error %v", found, err)
	}
	for key, value := range want {
		if got, reported := live[key]; !reported || !cmp.Equal(got, value) {
			n.c.t.Errorf("%s is %v (reported: %v), want %v", key, got, reported, value)
		}
	}
	return live
}

func allowing(action string) []any {
	return []any{values{"Effect": "Allow", "Action": []any{action}, "Resource": "*"}}
}
