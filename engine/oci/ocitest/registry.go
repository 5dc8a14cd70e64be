// Package ocitest runs an in-memory OCI registry, that of go-containerregistry, for tests and demos. It can ask for a
// login, inject faults, and sign what it holds. It must never know the client that it tests.
package ocitest

import (
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"

	"github.com/google/go-containerregistry/pkg/registry"
)

// Registry is a running registry on a loopback port. The caller must close it.
type Registry struct {
	*httptest.Server
	options Options
	store   http.Handler
	fault   atomic.Pointer[injection]
}

// Options configures a Registry. The zero value serves plain HTTP to anybody.
type Options struct {
	TLS            bool   // with the certificate that Certificate returns
	Password       string // if set, required through a token service; see DockerConfig
	NoReferrersAPI bool   // like registries before OCI 1.1
}

const user = "tester"

// Start starts a registry.
func Start(options Options) *Registry {
	quiet := log.New(io.Discard, "", 0)
	r := &Registry{options: options, store: registry.New(registry.Logger(quiet), registry.WithReferrersSupport(!options.NoReferrersAPI))}
	r.Server = httptest.NewUnstartedServer(http.HandlerFunc(r.serve))
	r.Config.ErrorLog = quiet
	if options.TLS {
		r.StartTLS()
	} else {
		r.Start()
	}
	return r
}

// Host returns the address and port.
func (r *Registry) Host() string { return r.Listener.Addr().String() }

// Ref returns the oci:// URL of a name such as "team/app:v1".
func (r *Registry) Ref(name string) string { return "oci://" + r.Host() + "/" + name }

// DockerConfig returns a Docker config with the registry's login.
func (r *Registry) DockerConfig() []byte {
	return fmt.Appendf(nil, `{"auths":{%q:{"username":%q,"password":%q}}}`, r.Host(), user, r.options.Password)
}

func (r *Registry) serve(w http.ResponseWriter, req *http.Request) {
	token := "token-" + r.options.Password
	name, password, _ := req.BasicAuth()
	switch f := r.fault.Load(); {
	case req.URL.Path == "/token" && name == user && password == r.options.Password:
		fmt.Fprintf(w, `{"token":%q}`, token)
	case r.options.Password != "" && req.Header.Get("Authorization") != "Bearer "+token:
		w.Header().Set("WWW-Authenticate", fmt.Sprintf(`Bearer realm=%q,service="test"`, r.URL+"/token"))
		w.WriteHeader(http.StatusUnauthorized)
	case f != nil && strings.Contains(req.Method+" "+req.URL.Path, f.match) && f.left.Add(-1) >= 0:
		f.fault(w, req, r.store)
	default:
		r.store.ServeHTTP(w, req)
	}
}

// Fault answers a request in place of the healthy registry.
type Fault func(w http.ResponseWriter, req *http.Request, healthy http.Handler)

type injection struct {
	match string
	left  atomic.Int64
	fault Fault
}

// Inject applies a fault to the next n requests whose "METHOD /path" contains match. It replaces the previous fault.
func (r *Registry) Inject(match string, n int, fault Fault) {
	f := &injection{match: match, fault: fault}
	f.left.Store(int64(n))
	r.fault.Store(f)
}

// Canary is in the body of every Status fault. No message may repeat it.
const Canary = "internal-canary"

// Status answers with an error status.
func Status(code int) Fault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		http.Error(w, `{"errors":[{"code":"UNKNOWN","message":"`+Canary+`"}]}`, code)
	}
}

// HalfBody announces the whole body and sends half of it.
func HalfBody() Fault {
	return rewrite(func(body []byte) []byte { return body[:len(body)/2] })
}

// Tamper flips one bit of the body.
func Tamper() Fault {
	return rewrite(func(body []byte) []byte {
		if len(body) > 0 {
			body[len(body)/2] ^= 1
		}
		return body
	})
}

func rewrite(change func(body []byte) []byte) Fault {
	return func(w http.ResponseWriter, req *http.Request, healthy http.Handler) {
		answer := httptest.NewRecorder()
		healthy.ServeHTTP(answer, req)
		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)
		_, _ = w.Write(change(answer.Body.Bytes())) // the client may have hung up
	}
}
