package oci

import (
	"cmp"
	"context"
	"crypto/x509"
	"net/http"
	"strings"
	"time"

	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"
)

// Repository is a repository of a registry, with the tag or manifest digest that its URL names. It shares neither
// tokens nor connections with other Repositories. Its errors are *model.Error.
type Repository struct {
	remote  *remote.Repository
	conns   *http.Transport
	timeout time.Duration
}

// Options configures a Repository. The zero value is anonymous and safe for a URL that a tenant chose.
type Options struct {
	Credentials Credentials
	// PlainHTTP contacts the registry without TLS. Other hosts that it refers to still need TLS.
	PlainHTTP bool
	// AllowLoopback permits addresses of this machine. Link-local and cloud metadata addresses are always refused.
	AllowLoopback bool
	RootCAs       *x509.CertPool // nil = the system's
	Timeout       time.Duration  // of a whole push or pull; 0 = 5 minutes
	MaxRetryWait  time.Duration  // caps backoff and Retry-After; 0 = 5 seconds
}

const (
	scheme      = "oci://"
	maxURLBytes = 1024
	// maxMetadataBytes limits a manifest, a list of referrers and a signature.
	maxMetadataBytes = 256 << 10
	maxReferrerPages = 8
)

// NewRepository parses a URL of the form oci://HOST/NAME[:TAG][@MANIFEST-DIGEST]. It contacts nobody.
func NewRepository(url string, options Options) (*Repository, error) {
	reference, hasScheme := strings.CutPrefix(url, scheme)
	repo, err := remote.NewRepository(reference)
	if !hasScheme || err != nil || len(url) > maxURLBytes {
		// The URL is not quoted, because it may hold a password.
		return nil, userErrorf("the registry URL is not valid; write oci://HOST/NAME in lower case, optionally followed by :TAG or @MANIFEST-DIGEST")
	}
	conns := newTransport(options)
	repo.Client = &auth.Client{
		Client:     newClient(conns, repo.Reference.Host(), options),
		Header:     http.Header{"User-Agent": {"atlantide"}},
		Credential: options.Credentials.lookup,
		Cache:      auth.NewCache(),
	}
	repo.PlainHTTP = options.PlainHTTP
	repo.MaxMetadataBytes = maxMetadataBytes
	repo.ReferrerListMaxPages = maxReferrerPages
	return &Repository{remote: repo, conns: conns, timeout: cmp.Or(options.Timeout, 5*time.Minute)}, nil
}

// String returns the URL.
func (r *Repository) String() string { return scheme + r.remote.Reference.String() }

// run runs one operation within the timeout, and classes its error.
func (r *Repository) run(ctx context.Context, verb string, operation func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	defer r.conns.CloseIdleConnections()
	if err := operation(ctx); err != nil {
		classed := *classify(ctx, err)
		classed.Message = "cannot " + verb + " " + r.String() + ": " + classed.Message
		return &classed
	}
	return nil
}
