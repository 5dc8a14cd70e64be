package main

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// nonEmptyValue is a string flag that refuses an empty value. An unset variable in a script must not
// silently select the default.
type nonEmptyValue struct{ text *string }

func (n nonEmptyValue) Type() string { return "string" }

func (n nonEmptyValue) String() string {
	if n.text == nil {
		return ""
	}
	return *n.text
}

func (n nonEmptyValue) Set(text string) error {
	if text == "" {
		return errors.New("it is empty; leave the option out, or give it a value")
	}
	*n.text = text
	return nil
}

// negatedValue is the --no-NAME form of a boolean flag. The last one on the command line wins.
type negatedValue struct{ flag *bool }

func (n negatedValue) String() string { return strconv.FormatBool(n.flag == nil || !*n.flag) }

func (n negatedValue) Type() string { return "bool" }

func (n negatedValue) Set(text string) error {
	off, err := strconv.ParseBool(text)
	if err == nil {
		*n.flag = !off
	}
	return err
}

// registerNegatable adds --NAME and --no-NAME, with the usage texts on and off.
func registerNegatable(cmd *cobra.Command, flag *bool, name, on, off string) {
	flags := cmd.Flags()
	flags.BoolVar(flag, name, *flag, on)
	flags.Var(negatedValue{flag}, "no-"+name, off)
	flags.Lookup("no-" + name).NoOptDefVal = "true"
}

// notOneOf returns the error for a value that an option does not allow.
func notOneOf(option, value string, allowed []string) error {
	return model.Errorf(model.AtlantideError, model.ClassUser, "%s '%s' is not one of: %s", option, sourcetree.Shown(value), strings.Join(allowed, ", "))
}

// tagsValue is a repeatable KEY=VALUE flag. Unlike pflag's own map it does not split at commas.
type tagsValue map[string]string

func (*tagsValue) Type() string { return "tag" }

func (*tagsValue) String() string { return "" }

func (v *tagsValue) Set(text string) error {
	key, value, found := strings.Cut(text, "=")
	if !found || key == "" {
		return errors.New("write it as KEY=VALUE")
	}
	if *v == nil {
		*v = tagsValue{}
	}
	(*v)[key] = value
	return nil
}
