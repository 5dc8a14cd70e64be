package main

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// needed is the text of a flag that means something else by its absence: an empty one,
// as an unset variable of a script gives it, is refused.
type needed struct{ text *string }

func (n needed) Type() string { return "string" }

func (n needed) String() string {
	if n.text == nil {
		return ""
	}
	return *n.text
}

func (n needed) Set(text string) error {
	if text == "" {
		return errors.New("it is empty; leave the option out, or give it a value")
	}
	*n.text = text
	return nil
}

// negated is the flag that takes back what another one says; the last one counts.
type negated struct{ flag *bool }

func (n negated) String() string { return strconv.FormatBool(n.flag == nil || !*n.flag) }

func (n negated) Type() string { return "bool" }

func (n negated) Set(text string) error {
	off, err := strconv.ParseBool(text)
	if err == nil {
		*n.flag = !off
	}
	return err
}

// onOff registers a flag and the one that takes it back.
func onOff(cmd *cobra.Command, flag *bool, name, on, off string) {
	flags := cmd.Flags()
	flags.BoolVar(flag, name, *flag, on)
	flags.Var(negated{flag}, "no-"+name, off)
	flags.Lookup("no-" + name).NoOptDefVal = "true"
}

// notOneOf refuses the value of an option.
func notOneOf(option, value string, allowed []string) error {
	return model.Errorf(model.AtlantideError, model.ClassUser, "%s '%s' is not one of: %s", option, sourcetree.Shown(value), strings.Join(allowed, ", "))
}
