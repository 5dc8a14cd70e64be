package lower

import (
	star "go.starlark.net/syntax"

	"github.com/atlantide-org/atlantide-operator/engine/lang/syntax"
)

// A scope holds the names of a module, function or comprehension.
//
// A function reads the outer variable until it assigns its own (LX-3), whereas in Starlark a local is local throughout.
// A local that may be read before assignment therefore starts as Unset, and each such read falls back to the outer
// name. The local is renamed so that it does not shadow the outer one.
type scope struct {
	kind   scopeKind
	parent *scope
	vars   map[string]*variable
	order  []*variable // in order of declaration

	// In a function, the variables that are definitely assigned at this point. trail lists them in order, so that
	// leaving a branch can undo its assignments.
	assigned map[*variable]bool
	trail    []*variable

	free map[*variable]bool // variables of outer functions that this one reads
}

type scopeKind int

const (
	scopeModule scopeKind = iota
	scopeFunction
	scopeComprehension
	scopeClass // a component class; visible in its body but not in nested scopes
)

type variable struct {
	name       string // in the config
	lowered    string // in the lowered tree
	param      bool
	maybeUnset bool          // some read may come before the assignment
	idents     []*star.Ident // to rename, once maybeUnset is known
}

func (l *lowerer) push(kind scopeKind) {
	l.scope = &scope{kind: kind, parent: l.scope, vars: map[string]*variable{}, assigned: map[*variable]bool{}}
}

func (l *lowerer) pop() { l.scope = l.scope.parent }

func (s *scope) declare(name, lowered string) *variable {
	v := s.vars[name]
	if v == nil {
		v = &variable{name: name, lowered: lowered}
		s.vars[name] = v
		s.order = append(s.order, v)
	}
	return v
}

func (s *scope) markAssigned(v *variable) {
	if s.kind == scopeFunction && !s.assigned[v] {
		s.assigned[v] = true
		s.trail = append(s.trail, v)
	}
}

// undoAssignments forgets the assignments after a mark of the trail and returns them.
func (s *scope) undoAssignments(mark int) []*variable {
	gone := append([]*variable(nil), s.trail[mark:]...)
	for _, v := range gone {
		delete(s.assigned, v)
	}
	s.trail = s.trail[:mark]
	return gone
}

// bind returns the identifier that assigns name in the current function or module.
func (l *lowerer) bind(p syntax.Pos, name string) *star.Ident {
	v := l.scope.vars[name]
	l.scope.markAssigned(v)
	return l.use(p, v)
}

// capture counts a captured variable as one node in each function between its scope and the current one, since each
// closure carries it.
func (l *lowerer) capture(from *scope, v *variable) {
	if from.kind == scopeModule {
		return
	}
	for s := l.scope; s != from; s = s.parent {
		if s.kind != scopeFunction {
			continue
		}
		if s.free[v] {
			return
		}
		if s.free == nil {
			s.free = map[*variable]bool{}
		}
		s.free[v] = true
		l.count()
	}
}

func (l *lowerer) use(p syntax.Pos, v *variable) *star.Ident {
	id := l.ident(p, v.lowered)
	v.idents = append(v.idents, id)
	return id
}

// read returns the expression that reads name.
func (l *lowerer) read(p syntax.Pos, name string) star.Expr { return l.readFrom(l.scope, p, name) }

func (l *lowerer) readFrom(s *scope, p syntax.Pos, name string) star.Expr {
	for ; s != nil; s = s.parent {
		v := s.vars[name]
		switch {
		case v == nil || s.kind == scopeClass && s != l.scope:
			continue
		case s.kind != scopeFunction || v.param || s.assigned[v]:
			l.capture(s, v)
			return l.use(p, v)
		}
		l.capture(s, v)
		v.maybeUnset = true
		return &star.CondExpr{
			If:    l.pos(p),
			Cond:  l.call(p, IsSet, l.use(p, v)),
			True:  l.use(p, v),
			False: l.readFrom(s.parent, p, name),
		}
	}
	if l.builtin(name) {
		return l.ident(p, name)
	}
	return l.call(p, Undefined, l.text(p, name))
}

// initLocals renames the possibly unassigned locals of a finished function and returns the statements that initialize them.
func (l *lowerer) initLocals() []star.Stmt {
	var stmts []star.Stmt
	for _, v := range l.scope.order {
		if !v.maybeUnset {
			continue
		}
		v.lowered += l.temp() // "x%t7": what follows "%" is not part of the name
		for _, id := range v.idents {
			id.Name = v.lowered
		}
		stmts = append(stmts, l.assign(syntax.Pos{}, l.ident(syntax.Pos{}, v.lowered), l.ident(syntax.Pos{}, Unset)))
	}
	return stmts
}

// collect declares every name that these statements assign in their own scope.
func (l *lowerer) collect(body []syntax.Stmt) {
	for _, s := range body {
		switch s := s.(type) {
		case *syntax.Assign:
			for _, t := range s.Targets {
				l.collectTarget(t)
			}
		case *syntax.AugAssign:
			l.collectTarget(s.Target)
		case *syntax.AnnAssign:
			if s.Value != nil {
				l.collectTarget(s.Target)
			}
		case *syntax.For:
			l.collectTarget(s.Target)
			l.collect(s.Body)
			l.collect(s.Orelse)
		case *syntax.If:
			l.collect(s.Body)
			l.collect(s.Orelse)
		case *syntax.With:
			for _, item := range s.Items {
				l.collectTarget(item.Target)
			}
			l.collect(s.Body)
		case *syntax.FunctionDef:
			l.scope.declare(s.Name, s.Name)
		case *syntax.ClassDef:
			l.scope.declare(s.Name, s.Name)
		case *syntax.ImportFrom:
			for _, a := range s.Names {
				l.scope.declare(boundName(a), boundName(a))
			}
		}
	}
}

func (l *lowerer) collectTarget(t syntax.Expr) {
	switch t := t.(type) {
	case *syntax.Name:
		l.scope.declare(t.Name, t.Name)
	case *syntax.Starred:
		l.collectTarget(t.Value)
	case *syntax.Tuple:
		for _, e := range t.Elts {
			l.collectTarget(e)
		}
	case *syntax.List:
		for _, e := range t.Elts {
			l.collectTarget(e)
		}
	}
}

func boundName(a syntax.Alias) string {
	if a.As != "" {
		return a.As
	}
	return a.Name
}
