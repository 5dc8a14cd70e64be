package awstest

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

const region = "us-east-1"

var (
	createQueue = Call{Name: "sqs.CreateQueue", Body: `{"QueueName": "jobs"}`}
	listQueues  = Call{Name: "sqs.ListQueues", Body: "{}"}
)

func hasQueue(t *testing.T, p *Proxy) bool {
	t.Helper()
	body, err := p.Do(t.Context(), region, listQueues)
	if err != nil {
		t.Error(err)
	}
	return strings.Contains(body, p.Account+"/jobs")
}

func TestEveryServiceAnswersAndIsRecorded(t *testing.T) {
	p := New(t)
	bucket := "b" + p.Account
	for _, call := range []Call{
		createQueue,
		{Name: "s3.CreateBucket", Path: bucket},
		{Name: "s3.GetBucketVersioning", Path: bucket},
		{Name: "s3.PutObject", Path: bucket + "/a/b", Body: "text"},
		{Name: "s3.HeadObject", Path: bucket + "/a/b"},
		{Name: "sns.CreateTopic", Body: "Name=news"},
		{Name: "iam.ListRoles"},
		{Name: "sts.GetCallerIdentity"},
		{Name: "dynamodb.ListTables", Body: "{}"},
		{Name: "logs.DescribeLogGroups", Body: "{}"},
		{Name: "ec2.DescribeAvailabilityZones"},
	} {
		if _, err := call.send(t.Context(), p.URL, region); err != nil {
			t.Error(err)
		}
		got := p.Requests(call.Name)
		if len(got) != 1 || got[0].Region != region || got[0].Status != http.StatusOK || !strings.HasSuffix(got[0].Body, call.Body) {
			t.Errorf("%s was recorded as %+v", call.Name, got)
		}
	}
}

func TestActions(t *testing.T) {
	for _, c := range []struct {
		why    string
		action Action
		want   string // in the body or the error
		effect bool
	}{
		{"a rewritten response comes after the effect", Rewrite(func(r *Response) { r.Body = "edited" }), "edited", true},
		{"an error has the protocol of the service", Fail(403, "AccessDenied", "no"), `403: {"__type": "AccessDenied"`, false},
		{"a throttled request has no effect", Throttle(), "ThrottlingException", false},
		{"an internal error has no effect", InternalError(), "status 500", false},
		{"a given body replaces the emulator", Respond(200, "given"), "given", false},
		{"a dropped response leaves the effect", DropResponse(), "EOF", true},
		{"a slow body arrives whole", SlowBody(time.Millisecond), `/jobs"}`, true},
		{"a delayed request arrives", Delay(time.Millisecond), "/jobs", true},
		{"a request within the limit passes", Limit(1), "/jobs", true},
		{"a request over the limit is refused", Limit(0), "status 429", false},
	} {
		t.Run(c.why, func(t *testing.T) {
			p := New(t)
			p.Add(Rule{On: "sqs.*", Do: c.action})
			if got := fmt.Sprint(createQueue.send(t.Context(), p.URL, region)); !strings.Contains(got, c.want) {
				t.Errorf("got %s, want %s", got, c.want)
			}
			if got := hasQueue(t, p); got != c.effect {
				t.Errorf("the queue exists: %t, want %t", got, c.effect)
			}
		})
	}
}

func TestHooksSurroundTheEffect(t *testing.T) {
	p := New(t)
	seen := make(chan bool, 2)
	look := func(Request) { seen <- hasQueue(t, p) }
	p.Add(Rule{On: "*", Do: Before(look)}, Rule{On: "*", Do: After(look)})
	if _, err := createQueue.send(t.Context(), p.URL, region); err != nil {
		t.Fatal(err)
	}
	if before, after := <-seen, <-seen; before || !after {
		t.Errorf("the queue exists before: %t, after: %t", before, after)
	}
}

func TestHangEndsWithTheClient(t *testing.T) {
	p := New(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	p.Add(Rule{On: "*", Do: Before(func(Request) { cancel() })}, Rule{On: "*", Do: Hang()})
	if _, err := createQueue.send(ctx, p.URL, region); err == nil || hasQueue(t, p) {
		t.Errorf("the request got through; error: %v", err)
	}
}

func TestRulesCountMatchingRequests(t *testing.T) {
	p := New(t)
	p.Add(Rule{On: "sqs.List*", Skip: 1, Times: 2, Do: InternalError()})
	var failed []int
	for i, call := range []Call{createQueue, listQueues, listQueues, createQueue, listQueues, listQueues} {
		if _, err := call.send(t.Context(), p.URL, region); err != nil {
			failed = append(failed, i)
		}
	}
	if want := []int{2, 4}; !slices.Equal(failed, want) {
		t.Errorf("requests %v failed, want %v", failed, want)
	}
}

func TestOnlyALoopbackEndpointReplacesTheEmulator(t *testing.T) {
	for endpoint, want := range map[string]bool{
		"http://127.0.0.1:5000":        true,
		"http://localhost:5000/":       true,
		"http://[::1]:5000":            true,
		"https://s3.amazonaws.com":     false,
		"http://127.0.0.1.example.com": false,
		"127.0.0.1:5000":               false,
	} {
		t.Setenv(endpointVariable, endpoint)
		if _, err := Start(t.Context()); (err == nil) != want {
			t.Errorf("%s: error %v, want it accepted: %t", endpoint, err, want)
		}
	}
}

func TestIsolateHidesTheDevelopersAccount(t *testing.T) {
	t.Setenv("AWS_PROFILE", "production")
	t.Setenv("AWS_ACCESS_KEY_ID", "real")
	Isolate()
	if profile, key := os.Getenv("AWS_PROFILE"), os.Getenv("AWS_ACCESS_KEY_ID"); profile != "" || key != AccessKeyID {
		t.Errorf("profile %q, access key %q", profile, key)
	}
}

func FuzzParseRequest(f *testing.F) {
	f.Add("Credential=k/20260101/us-east-1/s3/aws4_request", "/bucket/key", "tagging", "")
	f.Add("", "/", "", "Action=AssumeRoleWithWebIdentity")
	f.Fuzz(func(t *testing.T, authorization, path, query, body string) {
		in := &http.Request{Method: http.MethodPut, URL: &url.URL{Path: path, RawQuery: query}, Header: http.Header{"Authorization": {authorization}}}
		if parseRequest(in, body).Operation == "" {
			t.Error("the request has no name")
		}
	})
}
