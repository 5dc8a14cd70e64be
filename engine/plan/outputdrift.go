package plan

import (
	"fmt"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
)

// outputDrift returns warnings for rows whose refreshed outputs differ from those that their inputs
// imply. Such a resource was changed out of band. The diff cannot see that, because the inputs
// still match the config and the refresh recorded the live outputs (RF-9).
func (p *Plan) outputDrift(s Secrets) []string {
	var warnings []string
	var values *Values
	for i := range p.Changes {
		c := &p.Changes[i]
		if c.Action != Noop || c.Desired == nil || c.Prior == nil || len(c.Prior.RefreshedOutputs) == 0 {
			continue
		}
		schema := schemaOf(p.schemas, c.Prior.Type)
		if schema == nil {
			continue
		}
		if values == nil {
			v := p.priorValues(s)
			values = &v
		}
		inputs := RecordedInputs(c.Prior, *values, s.Digests)
		for _, output := range c.Prior.RefreshedOutputs {
			given, known := schema.Derived(output, inputs)
			found, err := values.Resolve(c.Prior.Outputs[output])
			if known && err == nil && !ir.Equal(given, found) {
				warnings = append(warnings, fmt.Sprintf("%s: it was changed elsewhere, since its %s is not what its inputs give; 'apply --replace %s' makes it anew",
					c.NodeID, output, c.NodeID))
			}
		}
	}
	return warnings
}
