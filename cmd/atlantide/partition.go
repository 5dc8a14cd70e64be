package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// maxListedStacks bounds the Stacks that a refusal lists.
const maxListedStacks = 20

// choosePartition points the target at the Stack that --stack names. Without that option it refuses
// a database that only an operator uses, which would otherwise look like an empty state.
//
// A Stack gets no lock here; see joinOperator.
func (t *target) choosePartition(ctx context.Context, stack string) error {
	found, err := t.store.StackPartitions(ctx, stack, maxListedStacks+1)
	switch {
	case err != nil:
		return err
	case stack == "":
		return t.refuseOperatorState(ctx, found)
	case len(found) == 0:
		all, err := t.store.StackPartitions(ctx, "", maxListedStacks+1)
		return cmp.Or(err, t.refuseWithStacks(fmt.Sprintf("has no Stack %+.320q", stack), all, "--stack takes NAMESPACE/NAME, or the id of a partition"))
	case len(found) > 1 && (found[0].Ended != "" || found[1].Ended == ""): // a single live partition wins over orphaned ones
		return t.refuseWithStacks("has several partitions of that name", found, "give --stack the id of one")
	}
	t.Partition, t.Label = found[0].ID, t.Label+", Stack "+stackText(&found[0])
	t.stack, t.Locker, t.Identities = &found[0], nil, nil
	return nil
}

// refuseOperatorState returns an error if the store has Stacks and the command line has never used it.
func (t *target) refuseOperatorState(ctx context.Context, stacks []state.Partition) error {
	if len(stacks) == 0 {
		return nil
	}
	if serial, err := t.store.Serial(ctx, t.Partition); err != nil || serial > 0 {
		return err
	}
	if holder, err := t.holder(ctx); err != nil || holder != "" {
		return err
	}
	return t.refuseWithStacks("is the database of an operator", stacks,
		"`refresh`, `import`, `state list`, `show` and `backup` take --stack NAMESPACE/NAME; only the operator applies a Stack. "+
			"For a state of your own, set another schema under [state]")
}

func (t *target) refuseWithStacks(problem string, stacks []state.Partition, hint string) error {
	var listed []string
	for i := range stacks[:min(len(stacks), maxListedStacks)] {
		listed = append(listed, stackText(&stacks[i]))
	}
	if len(stacks) > maxListedStacks {
		listed = append(listed, "and more")
	}
	e := model.Errorf(model.StateError, model.ClassUser, "%s %s; its Stacks: %s", t.Label, problem, cmp.Or(strings.Join(listed, ", "), "none"))
	e.Hint = hint
	return e
}

func stackText(p *state.Partition) string {
	return safetext.Name(fmt.Sprintf("%.63s/%.253s (%d node(s), %s partition %s)", p.Namespace, p.Name, p.Resources, cmp.Or(p.Ended, "live"), p.ID))
}

// registerStack is for a command that changes no resource.
func (f *stateFlags) registerStack(cmd *cobra.Command) {
	cmd.Flags().Var(nonEmptyValue{&f.stack}, "stack", "use the Stack `NAMESPACE/NAME` of an operator's database")
}
