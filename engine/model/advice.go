package model

// Advice that only a command-line user can act on. The operator replaces each of these strings in a message with advice
// for the owner of a Stack.
const (
	AdviceSetInput  = "pass it with --var, set it under [inputs]"
	AdviceRaiseFuel = "raise the budget with --fuel or [lang] fuel"
	AdviceRefresh   = "refresh and plan again"
	AdviceCheckKey  = "the secrets_key is probably not the one that wrote this state"
)

// UnsetInputError is wrapped by the error for an input that has neither a value nor a default.
type UnsetInputError struct{ Name string }

func (e UnsetInputError) Error() string { return "input '" + e.Name + "' is not set" }
