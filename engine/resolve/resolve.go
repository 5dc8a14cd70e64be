package resolve

import (
	"fmt"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Bounds of what is resolved, so that a config of a few kilobytes cannot fill the memory of
// whoever applies it. Nothing is made before it is charged.
const (
	// MaxValue bounds what one value resolves to, and the inputs of one node together, in
	// bytes of JSON, escapes not counted.
	MaxValue = 1 << 20
	// MaxText bounds all text that the combinators of one value may make on the way, texts
	// that others are made of included.
	MaxText = 2 * MaxValue
)

// Values is where handles find their values. A nil function knows nothing.
type Values struct {
	// Output is the output of a node.
	Output func(model.Reference) (any, bool)
	// StackOutput is a committed output by its key, "{stack}:{name}" (EX-7).
	StackOutput func(key string) (any, bool)
	// Secret is the value that a secret handle names. nil leaves handles as they are.
	Secret func(model.SecretRef) (string, error)
}

// Resolve replaces every reference and committed output in v and evaluates every
// combinator, at any depth. A handle without a value and an operand that a combinator
// cannot take are errors. What it puts in is not looked at again: an output that
// happens to look like a handle is data. Without Values.Secret a secret handle stays as it
// is, except that no combinator takes one. What would be larger than MaxValue is an error
// that TooLarge knows. v is not changed; the result shares nothing with it.
func (vs Values) Resolve(v any) (any, error) {
	resolved, _, err := vs.Sized(v)
	return resolved, err
}

// Sized is Resolve, and the size of the result in bytes of JSON, escapes not counted.
func (vs Values) Sized(v any) (resolved any, size int, err error) {
	return vs.resolveLimited(v, MaxValue)
}

// resolveLimited resolves a value that may have room bytes, and says how many it has.
func (vs Values) resolveLimited(v any, room int) (resolved any, size int, err error) {
	e := evaluation{values: vs, resultBudget: room, textBudget: MaxText}
	resolved, err = e.value(v)
	return resolved, room - e.resultBudget, err
}

// Concrete resolves the inputs of a provider call: nothing in them may be a handle
// afterwards, nor look like one (EX-8). The error names the first field, in order, that
// has no value, or with which they are larger than MaxValue together.
func (vs Values) Concrete(properties map[string]any) (map[string]any, error) {
	out, room := make(map[string]any, len(properties)), MaxValue
	for _, field := range sortedKeys(properties) {
		v, size, err := vs.concrete(properties[field], room)
		if err != nil {
			return nil, model.Errorf(model.KindOf(err), model.ClassOf(err), "field '%s': %w", field, err)
		}
		out[field] = v
		room -= size
	}
	return out, nil
}

// Lenient resolves what can be resolved and leaves out the fields that cannot, and those
// with which the others, in order, would be larger than MaxValue: the view of a recorded
// node whose upstreams may be gone (EX-17), and which an older release may have recorded.
func (vs Values) Lenient(properties map[string]any) map[string]any {
	out, room := make(map[string]any, len(properties)), MaxValue
	for _, field := range sortedKeys(properties) {
		if v, size, err := vs.concrete(properties[field], room); err == nil {
			out[field] = v
			room -= size
		}
	}
	return out
}

func (vs Values) concrete(property any, room int) (v any, size int, err error) {
	if v, size, err = vs.resolveLimited(property, room); err != nil {
		return nil, 0, err
	}
	if secret, ok := findSecret(v); ok {
		return nil, 0, secretRefused(secret)
	}
	if marker := Reserved(v); marker != "" {
		return nil, 0, refused("a value that it refers to holds the reserved form %s and cannot be passed on", marker)
	}
	return v, size, nil
}

// Outputs is a Values.Output over outputs by node id.
func Outputs(byNode map[string]map[string]any) func(model.Reference) (any, bool) {
	return func(ref model.Reference) (any, bool) {
		v, ok := byNode[ref.NodeID][ref.Output]
		return v, ok
	}
}

// evaluation is the resolution of one value.
type evaluation struct {
	values       Values
	resultBudget int // bytes that the result may still have
	textBudget   int // bytes of text that combinators may still make
}

// value resolves a part of the result.
func (e *evaluation) value(v any) (any, error) {
	found, handle, err := e.handle(v)
	if err != nil {
		return nil, err
	}
	if handle {
		if err := e.chargeResult(sizeOf(found)); err != nil {
			return nil, err
		}
		return model.Clone(found), nil
	}
	switch v := v.(type) {
	case []any:
		if err := e.chargeResult(listSize(len(v))); err != nil {
			return nil, err
		}
		out := make([]any, len(v))
		for i, item := range v {
			r, err := e.value(item)
			if err != nil {
				return nil, err
			}
			out[i] = r
		}
		return out, nil
	case map[string]any:
		if err := e.chargeResult(keysSize(v)); err != nil {
			return nil, err
		}
		out := make(map[string]any, len(v))
		for _, key := range sortedKeys(v) {
			r, err := e.value(v[key])
			if err != nil {
				return nil, err
			}
			out[key] = r
		}
		return out, nil
	}
	return v, e.chargeResult(sizeOf(v))
}

// handle is what a handle stands for, which belongs to whoever made it; false for what is
// none.
func (e *evaluation) handle(v any) (found any, handle bool, err error) {
	if ref, ok := model.AsReference(v); ok {
		found, err = e.reference(ref)
		return found, true, err
	}
	if key, ok := model.AsStackOutput(v); ok {
		found, err = e.stackOutput(key)
		return found, true, err
	}
	if t, ok := model.AsTransform(v); ok {
		found, err = e.transform(t)
		return found, true, err
	}
	if secret, ok := model.AsSecretRef(v); ok {
		if e.values.Secret == nil {
			return v, true, nil
		}
		found, err = e.secret(secret)
		return found, true, err
	}
	return nil, false, nil
}

// operand resolves what a combinator takes. Nothing of it is part of the result by itself,
// so that a handle is not copied and only texts that are made count.
func (e *evaluation) operand(v any) (any, error) {
	if found, handle, err := e.handle(v); handle {
		return found, err
	}
	switch v := v.(type) {
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			r, err := e.operand(item)
			if err != nil {
				return nil, err
			}
			out[i] = r
		}
		return out, nil
	case map[string]any:
		out := make(map[string]any, len(v))
		for _, key := range sortedKeys(v) {
			r, err := e.operand(v[key])
			if err != nil {
				return nil, err
			}
			out[key] = r
		}
		return out, nil
	}
	return v, nil
}

func (e *evaluation) reference(ref model.Reference) (any, error) {
	if e.values.Output != nil {
		if v, ok := e.values.Output(ref); ok {
			return v, nil
		}
	}
	return nil, model.Errorf(model.ProviderError, model.ClassUnknown,
		"output '%s' of %s is not known", ref.Output, ref.NodeID)
}

func (e *evaluation) stackOutput(key string) (any, error) {
	if e.values.StackOutput != nil {
		if v, ok := e.values.StackOutput(key); ok {
			return v, nil
		}
	}
	return nil, refused("output '%s' is not committed; apply stack '%s' first", key, model.StackOf(key))
}

func (e *evaluation) secret(ref model.SecretRef) (any, error) {
	value, err := e.values.Secret(ref)
	if err != nil {
		return nil, model.Errorf(model.SecretsError, model.ClassOf(err), "secret '%s' does not resolve: %w", ref.Name, err)
	}
	return value, nil
}

func (e *evaluation) transform(t model.Transform) (any, error) {
	args := make([]any, len(t.Args))
	for i, arg := range t.Args {
		v, err := e.operand(arg)
		if err != nil {
			return nil, err
		}
		if secret, ok := findSecret(v); ok {
			return nil, secretRefused(secret)
		}
		args[i] = v
	}
	switch t.Op {
	case "concat":
		return e.concat(args)
	case "join":
		return e.join(args)
	case "interpolate":
		return e.interpolate(args)
	case "index":
		return index(args)
	}
	return nil, refused("combinator '%s' does not exist", t.Op)
}

// Reserved names the first handle or sealed value in v, at any depth; "" without one.
func Reserved(v any) string {
	marker := ""
	model.Walk(v, func(v model.Value) bool {
		if marker != "" {
			return false
		}
		m, ok := v.(map[string]any)
		if !ok || len(m) != 1 {
			return true
		}
		_, sealed := m[model.KeySealed].(string)
		if sealed || model.IsHandle(v) {
			for key := range m {
				marker = key
			}
		}
		return marker == ""
	})
	return marker
}

func sortedKeys(m map[string]any) []string {
	keys := make([]string, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

func findSecret(v any) (found model.SecretRef, ok bool) {
	model.Walk(v, func(v model.Value) bool {
		if secret, is := model.AsSecretRef(v); is && !ok {
			found, ok = secret, true
		}
		return !ok
	})
	return found, ok
}

func secretRefused(secret model.SecretRef) error {
	return model.Errorf(model.SecretsError, model.ClassUser,
		"secret '%s' has no value here: no secret provider is configured", secret.Name)
}

// refused is an error that only the config's author can mend.
func refused(format string, args ...any) error {
	return model.Errorf(model.ProviderError, model.ClassUser, "%s", fmt.Sprintf(format, args...))
}
