package source

import (
	"context"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"strings"
	"time"

	"k8s.io/client-go/util/retry"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/model/treearchive"
)

const (
	maxArchiveBytes = treearchive.DefaultCompressedBytes
	// fetchTimeout covers all attempts. A download occupies a worker, so longer outages are left
	// to the backoff of the reconcile.
	fetchTimeout = 30 * time.Second
)

var (
	hashes      = map[string]func() hash.Hash{"sha256": sha256.New, "sha384": sha512.New384, "sha512": sha512.New}
	archiveName = regexp.MustCompile(`^\w[-\w.:@+]*$`)
)

// fetch downloads, verifies and unpacks an artifact.
func (s fluxSource) fetch(ctx context.Context, artifact fluxArtifact) (tree *treearchive.Tree, err error) {
	if err := s.checkURL(artifact.URL); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	retriable := func(err error) bool { return ctx.Err() == nil && model.ClassOf(err) != model.ClassUser }
	// The result of OnError is not used, because it drops an error that wraps a context's.
	_ = retry.OnError(s.flux.backoff, retriable, func() error {
		tree, err = s.download(ctx, artifact)
		return err
	})
	switch {
	case err == nil:
		return tree, nil
	case model.ClassOf(err) == model.ClassUser && errors.Is(err, fs.ErrNotExist):
		return nil, invalid("%s has no folder '%s' at revision '%s'; push it, or correct path of sourceRef",
			s, safetext.Name(s.root), clip.To(safetext.Name(artifact.Revision), maxRevisionBytes))
	case model.ClassOf(err) == model.ClassUser:
		return nil, invalid("the artifact of %s is not usable: %w", s, err)
	}
	return nil, transient("the artifact of %s %w: %s", s, ErrUnavailable, err.Error())
}

// checkURL accepts only a file in the object's own folder on an allowed server. Whoever can write
// the object's status chooses the URL, and Flux serves the archives of all namespaces without
// authentication. The URL is compared as text, so that no parser can read it another way.
func (s fluxSource) checkURL(url string) error {
	folder := "/" + path.Join(strings.ToLower(s.Kind()), s.object.Key.Namespace, s.object.Key.Name) + "/"
	for _, server := range s.flux.options.Servers {
		if name, ok := strings.CutPrefix(url, strings.TrimSuffix(server, "/")+folder); ok && archiveName.MatchString(name) {
			return nil
		}
	}
	withoutQuery, _, _ := strings.Cut(url, "?") // which may hold a token
	return invalid("%s publishes its artifact at '%s'; the operator fetches only SERVER%sFILE, without a query, for a SERVER in --flux-artifact-servers",
		s, clip.To(safetext.Name(withoutQuery), 256), folder)
}

// download makes one attempt. The archive is unpacked as it arrives, and nothing of it is
// returned, not even in an error, unless it has the published digest.
func (s fluxSource) download(ctx context.Context, artifact fluxArtifact) (*treearchive.Tree, error) {
	algorithm, want, _ := strings.Cut(artifact.Digest, ":")
	newHash, ok := hashes[algorithm]
	if !ok {
		return nil, invalid("its digest is not sha256, sha384 or sha512; change Flux's --artifact-digest-algo")
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, artifact.URL, nil)
	if err != nil {
		return nil, err
	}
	// Unlike a client, a transport follows no redirect.
	response, err := s.flux.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("its server answered with status %d", response.StatusCode)
	}
	sum := newHash()
	body := &io.LimitedReader{R: io.TeeReader(response.Body, sum), N: maxArchiveBytes + 1}
	tree, unpackErr := treearchive.Read(ctx, body, treearchive.Options{Root: s.root})
	if unpackErr != nil && model.ClassOf(unpackErr) == model.ClassTransient {
		return nil, unpackErr
	}
	switch _, err := io.Copy(io.Discard, body); {
	case err != nil:
		return nil, err
	case body.N == 0:
		return nil, invalid("it has more than the %d bytes allowed; exclude files from the source", maxArchiveBytes)
	case hex.EncodeToString(sum.Sum(nil)) != want:
		// This can pass: Flux replaces an archive before it updates the status.
		return nil, errors.New("the download does not have the digest in status.artifact.digest")
	}
	return tree, unpackErr
}
