package cel

import (
	"errors"
	"slices"

	celgo "cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"
)

// metered is a call that is charged in advance for all the data that it will read or allocate.
//
// CEL's own cost limit is not used. Its tracker is quadratic in the number of iterations, charges a call only after it
// returns, and counts only the top level of a container, so one comparison of deeply shared lists could run unbounded.
// The walk that measures a value here also finds nested unknowns, which CEL's equality would treat as unequal.
type metered struct {
	interpreter.InterpretableCall
	args      []interpreter.InterpretableV2
	nonStrict bool // accepts unknown arguments
	call      operation
}

// operation performs a call. No argument is an error, and none is unknown unless the call is non-strict.
type operation func(a *activation, args []ref.Val) ref.Val

// Exec evaluates the arguments and does the call.
func (m *metered) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	args := make([]ref.Val, len(m.args))
	var unknowns *types.Unknown
	for i, arg := range m.args {
		v := arg.Exec(frame)
		if types.IsError(v) {
			return v
		}
		if !m.nonStrict {
			unknowns, _ = types.MaybeMergeUnknowns(v, unknowns)
		}
		args[i] = v
	}
	if unknowns != nil {
		return unknowns
	}
	meter := meterOf(frame)
	meter.charge(1)
	return types.LabelErrNode(m.ID(), m.call(meter, args))
}

// Eval is Exec for callers of the older interface.
func (m *metered) Eval(vars interpreter.Activation) ref.Val { return m.Exec(interpreter.AsFrame(vars)) }

// step wraps any other node of an expression and charges it a fixed number of units.
type step struct {
	interpreter.InterpretableV2
	units uint64
}

func (s *step) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	meterOf(frame).charge(s.units)
	return s.InterpretableV2.Exec(frame)
}

func (s *step) Eval(vars interpreter.Activation) ref.Val { return s.Exec(interpreter.AsFrame(vars)) }

// attribute is like step for attributes, to which the library later adds qualifiers.
type attribute struct {
	interpreter.InterpretableAttribute
}

func (s *attribute) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	meterOf(frame).charge(1)
	return s.InterpretableAttribute.Exec(frame)
}

func (s *attribute) Eval(vars interpreter.Activation) ref.Val {
	return s.Exec(interpreter.AsFrame(vars))
}

func meterOf(frame *interpreter.ExecutionFrame) *activation {
	found, _ := frame.ResolveName(nameMeter)
	return found.(*activation) // session.run always passes an *activation
}

// meter returns a decorator that charges every node of an expression and folds constant lists.
func meter(env *celgo.Env) interpreter.InterpretableDecoratorV2 {
	return func(i interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
		switch i := i.(type) {
		case *attribute, interpreter.InterpretableConst:
			return i, nil
		case interpreter.InterpretableAttribute:
			return &attribute{i}, nil
		case interpreter.InterpretableConstructor:
			if made := constant(env, i); made != nil {
				return made, nil
			}
			return &step{i, uint64(1 + len(i.InitVals()))}, nil
		case interpreter.InterpretableCall:
			call, err := meteredOperation(env, i)
			if call == nil || err != nil {
				return &step{i, 1}, err
			}
			asks := i.Function() == fnKnown || i.Function() == fnSensitive
			return &metered{InterpretableCall: i, args: i.Args(), nonStrict: asks, call: call}, nil
		default:
			return &step{i, 1}, nil
		}
	}
}

// constant folds a list of constants. It returns nil for any other constructor.
func constant(env *celgo.Env, made interpreter.InterpretableConstructor) interpreter.InterpretableV2 {
	if made.Type() != types.ListType {
		return nil
	}
	items := make([]ref.Val, len(made.InitVals()))
	for i, item := range made.InitVals() {
		value, ok := item.(interpreter.InterpretableConst)
		if !ok {
			return nil
		}
		items[i] = value.Value()
	}
	return interpreter.NewConstValue(made.ID(), types.NewRefValList(env.CELTypeAdapter(), items))
}

// meteredOperation returns the metered implementation of a call, or nil if its cost does not depend on its arguments.
func meteredOperation(env *celgo.Env, call interpreter.InterpretableCall) (operation, error) {
	switch call.Function() {
	case operators.Equals:
		return func(a *activation, args []ref.Val) ref.Val { return a.equal(args[0], args[1]) }, nil
	case operators.NotEquals:
		return func(a *activation, args []ref.Val) ref.Val {
			equal := a.equal(args[0], args[1])
			if b, ok := equal.(types.Bool); ok {
				return !b
			}
			return equal
		}, nil
	case operators.In:
		return func(a *activation, args []ref.Val) ref.Val { return a.contains(args[1], args[0]) }, nil
	case operators.Add:
		return func(a *activation, args []ref.Val) ref.Val { return a.add(args[0], args[1]) }, nil
	case fnKnown:
		return func(a *activation, args []ref.Val) ref.Val { return types.Bool(a.walk(args[0]) == nil) }, nil
	case fnSensitive:
		return func(a *activation, args []ref.Val) ref.Val {
			found := a.walk(args[0])
			return types.Bool(found != nil && slices.Contains(reasons(found), whySensitive))
		}, nil
	case fnMatches:
		return matchesOperation(call)
	case "size":
		return func(a *activation, args []ref.Val) ref.Val { return a.size(args[0]) }, nil
	case "replace", "join", "format", "indexOf", "lastIndexOf", "split", "contains", "startsWith", "endsWith",
		"charAt", "substring", "lowerAscii", "upperAscii", "trim", "reverse", "strings.quote",
		"int", "uint", "double", "bool", "string":
		return stringOperation(env, call)
	}
	return nil, nil
}

func (a *activation) equal(l, r ref.Val) ref.Val {
	if u := types.MergeUnknowns(a.walk(l), a.walk(r)); u != nil {
		return u
	}
	return types.Equal(l, r)
}

// contains implements the in operator for map keys and list elements. A match is true even if other elements are
// unknown.
func (a *activation) contains(container, wanted ref.Val) ref.Val {
	if m, ok := container.(traits.Mapper); ok {
		return m.Contains(wanted)
	}
	l, ok := container.(traits.Lister)
	if !ok {
		return types.MaybeNoSuchOverloadErr(container)
	}
	u := types.MergeUnknowns(a.walk(container), a.walk(wanted))
	if found := l.Contains(wanted); found == types.True || u == nil {
		return found
	}
	return u
}

// size implements size(). Only strings are charged, because their characters must be counted.
func (a *activation) size(v ref.Val) ref.Val {
	sizer, ok := v.(traits.Sizer)
	if !ok {
		return types.MaybeNoSuchOverloadErr(v)
	}
	if text, ok := v.(types.String); ok {
		a.charge(length(text) / chunk)
	}
	return sizer.Size()
}

func (a *activation) add(l, r ref.Val) ref.Val {
	adder, ok := l.(traits.Adder)
	if !ok {
		return types.MaybeNoSuchOverloadErr(l)
	}
	a.bounded(length(l) + length(r))
	return adder.Add(r)
}

// length returns the bytes of a text or the elements of a list.
func length(v ref.Val) uint64 {
	switch v := v.(type) {
	case types.String:
		return uint64(len(v))
	case types.Bytes:
		return uint64(len(v))
	case traits.Lister:
		n, _ := v.Size().(types.Int)
		return uint64(n)
	}
	return 1
}

// bounded aborts the evaluation if a string or list of this size would exceed maxText.
func (a *activation) bounded(size uint64) {
	if size > maxText {
		a.charge(maxWork)
	}
}

const (
	// chunk is the number of string bytes per unit of work.
	chunk = 64
	// maxWalk bounds how deep values are nested.
	maxWalk = 200
)

// charge adds work, and aborts the evaluation if it exceeds maxWork or was cancelled. It panics, because an expression
// could absorb an ordinary error with ||.
func (a *activation) charge(work uint64) {
	a.work += work
	if a.work >= maxWork {
		panic(interpreter.EvalCancelledError{Cause: interpreter.CostLimitExceeded, Message: "too much work"})
	}
	if a.work < a.nextCheck {
		return
	}
	a.nextCheck = a.work + cancelCheckEvery
	select {
	case <-a.done:
		panic(interpreter.EvalCancelledError{Cause: interpreter.ContextCancelled, Message: "the plan ended"})
	default:
	}
}

// walk charges for all the contents of v and returns the unknowns in it.
func (a *activation) walk(v ref.Val) *types.Unknown { return a.walkDown(v, 0) }

func (a *activation) walkDown(v ref.Val, depth int) *types.Unknown {
	a.charge(1)
	if depth > maxWalk {
		a.charge(maxWork)
	}
	var found *types.Unknown
	switch v := v.(type) {
	case *types.Unknown:
		return v
	case types.String, types.Bytes:
		a.charge(length(v) / chunk)
	case traits.Mapper:
		for it := v.Iterator(); it.HasNext() == types.True; {
			key := it.Next()
			a.charge(1 + length(key)/chunk)
			found = types.MergeUnknowns(found, a.walkDown(v.Get(key), depth+1))
		}
	case traits.Lister:
		for it := v.Iterator(); it.HasNext() == types.True; {
			found = types.MergeUnknowns(found, a.walkDown(it.Next(), depth+1))
		}
	}
	return found
}

func isCancelled(err error) bool {
	cancelled, ok := errors.AsType[interpreter.EvalCancelledError](err)
	return ok && cancelled.Cause == interpreter.CostLimitExceeded
}
