package oci

import (
	"cmp"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/retry"
)

// maxRetries is how often a failed request is repeated.
const maxRetries = 3

// newClient returns the client for every request of a repository, including redirects and token requests.
func newClient(conns *http.Transport, registryHost string, options Options) *http.Client {
	policy := &retry.GenericPolicy{
		Retryable: retry.DefaultPredicate,
		Backoff:   retry.DefaultBackoff,
		MaxWait:   cmp.Or(options.MaxRetryWait, 5*time.Second),
		MaxRetry:  maxRetries,
	}
	retrying := &retry.Transport{Base: conns, Policy: func() retry.Policy { return policy }}
	return &http.Client{Transport: &urlGuard{next: retrying, registryHost: registryHost, options: options}}
}

// newTransport checks addresses after name resolution, so that DNS cannot lead around the check.
func newTransport(options Options) *http.Transport {
	dialer := &net.Dialer{Timeout: 10 * time.Second, Control: func(_, address string, _ syscall.RawConn) error {
		resolved, err := netip.ParseAddrPort(address)
		if err != nil {
			return err
		}
		return checkAddress(resolved.Addr(), options.AllowLoopback)
	}}
	return &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		DialContext:            dialer.DialContext,
		TLSClientConfig:        &tls.Config{RootCAs: options.RootCAs, MinVersion: tls.VersionTLS12},
		TLSHandshakeTimeout:    10 * time.Second,
		ResponseHeaderTimeout:  30 * time.Second,
		IdleConnTimeout:        30 * time.Second,
		MaxResponseHeaderBytes: 64 << 10,
		DisableCompression:     true,
	}
}

// urlGuard keeps a registry from directing requests at internal services, most of which have no trusted certificate.
type urlGuard struct {
	next         http.RoundTripper
	registryHost string
	options      Options
}

func (g *urlGuard) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.URL.Scheme != "https" && (!g.options.PlainHTTP || req.URL.Host != g.registryHost) {
		return nil, userErrorf("the registry refers to a server without TLS, which is not contacted; serve its storage and its tokens over HTTPS")
	}
	// Behind a proxy, the dialer sees only the proxy's address.
	if literal, err := netip.ParseAddr(req.URL.Hostname()); err == nil {
		if err := checkAddress(literal, g.options.AllowLoopback); err != nil {
			return nil, err
		}
	}
	return g.next.RoundTrip(req)
}

// checkAddress refuses loopback, link-local and cloud metadata addresses. Private networks pass: registries live there.
func checkAddress(addr netip.Addr, allowLoopback bool) error {
	addr = addr.Unmap().WithZone("")
	if allowLoopback && addr.IsLoopback() {
		return nil
	}
	if nat64 := netip.MustParsePrefix("64:ff9b::/96"); nat64.Contains(addr) {
		addr = netip.AddrFrom4([4]byte(addr.AsSlice()[12:]))
	}
	if slices.ContainsFunc(auth.DefaultBlockedRealmPrefixes(), func(p netip.Prefix) bool { return p.Contains(addr) }) {
		return userErrorf("it leads to a loopback, link-local or metadata address, which is not contacted; use another registry")
	}
	return nil
}
