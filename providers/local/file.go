package local

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// files implements the operations of local.File.
type files struct {
	policy  policy
	locks   *stripes
	flusher *flusher
}

// Create writes the file, overwriting any left by an interrupted create.
func (f files) Create(ctx context.Context, r *model.Request) (model.Outputs, error) {
	outputs, err := f.writeFile(ctx, r)
	return outputs, failed("create", r, err)
}

// Update rewrites the file, recreating missing parent directories.
func (f files) Update(ctx context.Context, r *model.Request) (model.Outputs, error) {
	outputs, err := f.writeFile(ctx, r)
	return outputs, failed("update", r, err)
}

// Read reports the path and the checksum of a file. Its content is not reported, so a
// refresh counts it as not checked.
func (f files) Read(_ context.Context, r *model.Request) (model.Observed, bool, error) {
	observed, err := f.readFile(r)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, false, nil
	}
	return observed, err == nil, failed("read", r, err)
}

// Delete removes a file.
func (f files) Delete(ctx context.Context, r *model.Request) error {
	if err := r.Guard.Check(); err != nil {
		return failed("delete", r, err)
	}
	return failed("delete", r, f.deleteFile(ctx, r))
}

// occupied reports whether something exists at the file's path. It returns true if that cannot be determined.
func (f files) occupied(r *model.Request) bool {
	if r.Node.Type != typeFile {
		return false
	}
	path, _ := literal(r, fieldPath)
	at, err := f.policy.locate(r, path)
	if err == nil {
		_, err = os.Lstat(filepath.Join(at.root, at.path))
	}
	return !errors.Is(err, fs.ErrNotExist)
}

func (f files) writeFile(ctx context.Context, r *model.Request) (model.Outputs, error) {
	if err := r.Guard.Check(); err != nil {
		return nil, err
	}
	path, ok := r.Inputs[fieldPath].(string)
	if !ok {
		return nil, refuse("its path is not a text")
	}
	content, ok := r.Inputs[fieldContent].(string)
	if !ok {
		return nil, refuse("the content of '%s' is not a text", shown(path))
	}
	at, err := f.policy.locate(r, path)
	if err != nil {
		return nil, err
	}
	unlock, err := f.lockLocation(ctx, r, at)
	if err != nil {
		return nil, err
	}
	defer unlock()
	settled, err := at.admit(ctx, int64(len(content)))
	if err != nil {
		return nil, err
	}
	defer settled()
	if err := at.write(r.Guard, []byte(content)); err != nil {
		return nil, err
	}
	f.flusher.renamed(at)
	return model.Outputs{fieldPath: path, fieldChecksum: checksum([]byte(content))}, nil
}

func (f files) readFile(r *model.Request) (model.Observed, error) {
	path, ok := recordedPath(r)
	if !ok {
		return nil, refuse("its path is not known")
	}
	locate := f.locateRecorded
	if r.Prior == nil { // an import, which should report an invalid path
		locate = f.policy.locate
	}
	at, err := locate(r, path)
	if err != nil {
		return nil, err
	}
	if r.Prior != nil && !written(r) {
		// Without this check, a refresh could record a foreign file as this node's outputs.
		if ours, err := at.mayHold(r.Inputs[fieldContent]); !ours {
			return nil, cmp.Or(err, fs.ErrNotExist)
		}
	}
	sum, err := at.checksum()
	if err != nil {
		return nil, err
	}
	return model.Observed{fieldPath: path, fieldChecksum: sum}, nil
}

// deleteFile removes the file. If its path is unknown because it came from an output that is gone, the create never ran
// and there is nothing to do. If no write was ever confirmed, the create may have failed early, so a file with other
// content is left alone.
func (f files) deleteFile(ctx context.Context, r *model.Request) error {
	path, ok := recordedPath(r)
	if !ok {
		return nil
	}
	at, err := f.locateRecorded(r, path)
	if err != nil {
		return ignoreMissing(err)
	}
	unlock, err := f.lockLocation(ctx, r, at)
	if err != nil {
		return err
	}
	defer unlock()
	defer at.settle(ctx)
	ours := true
	if !written(r) {
		if ours, err = at.mayHold(r.Inputs[fieldContent]); err != nil {
			return err
		}
	}
	return at.remove(r.Guard, ours)
}

// written reports whether a write of the file was ever confirmed.
func written(r *model.Request) bool { return r.Prior != nil && len(r.Prior.Outputs) > 0 }

// locateRecorded locates a recorded path. If no write was ever confirmed, an invalid path yields fs.ErrNotExist,
// because the create rejected it too.
func (f files) locateRecorded(r *model.Request, path string) (*location, error) {
	at, err := f.policy.locate(r, path)
	if err != nil && !written(r) && model.ClassOf(err) == model.ClassUser && !errors.Is(err, errOff) {
		return nil, fs.ErrNotExist
	}
	return at, err
}

// lockLocation takes the lock for writing or deleting at. The wait can be long when many files are written, so it checks the
// guard again afterwards.
func (f files) lockLocation(ctx context.Context, r *model.Request, at *location) (unlock func(), err error) {
	unlock, err = f.locks.lock(ctx, at.lockKey())
	if err != nil {
		return nil, err
	}
	if err := r.Guard.Check(); err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}

// recordedPath returns the path where the file was last written. It prefers the output to the input, because an input
// made from references can change without moving the file.
func recordedPath(r *model.Request) (string, bool) {
	if r.Prior != nil {
		if path, ok := r.Prior.Outputs[fieldPath].(string); ok {
			return path, true
		}
	}
	path, ok := r.Inputs[fieldPath].(string)
	return path, ok
}
