package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	provider "github.com/atlantide-org/atlantide-operator/providers/aws"
)

const (
	accountID    = "111111111111"
	sessionToken = "canary-session-token"
	roleARN      = "arn:aws:iam::" + accountID + ":role/r"
)

// wire is STS in memory, so that tests can run on the clock of synctest.
type wire struct {
	answer answer // if set, replaces the usual answers

	mu   sync.Mutex
	sent []sent
}

type answer func(*http.Request) (*http.Response, error)

type sent struct {
	*http.Request
	form url.Values
	at   time.Time
}

func (w *wire) Do(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body)
	form, _ := url.ParseQuery(string(body))
	w.mu.Lock()
	w.sent = append(w.sent, sent{r, form, time.Now()})
	w.mu.Unlock()
	if w.answer != nil {
		return w.answer(r)
	}
	return reply(200, fmt.Sprintf(`<%[1]sResponse><%[1]sResult><Account>%s</Account><Arn>%s</Arn><Credentials><AccessKeyId>ASSUMED</AccessKeyId>
		<SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>%s</Expiration></Credentials></%[1]sResult></%[1]sResponse>`,
		form.Get("Action"), accountID, roleARN, time.Now().Add(time.Hour).UTC().Format(time.RFC3339)))(r)
}

// delays returns the seconds between the requests.
func (w *wire) delays() []float64 {
	var delays []float64
	for i := 1; i < len(w.sent); i++ {
		delays = append(delays, w.sent[i].at.Sub(w.sent[i-1].at).Seconds())
	}
	return delays
}

func reply(status int, body string, header ...string) answer {
	return func(r *http.Request) (*http.Response, error) {
		response := &http.Response{StatusCode: status, Request: r, Header: http.Header{"X-Amzn-Requestid": {"req-1"}}, Body: io.NopCloser(strings.NewReader(body))}
		for pair := range slices.Chunk(header, 2) {
			response.Header.Set(pair[0], pair[1])
		}
		return response, nil
	}
}

func refusal(status int, code, message string, header ...string) answer {
	return reply(status, "<ErrorResponse><Error><Code>"+code+"</Code><Message>"+message+"</Message></Error></ErrorResponse>", header...)
}

func given(values map[string]string) model.Credentials {
	return model.Credentials{Retrieve: func(context.Context, string) (map[string]string, error) { return values, nil }}
}

var keys = given(map[string]string{provider.AccessKeyID: "GIVEN", provider.SecretAccessKey: "s", provider.SessionToken: sessionToken})

func signIn(t *testing.T, pool *Pool, login Login) *Account {
	t.Helper()
	account, err := pool.SignIn(t.Context(), login)
	if err != nil {
		t.Fatal(err)
	}
	return account
}

func connected(t *testing.T, o Options) (*Account, *wire) {
	w := &wire{}
	o.HTTPClient = w
	account := signIn(t, NewPool(o), Login{Credentials: keys})
	w.sent = nil
	return account, w
}

// request sends a request that counts as one to the service.
func request(ctx context.Context, a *Account, service, region string, r *model.Request) error {
	_, err := sts.NewFromConfig(a.Config(service, region, r)).GetCallerIdentity(ctx, nil)
	return Unwrap(err)
}

// providers.md 1.8, 1.9
func TestFaultsAndRetries(t *testing.T) {
	hang := func(r *http.Request) (*http.Response, error) { <-r.Context().Done(); return nil, r.Context().Err() }
	reset := func(*http.Request) (*http.Response, error) { return nil, errors.New("connection reset") }
	cut := func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))}, nil
	}
	ceilings := []float64{1, 2, 4, 8, 10}
	for _, c := range []struct {
		reason string
		answer answer
		jitter float64
		kind   model.FaultKind
		delays []float64
	}{
		{"a server error has six tries", refusal(500, "InternalFailure", ""), 1, model.FaultTransient, ceilings},
		{"its delays have no floor", reply(502, "<html>"), 0.25, model.FaultTransient, []float64{0.25, 0.5, 1, 2, 2.5}},
		{"a lost connection", reset, 1, model.FaultTransient, ceilings},
		{"half a body", cut, 1, model.FaultTransient, ceilings},
		{"an endless body", reply(200, strings.Repeat(" ", maxResponseBytes+1)), 1, model.FaultTransient, ceilings},
		{"the budget ends the tries of a request that hangs", hang, 1, model.FaultTransient, []float64{121}},
		{"Retry-After is obeyed within the budget", refusal(429, "X", "", "Retry-After", "60"), 0, model.FaultThrottled, []float64{60, 60}},
		{"propagation gets 11.25 s at least", refusal(400, "MalformedPolicyDocument", "Invalid principal in policy"), 0, model.FaultPropagation, []float64{0.75, 1.5, 3, 6}},
		{"the same code with another message", refusal(400, "MalformedPolicyDocument", "Syntax errors"), 0, model.FaultValidation, nil},
		{"a deleted queue's name gets 90 s at least", refusal(400, "QueueDeletedRecently", ""), 0, model.FaultBusy,
			append([]float64{0.75, 1.5, 3, 6}, slices.Repeat([]float64{7.5}, 11)...)},
		{"missing", refusal(404, "NoSuchEntity", ""), 0, model.FaultNotFound, nil},
		{"missing by the suffix", refusal(400, "InvalidVpcID.NotFound", ""), 0, model.FaultNotFound, nil},
		{"the 404 of a proxy is not absence", reply(404, "<html></html>"), 0, "", nil},
		{"nor is a setting that is not set", refusal(404, "NoSuchTagSet", ""), 0, "", nil},
		{"any 403 is a denial", refusal(403, "KeyNotFound", ""), 0, model.FaultAccessDenied, nil},
		{"a quota", refusal(409, "LimitExceeded", ""), 0, model.FaultQuota, nil},
		{"an expired token", refusal(403, "ExpiredToken", ""), 0, model.FaultCredentialsExpired, nil},
	} {
		t.Run(c.reason, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				account, w := connected(t, Options{Jitter: func() float64 { return c.jitter }})
				w.answer = c.answer
				err := request(t.Context(), account, "iam", "us-east-1", &model.Request{})
				if fault := model.FaultOf(err); fault == nil || fault.Kind != c.kind || !slices.Equal(w.delays(), c.delays) {
					t.Errorf("fault %#v after delays %v, want %q after %v", fault, w.delays(), c.kind, c.delays)
				}
			})
		})
	}
}

func TestErrorHasTheRequestIDAndNoCredential(t *testing.T) {
	account, w := connected(t, Options{Version: "1.2.3"})
	w.answer = refusal(403, "SignatureDoesNotMatch", "token:"+sessionToken)
	err := request(t.Context(), account, "sts", "us-east-1", &model.Request{})
	if want := "sts:GetCallerIdentity: token:(sensitive) (SignatureDoesNotMatch, HTTP 403, request id req-1)"; err.Error() != want {
		t.Errorf("error %q, want %q", err, want)
	}
	if agent := w.sent[0].UserAgent(); !strings.Contains(agent, "atlantide/1.2.3") {
		t.Errorf("user agent %q", agent)
	}
}

// EX-18
func TestGuardIsAskedBeforeEveryTry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		account, w := connected(t, Options{})
		w.answer = refusal(500, "InternalFailure", "")
		lost := errors.New("lost")
		guard := model.NewGuard(func() error { return map[bool]error{true: lost}[len(w.sent) == 2] })
		if err := request(t.Context(), account, "s3", "us-east-1", &model.Request{Guard: guard}); !errors.Is(err, lost) || len(w.sent) != 2 {
			t.Errorf("error %v after %d requests", err, len(w.sent))
		}
	})
}

func TestCancellationEndsEveryWait(t *testing.T) {
	for name, wait := range map[string]func(context.Context, *Account) error{
		"backoff": func(ctx context.Context, a *Account) error {
			return request(ctx, a, "s3", "us-east-1", &model.Request{})
		},
		"waiter": func(ctx context.Context, a *Account) error {
			return a.Wait(ctx, &model.Request{}, "x", time.Hour, func() (bool, error) { return false, nil })
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			account, w := connected(t, Options{})
			w.answer = refusal(409, "OperationAborted", "")
			ctx, cancel := context.WithCancel(t.Context())
			start := time.Now()
			time.AfterFunc(5*time.Second, cancel)
			if err := wait(ctx, account); !errors.Is(err, context.Canceled) || model.FaultOf(err) != nil || time.Since(start) != 5*time.Second {
				t.Errorf("%s: error %v after %s", name, err, time.Since(start))
			}
		})
	}
}

func TestRunsShareTheRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &wire{}
		pool := NewPool(Options{HTTPClient: w, RequestsPerSecond: 10})
		var runs []*Account
		for i := range 50 {
			runs = append(runs, signIn(t, pool, Login{Credentials: keys, Owner: model.Owner{Namespace: fmt.Sprint(i)}}))
		}
		burst := func(service string, regions ...string) time.Duration {
			start := time.Now()
			var group sync.WaitGroup
			for i, account := range runs {
				group.Go(func() { _ = request(t.Context(), account, service, regions[i%len(regions)], &model.Request{}) })
			}
			group.Wait()
			return time.Since(start)
		}
		w.sent = nil
		full := burst("sqs", "eu-west-1")
		for i := 10; i < len(w.sent); i++ {
			if span := w.sent[i].at.Sub(w.sent[i-10].at); span < time.Second {
				t.Fatalf("11 requests within %s", span)
			}
		}
		regional, global := burst("sns", "eu-west-1", "eu-west-2"), burst("iam", "eu-west-1", "eu-west-2")
		if full > 6*time.Second || regional > full/2 || global != full {
			t.Errorf("one region %s, two %s, two of a global service %s", full, regional, global)
		}
	})
}

func TestThrottlingSlowsEveryRunOfTheService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, w := connected(t, Options{})
		second := signIn(t, first.pool, Login{Credentials: keys})
		w.answer = refusal(400, "Throttling", "", "Retry-After", "600") // too long for a retry
		_ = request(t.Context(), first, "sqs", "eu-west-1", &model.Request{})
		w.answer = nil
		for service, slowed := range map[string]bool{"sqs": true, "sns": false} {
			ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			if err := request(ctx, second, service, "eu-west-1", &model.Request{}); errors.Is(err, context.DeadlineExceeded) != slowed {
				t.Errorf("%s: error %v, want it slowed: %v", service, err, slowed)
			}
			cancel()
		}
	})
}
