package diagnostic

import "github.com/atlantide-org/atlantide-operator/engine/model"

// ruleText describes a diagnostic code, for the rules of a SARIF log.
func ruleText(code model.Kind) string {
	switch code {
	case model.LanguageError:
		return "The config is not Atlas-lang, or its evaluation failed"
	case model.FuelExhaustedError:
		return "The evaluation takes more steps than it may"
	case model.IRError:
		return "A value cannot be part of the compiled config"
	case model.RegistryError:
		return "A declaration conflicts with another, or names what does not exist"
	case model.CycleError:
		return "Resources depend on one another in a circle"
	case model.StackOutputCycleError:
		return "Stack outputs refer to one another in a circle"
	case model.ComponentError:
		return "A component cannot be used, or is not what its lock pins"
	case model.PolicyConfigError:
		return "A policy is declared wrongly"
	case model.InterruptedRunError:
		return "The run was interrupted"
	case model.HandleInText:
		return "A handle was written into a text, which holds its name and not its value"
	case model.HandleInCondition:
		return "A handle was asked what only its value could tell, which is known at apply"
	case model.AssignmentIsLocal:
		return "A compound assignment changes a name of the function only"
	case model.PolicyWithoutEffect:
		return "A policy is enforced in a way that judges nothing, or not what was meant"
	case model.IgnoredFieldUnknown:
		return "A change to be ignored names no field of the resource's type"
	case model.UnreadInput:
		return "An input was given that the config does not read"
	case model.MistypedInput:
		return "An input was given as text in place of something else"
	case model.PolicyViolationError:
		return "A mandatory policy objects to the plan"
	}
	return "The command failed"
}
