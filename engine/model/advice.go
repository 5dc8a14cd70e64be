package model

// Parts of messages that only a user of the command line can act on. They have names so
// that the operator can replace each with what the owner of a Stack can do.
const (
	AdviceSetInput  = "pass it with --var, set it under [inputs]"
	AdviceRaiseFuel = "raise the budget with --fuel or [lang] fuel"
	AdviceRefresh   = "refresh and plan again"
	AdviceCheckKey  = "the secrets_key is probably not the one that wrote this state"
)

// UnsetInputError is in the chain of the error about an input with neither a value nor a default.
type UnsetInputError struct{ Name string }

func (e UnsetInputError) Error() string { return "input '" + e.Name + "' is not set" }
