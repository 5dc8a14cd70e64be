package oci

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/oci/ocitest"
)

func redirect(to string) ocitest.Fault {
	return func(w http.ResponseWriter, req *http.Request, _ http.Handler) {
		http.Redirect(w, req, to+"/"+ocitest.Canary, http.StatusTemporaryRedirect)
	}
}

func realm(at string) ocitest.Fault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		w.Header().Set("WWW-Authenticate", `Bearer realm="`+at+"/"+ocitest.Canary+`"`)
		w.WriteHeader(http.StatusUnauthorized)
	}
}

func TestRegistryCannotDirectRequestsInwards(t *testing.T) {
	internal := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the internal server was contacted") }))
	defer internal.Close()
	for _, c := range []struct {
		reason string
		tls    bool
		fault  ocitest.Fault
		class  model.Class
		want   string
	}{
		{"a redirect that drops TLS", true, redirect(internal.URL), model.ClassUser, "without TLS"},
		{"plain HTTP does not extend to redirects", false, redirect(internal.URL), model.ClassUser, "without TLS"},
		{"plain HTTP does not extend to realms", false, realm(internal.URL), model.ClassUser, "without TLS"},
		{"a redirect to the metadata service", true, redirect("https://169.254.169.254"), model.ClassUser, "metadata"},
		{"a realm at the metadata service", true, realm("https://169.254.169.254"), model.ClassUnknown, "not acceptable"},
		{"endless redirects", false, redirect(""), model.ClassTransient, "cannot be reached"},
	} {
		f := newFixture(t, ocitest.Options{TLS: c.tls})
		f.Inject("", always, c.fault)
		wantError(t, c.reason, f.pull("app:v1", PullOptions{}), c.class, c.want)
	}
}

func TestRedirectToStorageCarriesNoToken(t *testing.T) {
	storage := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.Header.Get("Authorization") != "" {
			t.Error("the storage received the token")
		}
		_, _ = w.Write(sample.Data)
	}))
	defer storage.Close()
	f := newFixture(t, ocitest.Options{TLS: true, Password: "secret"})
	f.Inject(sample.Digest(), always, redirect(storage.URL))
	must(t, f.pull("app:v1", PullOptions{}))
}

func TestDefaultsAreStrict(t *testing.T) {
	plain, secure := newFixture(t, ocitest.Options{}).Ref("app:v1"), newFixture(t, ocitest.Options{TLS: true}).Ref("app:v1")
	for _, c := range []struct {
		reason, url string
		options     Options
		class       model.Class
		want        string
	}{
		{"a name that resolves to loopback", strings.Replace(plain, "127.0.0.1", "localhost", 1), Options{PlainHTTP: true}, model.ClassUser, "loopback"},
		{"no fallback to plain HTTP", plain, Options{AllowLoopback: true}, model.ClassTransient, "whether it uses TLS"},
		{"an unknown authority", secure, Options{AllowLoopback: true}, model.ClassTransient, "not trusted"},
	} {
		r, err := NewRepository(c.url, c.options)
		must(t, err)
		_, err = r.Pull(t.Context(), PullOptions{})
		wantError(t, c.reason, err, c.class, c.want)
	}
}

func TestCheckAddress(t *testing.T) {
	for address, allowed := range map[string]bool{
		"10.0.0.1": true, "192.0.2.1": true, "2001:db8::1": true, "64:ff9b::192.0.2.1": true,
		"127.0.0.2": false, "::1": false, "0.0.0.0": false, "::": false, "fe80::1%eth0": false,
		"::ffff:169.254.169.254": false, "64:ff9b::169.254.169.254": false, "fd00:ec2::254": false,
	} {
		if err := checkAddress(netip.MustParseAddr(address), false); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
}
