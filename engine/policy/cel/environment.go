package cel

import (
	"fmt"
	"math"

	celgo "cel.dev/cel-go/cel"
	"cel.dev/cel-go/checker"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/env"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/ext"
)

// Variables and functions of an expression.
const (
	varChange    = "change"
	varParams    = "params"
	fnKnown      = "known"
	fnSensitive  = "sensitive"
	fnMatches    = "matches"
	stringsLevel = 5 // the version of the strings library: the set of its functions
)

// newEnvironment returns the CEL environment: the standard library without its time functions, the string extensions,
// and the variables change and params.
func newEnvironment() (*celgo.Env, error) {
	registry, err := types.NewRegistry()
	if err != nil {
		return nil, err
	}
	ask := func(name string) celgo.EnvOption {
		return celgo.Function(name, celgo.Overload(name+"_dyn", []*celgo.Type{celgo.DynType}, celgo.BoolType,
			celgo.OverloadIsNonStrict(), celgo.UnaryBinding(func(ref.Val) ref.Val {
				return types.NewErr("%s() was called past the meter", name) // metered.Exec handles the call instead
			})))
	}
	return celgo.NewCustomEnv(
		celgo.CustomTypeProvider(provider{Provider: registry}),
		celgo.CustomTypeAdapter(adapter{other: registry}),
		celgo.StdLib(celgo.StdLibSubset(standard())),
		ext.Strings(ext.StringsVersion(stringsLevel)),
		celgo.Variable(varChange, changeType),
		celgo.Variable(varParams, celgo.MapType(celgo.StringType, celgo.DynType)),
		ask(fnKnown), ask(fnSensitive),
		celgo.CrossTypeNumericComparisons(true),
		celgo.EnableErrorOnBadPresenceTest(true),
		celgo.EnableHiddenAccumulatorName(true),
		celgo.ParserExpressionSizeLimit(maxSource),
		celgo.ParserRecursionLimit(maxDepth),
		celgo.ParserErrorRecoveryLimit(1),
		celgo.ExpressionNodeLimit(maxNodes),
		celgo.ASTValidators(literals{}),
	)
}

// standard returns the subset of the standard library that does not involve time.
func standard() *env.LibrarySubset {
	subset := &env.LibrarySubset{IncludeMacros: []string{
		operators.Has, operators.All, operators.Exists, operators.ExistsOne, operators.Map, operators.Filter,
	}}
	for _, name := range []string{
		operators.Conditional, operators.LogicalAnd, operators.LogicalOr, operators.LogicalNot, operators.NotStrictlyFalse,
		operators.Equals, operators.NotEquals, operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals,
		operators.Add, operators.Subtract, operators.Multiply, operators.Divide, operators.Modulo, operators.Negate,
		operators.Index, operators.In, "size", "contains", "startsWith", "endsWith", fnMatches,
		"int", "uint", "double", "string", "bool", "type", "dyn",
	} {
		subset.IncludeFunctions = append(subset.IncludeFunctions, &env.Function{Name: name})
	}
	return subset
}

// literals is an AST validator. It rejects non-literal regular expressions, which are costly to compile at run time,
// oversized ones, and object construction.
type literals struct{}

func (literals) Name() string { return "atlantide.literals" }

func (literals) Validate(_ *celgo.Env, _ celgo.ValidatorConfig, tree *ast.AST, issues *celgo.Issues) {
	root := ast.NavigateAST(tree)
	for _, call := range ast.MatchDescendants(root, ast.FunctionMatcher(fnMatches)) {
		args := call.AsCall().Args()
		pattern := args[len(args)-1]
		var text types.String
		if pattern.Kind() == ast.LiteralKind {
			text, _ = pattern.AsLiteral().(types.String)
		}
		if text == "" {
			issues.ReportErrorAtID(pattern.ID(), "the pattern of matches() must be a literal text that is not empty")
			continue
		}
		size, err := programSize(string(text))
		switch {
		case err != nil:
			issues.ReportErrorAtID(pattern.ID(), "%s", err)
		case size > maxRegex:
			issues.ReportErrorAtID(pattern.ID(), "the pattern has %d instructions, and at most %d are taken", size, maxRegex)
		}
	}
	for _, object := range ast.MatchDescendants(root, ast.KindMatcher(ast.StructKind)) {
		issues.ReportErrorAtID(object.ID(), "objects cannot be made")
	}
}

// usualSizes supplies typical sizes of run-time values to the cost estimator.
type usualSizes struct{}

func (usualSizes) EstimateSize(node checker.AstNode) *checker.SizeEstimate {
	items := checker.SizeEstimate{Max: usualItems}
	if node.Type().IsExactType(types.StringType) {
		items.Max = usualText
	}
	return &items
}

func (usualSizes) EstimateCallCost(string, string, *checker.AstNode, []checker.AstNode) *checker.CallEstimate {
	return nil
}

// position formats a position suffix. CEL counts columns from 0 and messages from 1.
func position(line, column int) string {
	if line <= 0 || column < 0 || column == math.MaxInt {
		return ""
	}
	return fmt.Sprintf(" (line %d, col %d)", line, column+1)
}
