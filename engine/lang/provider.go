package lang

import (
	"maps"

	"go.starlark.net/starlark"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// addProvider adds the module of a provider, and its submodules that export more.
func (ev *evaluation) addProvider(modules map[string]*module, p *model.ProviderSchema) {
	whole := &module{make: func() starlark.StringDict { return ev.providerNames(p) }, components: p.Components, path: p.Module}
	modules[p.Module] = whole
	for i := range p.Helpers {
		sub := p.Helpers[i].Module
		if sub == "" || modules[p.Module+"."+sub] != nil {
			continue
		}
		modules[p.Module+"."+sub] = &module{make: func() starlark.StringDict {
			names := maps.Clone(whole.table())
			ev.addHelpers(names, p, sub)
			return names
		}, components: p.Components, path: p.Module}
	}
}

// providerNames returns the classes of a provider's types and of the structured values that their fields take, its
// constants and its helpers.
func (ev *evaluation) providerNames(p *model.ProviderSchema) starlark.StringDict {
	d := starlark.StringDict{}
	for _, typ := range p.Types {
		d[typ.Class] = newResourceClass(ev, typ)
		for i := range typ.Fields {
			ev.addNested(d, &typ.Fields[i].Type)
		}
	}
	for i := range p.Constants {
		d[p.Constants[i].Name] = ev.constant(&p.Constants[i])
	}
	ev.addHelpers(d, p, "")
	return d
}

func (ev *evaluation) addNested(d starlark.StringDict, t *model.FieldType) {
	if t.Elem != nil {
		ev.addNested(d, t.Elem)
	}
	if t.Nested == nil || d.Has(t.Nested.Name) {
		return
	}
	d[t.Nested.Name] = ev.nestedClass(t.Nested)
	for i := range t.Nested.Fields {
		ev.addNested(d, &t.Nested.Fields[i].Type)
	}
}

// constant converts a schema constant to an immutable Starlark value.
func (ev *evaluation) constant(c *model.Constant) starlark.Value {
	if len(c.Members) > 0 {
		attrs := make(starlark.StringDict, len(c.Members))
		for i := range c.Members {
			attrs[c.Members[i].Name] = ev.constant(&c.Members[i])
		}
		return &class{name: c.Name, attrs: attrs}
	}
	if c.Nested != nil {
		fields := map[string]starlark.Value{}
		values, _ := c.Value.(map[string]any)
		for i := range c.Nested.Fields {
			f := &c.Nested.Fields[i]
			if v, given := values[f.Name]; given {
				fields[f.Name] = fromModel(v)
			} else {
				fields[f.Name] = fromModel(f.Default)
			}
		}
		return ev.newNested(c.Nested, fields)
	}
	return fromModel(c.Value)
}

// addHelpers adds the helpers of submodule sub, or of the provider's main module if sub is "".
func (ev *evaluation) addHelpers(d starlark.StringDict, p *model.ProviderSchema, sub string) {
	for i := range p.Helpers {
		if h := &p.Helpers[i]; h.Module == sub {
			d[h.Name] = ev.helper(p.Module, h)
		}
	}
}
