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

// files are the operations of local.File.
type files struct {
	policy  policy
	locks   *stripes
	flusher *flusher
}

// Create writes a file, also over what an interrupted create left there.
func (f files) Create(ctx context.Context, r *model.Request) (model.Outputs, error) {
	outputs, err := f.writeFile(ctx, r)
	return outputs, failed("create", r, err)
}

// Update writes a file again, with its parents where they are gone.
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

// occupied reports whether anything lies at the path of a file, or nobody can tell.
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
	unlock, err := f.turn(ctx, r, at)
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
	if r.Prior == nil { // an import, whose author is told what is wrong with the path
		locate = f.policy.locate
	}
	at, err := locate(r, path)
	if err != nil {
		return nil, err
	}
	if r.Prior != nil && !written(r) {
		// A refresh would record somebody else's file as the outputs of this node.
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

// deleteFile needs no path that nobody recorded: a create whose path came from an
// output that is gone cannot have been called. Where no write was ever confirmed, it leaves
// what the create cannot have written: it may have failed before it wrote anything.
func (f files) deleteFile(ctx context.Context, r *model.Request) error {
	path, ok := recordedPath(r)
	if !ok {
		return nil
	}
	at, err := f.locateRecorded(r, path)
	if err != nil {
		return ignoreMissing(err)
	}
	unlock, err := f.turn(ctx, r, at)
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

// locateRecorded finds the place of what is recorded. A path that is refused, as the create of it
// was, is fs.ErrNotExist where no write was ever confirmed.
func (f files) locateRecorded(r *model.Request, path string) (*place, error) {
	at, err := f.policy.locate(r, path)
	if err != nil && !written(r) && model.ClassOf(err) == model.ClassUser && !errors.Is(err, errOff) {
		return nil, fs.ErrNotExist
	}
	return at, err
}

// turn waits until nobody else changes what a write or a delete of a place looks at. It may take
// long, where many files are written at once, so that the guard is asked again after it.
func (f files) turn(ctx context.Context, r *model.Request, at *place) (unlock func(), err error) {
	unlock, err = f.locks.lock(ctx, at.shared())
	if err != nil {
		return nil, err
	}
	if err := r.Guard.Check(); err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}

// recordedPath is where the file was last written. The output counts before the
// input: an input that is made from references follows them, the file does not.
func recordedPath(r *model.Request) (string, bool) {
	if r.Prior != nil {
		if path, ok := r.Prior.Outputs[fieldPath].(string); ok {
			return path, true
		}
	}
	path, ok := r.Inputs[fieldPath].(string)
	return path, ok
}
