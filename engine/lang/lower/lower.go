// Package lower translates the syntax tree of a config into that of go.starlark.net.
//
// It is the only package that knows both trees. Every construct with Python-specific semantics (operators, attributes,
// subscripts, iteration, calls, displays) becomes a call of an intrinsic: a predeclared name that starts with "%" and
// that package lang supplies. Starlark handles only control flow, frames and closures. The package must never know a
// value.
package lower

import (
	"strconv"

	star "go.starlark.net/syntax"

	"github.com/atlantide-org/atlantide-operator/engine/lang/syntax"
)

// Intrinsics that a lowered file calls. No name in a config can start with "%". Binary, Unary and Compare return the
// names for operators.
const (
	Undefined   = "%undefined" // (name): a name that is bound nowhere
	ChargeValue = "%charge"    // (v): charges for a new list, tuple or function and returns it
	Frame       = "%frame"     // (slots, held): charges for a frame and returns True
	Unset       = "%unset"     // value of a local that was not assigned yet
	IsSet       = "%isset"     // (v): v is not Unset
	Builtin     = "%builtin"   // (name): the builtin of that name
	GetAttr     = "%getattr"   // (x, name)
	GetItem     = "%getitem"   // (x, key)
	Store       = "%store"     // (value, x, key): x[key] = value
	Rebind      = "%rebind"    // (x, name, op, param, own): returns x, the old value in a compound assignment; param: name is a parameter; own: the function has assigned it
	Slice       = "%slice"     // (lower, upper, step)
	Iter        = "%iter"      // (x): what a for statement walks
	Collect     = "%collect"   // (x): what a comprehension walks
	Unpack      = "%unpack"    // (x, count, index of the starred target or -1)
	Call        = "%call"      // (f, args…, k=v…)
	Apply       = "%apply"     // (f, args, [(k, v)…]): a call with a starred or a long argument list
	Chain       = "%chain"     // (items…): all items in one sequence
	Set         = "%set"       // (list)
	Dict        = "%dict"      // ([(k, v)…])
	Format      = "%format"    // (x, conversion, spec)
	Join        = "%join"      // (list of texts)
	Enter       = "%enter"     // (manager): the value that "as" binds
	Exit        = "%exit"      // (manager)
	Import      = "%import"    // (module with its leading dots, name)
	Base        = "%base"      // (class name, base)
	Field       = "%field"     // (class name, field, type, nullable[, default])
	Schema      = "%schema"    // (class name, base, fields)
	Ellipsis    = "%ellipsis"  // the value of "..."
	Bytes       = "%bytes"     // (text)
	Component   = "%component" // (class name, base, [(kind of member, name, value)…])
	Super       = "%super"     // (class, self): the __init__ of the class's base, bound to self
	SetAttr     = "%setattr"   // (value, x, name): x.name = value
	Raise       = "%raise"     // (error class, text)
)

// BinaryOps, UnaryOps and CompareOps are the operators that can occur.
var (
	BinaryOps  = []string{"+", "-", "*", "/", "//", "%", "**", "<<", ">>", "&", "|", "^"}
	UnaryOps   = []string{"-", "+", "~"}
	CompareOps = []string{"<", "<=", ">", ">=", "==", "!=", "in", "not in", "is", "is not"}
)

// Binary returns the name of a binary operator's function.
func Binary(op string) string { return "%binary " + op }

// Unary returns the name of a unary operator's function.
func Unary(op string) string { return "%unary " + op }

// Compare returns the name of a comparison's function.
func Compare(op string) string { return "%compare " + op }

// options is the Starlark dialect of a lowered file.
var options = star.FileOptions{Set: true, TopLevelControl: true, GlobalReassign: true, Recursion: true}

// maxArgs is how many positional or keyword arguments a Starlark call may have;
// a longer call goes through Apply.
const maxArgs = 250

// NodeBytes is the memory cost of one lowered node, including its source node and its bytecode.
const NodeBytes = 256

// File lowers a checked module and returns the number of nodes produced. builtin reports whether a name is predeclared.
// The result can be much larger than the source, for example for a return inside many with blocks; ok is false if it
// exceeds limit nodes.
func File(m *syntax.Module, filename string, builtin func(name string) bool, limit int) (file *star.File, nodes int, ok bool) {
	l := &lowerer{file: filename, builtin: builtin, limit: limit}
	defer func() {
		switch r := recover().(type) {
		case nil:
		case tooLarge:
			file, nodes, ok = nil, l.nodes, false
		default:
			panic(r)
		}
	}()
	l.push(scopeModule)
	l.collect(m.Body)
	body, _ := l.block(m.Body)
	opts := options
	file = &star.File{Path: filename, Stmts: append(l.prologue(), body...), Options: &opts}
	return file, l.nodes, true
}

// tooLarge is the panic value that File recovers when the node limit is exceeded.
type tooLarge struct{}

type lowerer struct {
	file    string
	builtin func(string) bool

	scope    *scope
	frame    frame
	limit    int // of nodes
	nodes    int // so far
	names    int // unique names handed out
	closures int // lambdas emitted that may outlive the expression they stand in
	method   method
}

// frame tracks the open context managers and loops of a function, which break, continue and return must unwind.
type frame struct {
	managers []string // temporaries of the open managers, innermost last
	loops    []loop
}

type loop struct {
	broken   string // flag to set before break; "" without an else
	managers int    // how many managers were open outside of the loop
}

// prologue declares the module's names. A builtin that the module rebinds starts with the builtin's value. Other names
// are declared without being assigned, because Starlark's resolver reads the top level in order.
func (l *lowerer) prologue() []star.Stmt {
	var declared, stmts []star.Stmt
	for _, v := range l.scope.order {
		if l.builtin(v.name) {
			stmts = append(stmts, l.assign(syntax.Pos{}, l.ident(syntax.Pos{}, v.name), l.call(syntax.Pos{}, Builtin, l.text(syntax.Pos{}, v.name))))
		} else {
			declared = append(declared, l.assign(syntax.Pos{}, l.ident(syntax.Pos{}, v.name), l.ident(syntax.Pos{}, "None")))
		}
	}
	if declared != nil {
		stmts = append(stmts, &star.IfStmt{If: l.pos(syntax.Pos{}), Cond: l.ident(syntax.Pos{}, "False"), True: declared})
	}
	return stmts
}

// temp returns a fresh name.
func (l *lowerer) temp() string {
	l.names++
	return "%t" + strconv.Itoa(l.names)
}

func (l *lowerer) count() {
	if l.nodes++; l.nodes > l.limit {
		panic(tooLarge{})
	}
}

// pos converts a position. Every node needs one, so it also counts the node.
func (l *lowerer) pos(p syntax.Pos) star.Position {
	l.count()
	return star.MakePosition(&l.file, int32(p.Line), int32(p.Col))
}

func (l *lowerer) ident(p syntax.Pos, name string) *star.Ident {
	return &star.Ident{NamePos: l.pos(p), Name: name}
}

func (l *lowerer) text(p syntax.Pos, s string) star.Expr {
	return &star.Literal{Token: star.STRING, TokenPos: l.pos(p), Value: s}
}

func (l *lowerer) number(p syntax.Pos, n int) star.Expr {
	return &star.Literal{Token: star.INT, TokenPos: l.pos(p), Value: int64(n)}
}

func (l *lowerer) truth(p syntax.Pos, b bool) star.Expr {
	if b {
		return l.ident(p, "True")
	}
	return l.ident(p, "False")
}

// call calls a predeclared function; an error in it is reported at p.
func (l *lowerer) call(p syntax.Pos, name string, args ...star.Expr) *star.CallExpr {
	return &star.CallExpr{Fn: l.ident(p, name), Lparen: l.pos(p), Args: args}
}

func (l *lowerer) list(p syntax.Pos, items []star.Expr) star.Expr {
	return &star.ListExpr{Lbrack: l.pos(p), List: items}
}

func (l *lowerer) tuple(p syntax.Pos, items []star.Expr) star.Expr {
	return &star.TupleExpr{Lparen: l.pos(p), List: items}
}

func (l *lowerer) assign(p syntax.Pos, target, value star.Expr) star.Stmt {
	return &star.AssignStmt{OpPos: l.pos(p), Op: star.EQ, LHS: target, RHS: value}
}
