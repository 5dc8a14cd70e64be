package model

import "strings"

// Schemas finds resource types. It is immutable after construction.
type Schemas struct {
	providers map[string]*ProviderSchema
	types     map[string]*ResourceType
	order     []*ProviderSchema
}

// NewSchemas validates and indexes provider schemas. An invalid declaration, and a name that
// two providers claim, are a RegistryError.
func NewSchemas(providers ...*ProviderSchema) (*Schemas, error) {
	s := &Schemas{providers: map[string]*ProviderSchema{}, types: map[string]*ResourceType{}}
	sources := map[string]string{}
	for _, p := range providers {
		if s.providers[p.Name] != nil {
			return nil, Errorf(RegistryError, ClassUser, "provider '%s' is registered twice", p.Name)
		}
		if s.moduleTaken(p.Module) {
			return nil, Errorf(RegistryError, ClassUser, "provider '%s' declares the module '%s', which is taken", p.Name, p.Module)
		}
		if err := validateSchema(p); err != nil {
			return nil, err
		}
		if file := addSources(sources, p); file != "" {
			return nil, Errorf(RegistryError, ClassUser, "provider '%s' declares a second source with the file name '%s'", p.Name, file)
		}
		s.providers[p.Name] = p
		s.order = append(s.order, p)
		for _, t := range p.Types {
			s.types[t.Name] = t
		}
	}
	return s, nil
}

// moduleTaken reports whether module equals, contains or is contained in a module of the language or of another
// provider.
func (s *Schemas) moduleTaken(module string) bool {
	taken := []string{"atlantide.core", "atlantide.policy", "atlantide.components"}
	for _, p := range s.order {
		taken = append(taken, p.Module)
	}
	for _, other := range taken {
		if module != "" && (strings.HasPrefix(module+".", other+".") || strings.HasPrefix(other, module+".")) {
			return true
		}
	}
	return false
}

// addSources records a provider's sources by file name, the key under which lang caches compiled code. It returns a
// file name that is used for two different sources, or "".
func addSources(sources map[string]string, p *ProviderSchema) (clash string) {
	add := func(file, source string) {
		if known, ok := sources[file]; ok && known != source {
			clash = file
		}
		sources[file] = source
	}
	for i := range p.Helpers {
		add(p.Helpers[i].File, p.Helpers[i].Source)
	}
	for _, c := range p.Components {
		add(c.File, c.Source)
	}
	return clash
}

// Provider returns the schema of a provider, or nil.
func (s *Schemas) Provider(name string) *ProviderSchema { return s.providers[name] }

// Providers lists all schemas in registration order.
func (s *Schemas) Providers() []*ProviderSchema { return s.order }

// Type returns the schema of a resource type ("local.File"), or nil.
func (s *Schemas) Type(name string) *ResourceType { return s.types[name] }
