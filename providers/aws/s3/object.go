package s3

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"io"
	"path"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// object is what the metadata of an object of a folder says.
type object struct {
	mark         resource.Mark
	digest       string
	attempt      string
	cacheControl string
}

// The keys of that metadata.
const (
	ownerMetadata   = "atlantide-owner"
	nodeMetadata    = "atlantide-node"
	digestMetadata  = "atlantide-sha256"
	attemptMetadata = "atlantide-attempt"
)

// inspect returns those of the objects that exist.
func (f *folder) inspect(ctx context.Context, keys []string) (map[string]object, error) {
	live := map[string]object{}
	return live, inParallel(keys, func(key string) error {
		out, err := f.api.HeadObject(ctx, &s3.HeadObjectInput{Bucket: f.name, Key: &key})
		if resource.Is(err, model.FaultNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		live[key] = object{
			mark:   resource.Mark{Owner: out.Metadata[ownerMetadata], Node: out.Metadata[nodeMetadata]},
			digest: out.Metadata[digestMetadata], attempt: out.Metadata[attemptMetadata], cacheControl: aws.ToString(out.CacheControl),
		}
		return nil
	})
}

// owns reports whether an object that is not recorded is the folder's. Both halves of a
// create-first replace have the same mark, so a new folder owns only what its own attempt uploaded.
func (f *folder) owns(o object) bool {
	return o.mark == f.Mark() && (f.Confirmed() || o.attempt == f.Attempt)
}

// upload writes one object. A key that is not recorded is written only if it is free, or if the
// folder owns the object there.
func (f *folder) upload(ctx context.Context, key string) error {
	f.mu.Lock()
	_, recorded := f.uploaded[key]
	f.mu.Unlock()
	err := f.put(ctx, key, recorded)
	if !resource.HasCode(err, "PreconditionFailed") {
		return err
	}
	live, err := f.inspect(ctx, []string{key})
	if err != nil {
		return err
	}
	if live[key].mark != f.Mark() {
		return resource.Faultf(model.FaultAlreadyExists,
			"the object '%s' already exists in bucket '%s' and was not uploaded for this node; delete it, or import the folder", sourcetree.Shown(key), *f.name)
	}
	if !f.owns(live[key]) {
		return resource.Faultf(model.FaultAlreadyExists,
			"the object '%s' in bucket '%s' belongs to an earlier folder of this node; import it or, if it is being replaced, "+
				"apply the old config again and then the new one without create_before_destroy",
			sourcetree.Shown(key), *f.name)
	}
	return f.put(ctx, key, true)
}

func (f *folder) put(ctx context.Context, key string, overwrite bool) error {
	file, sum, err := f.open(key)
	if err != nil {
		return err
	}
	defer file.Close()
	mark := f.Mark()
	in := &s3.PutObjectInput{
		Bucket: f.name, Key: &key, Body: file, ContentType: new(contentType(key)), CacheControl: f.OptionalText("cache_control"),
		ChecksumSHA256: new(base64.StdEncoding.EncodeToString(sum)), // S3 refuses a file that changes during the upload
		Metadata:       map[string]string{ownerMetadata: mark.Owner, nodeMetadata: mark.Node, attemptMetadata: f.Attempt, digestMetadata: hex.EncodeToString(sum)},
	}
	if !overwrite {
		in.IfNoneMatch = new("*")
	}
	_, err = f.api.PutObject(ctx, in)
	f.mu.Lock()
	defer f.mu.Unlock()
	if err == nil {
		f.uploaded[key] = f.wanted[key]
	} else if overwrite {
		f.uploaded[key] = unknownContent
	}
	return err
}

// open returns the file of a key and its SHA-256, which must be the planned one (D13).
func (f *folder) open(key string) (io.ReadSeekCloser, []byte, error) {
	name := path.Join(f.Text("source_path"), strings.TrimPrefix(key, f.Text("prefix")))
	if f.Source == nil {
		return nil, nil, resource.Faultf(model.FaultValidation, "'%s' cannot be uploaded, because the config came without its files", sourcetree.Shown(name))
	}
	file, err := (&sourcetree.Reader{Tree: f.Source}).Open(name)
	if err != nil {
		return nil, nil, resource.Faultf(model.FaultValidation, "%v", err)
	}
	hash := sha256.New()
	if _, err = io.Copy(hash, file); err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err == nil && hex.EncodeToString(hash.Sum(nil)) != f.wanted[key] {
		err = resource.Faultf(model.FaultValidation, "'%s' does not have the content that the manifest names; plan again", sourcetree.Shown(name))
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return file, hash.Sum(nil), nil
}

// contentType does not ask package mime, whose answers depend on the host.
func contentType(key string) string {
	return cmp.Or(contentTypes[strings.ToLower(path.Ext(key))], "application/octet-stream")
}

var contentTypes = map[string]string{
	".html": "text/html", ".htm": "text/html", ".css": "text/css", ".js": "text/javascript", ".mjs": "text/javascript",
	".txt": "text/plain", ".csv": "text/csv", ".md": "text/markdown",
	".json": "application/json", ".xml": "application/xml", ".pdf": "application/pdf", ".wasm": "application/wasm",
	".zip": "application/zip", ".webmanifest": "application/manifest+json",
	".svg": "image/svg+xml", ".png": "image/png", ".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".gif": "image/gif",
	".webp": "image/webp", ".avif": "image/avif", ".ico": "image/vnd.microsoft.icon",
	".woff": "font/woff", ".woff2": "font/woff2", ".ttf": "font/ttf", ".otf": "font/otf",
	".mp4": "video/mp4", ".webm": "video/webm", ".mp3": "audio/mpeg",
}
