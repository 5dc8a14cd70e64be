package cel

import (
	"context"
	"errors"
	"slices"
	"strings"

	celgo "cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/policy"
)

// program is a compiled rule.
type program struct {
	source  Source
	budget  uint64 // of one plan
	allowed celgo.Program
	message celgo.Program // nil = the standard message
}

// session is the state of one rule while a plan is evaluated.
type session struct {
	*program
	params ref.Val
	spent  uint64
}

const (
	// maxMessage bounds what a rule says of a change, and maxExcerpt how much of the
	// expression the standard message shows; in code points.
	maxMessage = 500
	maxExcerpt = 120
)

func (p *program) bind(_ string, params map[string]any) (policy.Check, error) {
	if params == nil {
		params = map[string]any{}
	}
	s := &session{program: p, params: valueOf(params)}
	return s.check, nil
}

// check implements policy.Check. It returns an error only if ctx is done; any failure of the rule is a violation.
func (s *session) check(ctx context.Context, c *policy.Change) (string, error) {
	if s.spent > s.budget {
		return c.NodeID + ": the rule was not evaluated, since it has cost as much as it may in one plan", nil
	}
	input := &activation{change: &changeValue{Change: c}, params: s.params}
	result, err := s.run(ctx, s.allowed, input)
	if cause := ctx.Err(); cause != nil {
		return "", cause
	}
	if err != nil {
		return c.NodeID + ": the rule cannot be evaluated: " + shorten(err.Error(), maxMessage), nil
	}
	switch result := result.(type) {
	case types.Bool:
		if result == types.True {
			return "", nil
		}
	case *types.Unknown:
		return c.NodeID + ": the rule rests on a value that is " + strings.Join(slices.Compact(slices.Sorted(slices.Values(reasons(result)))), " or "), nil
	default:
		return c.NodeID + ": the rule gives neither true nor false", nil
	}
	message, err := s.violationMessage(ctx, input)
	return c.NodeID + ": " + message, err
}

// violationMessage evaluates the rule's message. It returns the default message if there is none or it yields no text.
func (s *session) violationMessage(ctx context.Context, input *activation) (string, error) {
	standard := "the rule is not met: " + shorten(strings.Join(strings.Fields(s.source.Expression), " "), maxExcerpt)
	if s.message == nil {
		return standard, nil
	}
	if result, err := s.run(ctx, s.message, input); err == nil {
		if text, ok := result.(types.String); ok && strings.TrimSpace(string(text)) != "" {
			return shorten(string(text), maxMessage), nil
		}
	}
	return standard, ctx.Err()
}

// errCost replaces the library's error, which suggests no remedy.
var errCost = errors.New("it costs more than one evaluation may; compare fewer or smaller values")

func (s *session) run(ctx context.Context, p celgo.Program, input *activation) (ref.Val, error) {
	input.work, input.nextCheck, input.done = 0, 0, ctx.Done()
	result, _, err := p.Eval(input)
	s.spent += input.work
	if err != nil && isCancelled(err) {
		return nil, errCost
	}
	return result, err
}

// activation is what an evaluation reads, and the meter of its work.
type activation struct {
	change          *changeValue
	params          ref.Val
	work, nextCheck uint64 // work done so far, and the work at which to check for cancellation next
	done            <-chan struct{}
}

// nameMeter is not a valid identifier, so no expression can read it.
const nameMeter = "@meter"

func (a *activation) ResolveName(name string) (any, bool) {
	switch name {
	case varChange:
		return a.change, true
	case varParams:
		return a.params, true
	case nameMeter:
		return a, true
	default:
		return nil, false
	}
}

func (a *activation) Parent() celgo.Activation { return nil }

// shorten escapes text for display and truncates it to limit code points.
func shorten(text string, limit int) string {
	return safetext.Clip(safetext.Line(text), limit)
}
