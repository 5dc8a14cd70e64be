// Package cel implements policy rules written in CEL. It owns what an expression may read of a pending change, its cost
// limits, and how its result becomes a verdict.
//
// It must never know who wrote a rule or what the rule is bound to. No other package imports the CEL library.
//
// An expression has two variables. params holds the binding's parameters. change has the fields nodeId, action, stack,
// type, changedFields, conditional, desired and prior. The last two hold symbolic properties; desired is unset for a
// delete and prior for a create. A change is allowed only if the expression is true. False, an error, a missing field
// and an exceeded limit are all violations.
//
// A property is unknown in an expression if it is resolved only at apply (a reference, a combinator, another stack's
// output) or is sensitive (a secret handle, a sealed value, any value of a sensitive field). Anything computed from it
// is unknown too, unless the other operand decides the result, as in `false && x` or `true || x`. known(x) and
// sensitive(x) test for these cases at any depth. For a key with an unknown value, `"key" in map` is true and has() is
// unknown.
package cel

import (
	"strings"
	"sync"
	"unicode/utf8"

	celgo "cel.dev/cel-go/cel"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/policy"
)

// Compiler compiles rules and caches the programs. It is safe for concurrent use.
type Compiler struct {
	env      *celgo.Env
	planWork uint64 // per-plan budget of each program

	mu    sync.Mutex
	known map[string]*program // by digest
}

// Source is a rule as it is written.
type Source struct {
	Expression string // a bool: whether the change is allowed
	Message    string // a string, evaluated for a violation; "" = the default message
}

const (
	// maxSource limits an expression, in bytes. maxCached limits the number of cached programs.
	maxSource = 8 << 10
	maxCached = 1024
	// maxWork limits one evaluation, in steps and values visited. planWork limits all evaluations of one rule in one
	// plan. cancelCheckEvery is the work between checks for cancellation.
	maxWork          = 100_000
	planWork         = 20_000_000
	cancelCheckEvery = 1000
	// An expression whose cost in the units of CEL may exceed maxCost, for lists of
	// usualItems and texts of usualText, is refused when it is compiled.
	maxCost    = 300_000
	usualItems = 100
	usualText  = 1000
	// maxNodes and maxDepth bound the parsed expression, maxRegex the instructions of a
	// compiled pattern.
	maxNodes = 2000
	maxDepth = 60
	maxRegex = 500
)

// NewCompiler makes a compiler.
func NewCompiler() (*Compiler, error) {
	env, err := newEnvironment()
	if err != nil {
		return nil, model.Errorf(model.AtlantideError, model.ClassUnknown, "the environment of CEL rules cannot be made: %w", err)
	}
	return &Compiler{env: env, planWork: planWork, known: map[string]*program{}}, nil
}

// Compile returns the policy for a source, and its digest. An expression that does not compile, has the wrong type or
// costs too much is a PolicyConfigError.
func (c *Compiler) Compile(s Source) (demanded policy.Policy, digest string, err error) {
	if err := s.validate(); err != nil {
		return nil, "", err
	}
	digest, err = ir.PrefixedDigest(map[string]any{"expression": s.Expression, "message": s.Message})
	if err != nil {
		return nil, "", err
	}
	digest = "cel:" + digest
	p := c.lookUp(digest)
	if p == nil {
		if p, err = c.compile(s); err != nil {
			return nil, "", err
		}
		c.keep(digest, p)
	}
	return p.bind, digest, nil
}

func (s Source) validate() error {
	for _, text := range []string{s.Expression, s.Message} {
		if len(text) > maxSource {
			return refused("a CEL expression has %d bytes, and at most %d are taken", len(text), maxSource)
		}
		if !utf8.ValidString(text) {
			return refused("a CEL expression is not UTF-8")
		}
	}
	if strings.TrimSpace(s.Expression) == "" {
		return refused("the CEL expression is empty; it must say when a change is allowed")
	}
	return nil
}

func (c *Compiler) lookUp(digest string) *program {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known[digest]
}

// keep caches a program. A full cache is cleared, which does not affect programs in use.
func (c *Compiler) keep(digest string, p *program) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.known) >= maxCached {
		clear(c.known)
	}
	c.known[digest] = p
}

func (c *Compiler) compile(s Source) (*program, error) {
	p := &program{source: s, budget: c.planWork}
	var err error
	if p.allowed, err = c.program(s.Expression, celgo.BoolType, "the expression"); err != nil {
		return nil, err
	}
	if s.Message != "" {
		p.message, err = c.program(s.Message, celgo.StringType, "the message expression")
	}
	return p, err
}

func (c *Compiler) program(text string, wants *celgo.Type, what string) (made celgo.Program, err error) {
	// The library has panicked on sources that are merely wrong; a rule must not be able
	// to end the process.
	defer func() {
		if cause := recover(); cause != nil {
			made, err = nil, refused("%s does not compile: %v", what, cause)
		}
	}()
	ast, issues := c.env.Compile(text)
	if err := issues.Err(); err != nil {
		return nil, refused("%s does not compile: %s", what, firstIssue(issues))
	}
	if !ast.OutputType().IsExactType(wants) {
		return nil, refused("%s must give a %s, and gives a %s", what, wants, ast.OutputType())
	}
	estimate, err := c.env.EstimateCost(ast, usualSizes{})
	if err != nil {
		return nil, refused("the cost of %s cannot be estimated: %s", what, err)
	}
	if estimate.Max > maxCost {
		return nil, refused("%s costs too much: up to %d for lists of %d items and texts of %d characters, and at most %d is taken; nest fewer loops",
			what, estimate.Max, usualItems, usualText, uint64(maxCost))
	}
	made, err = c.env.Program(ast, celgo.CustomDecoratorV2(meter(c.env)))
	if err != nil {
		return nil, refused("%s cannot be run: %s", what, err)
	}
	return made, nil
}

// firstIssue returns the message and position of the first error, on one line.
func firstIssue(issues *celgo.Issues) string {
	all := issues.Errors()
	if len(all) == 0 {
		return "it is not understood"
	}
	text, _, _ := strings.Cut(all[0].Message, "\n")
	return text + position(all[0].Location.Line(), all[0].Location.Column())
}

func refused(format string, args ...any) *model.Error {
	err := model.Errorf(model.PolicyConfigError, model.ClassUser, format, args...)
	err.Message = shorten(err.Message, maxMessage)
	return err
}
