package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) redoCommand() *cobra.Command {
	var f client.Filter
	var order v1.Redo
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use: "redo ID... | --type T --status S ...", Short: "Rewind runs of workflows to a step, and run them again from there", Args: cobra.ArbitraryArgs,
	}
	c.filterFlags(cmd, &f)
	cmd.Flags().StringVar(&order.From, "from", "", "the first step that runs again; without it, the run is replayed and continues at its present step")
	cmd.Flags().StringArrayVar(&order.Keep, "keep", nil, "a step that keeps its result, or a wait that keeps its event; * stands for any text; may be repeated")
	cmd.Flags().StringArrayVar(&order.Repeat, "repeat", nil, "a step that runs again, or a wait that needs a new event; * stands for any text; may be repeated")
	clearProgressFlag(cmd, &order.ClearProgress)
	cmd.Flags().BoolVar(&order.Again, "again", false, "also redo the runs that were redone from this step already")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show what would happen again, and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.RunE = func(cmd *cobra.Command, ids []string) error {
		if (len(ids) == 0) == f.Empty() {
			return cli.Usagef("%s needs either ids, or a filter such as %s or --status", cmd.CommandPath(), c.typeFlag())
		}
		if err := checkFilter(f); err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			trial := order
			trial.IDs, trial.Filter, trial.DryRun = ids, c.narrowed(f).Fields(), true
			plans, err := cl.Redo(cmd.Context(), trial)
			if err != nil {
				return err
			}
			return c.redo(cmd.Context(), cl, &plans, order, dryRun, yes)
		})
	}
	return cmd
}

// redo shows the plans, asks, and does what it has shown. A run that is refused decides on the exit code.
func (c *commands) redo(ctx context.Context, cl *client.Client, plans *v1.Redone, order v1.Redo, dryRun, yes bool) error {
	p := progress{c: c, verb: "is redone", all: len(plans.Items) + len(plans.Refused)}
	refuse := func(refused map[string]*v1.Problem) {
		for _, id := range slices.Sorted(maps.Keys(refused)) {
			p.refused(fmt.Errorf("redo %s: %w", cli.Visible(cmp.Or(refused[id].Actor, id)), refused[id]))
		}
	}
	refuse(plans.Refused)
	if c.Format == "" {
		fmt.Fprint(c.Out, describePlans(plans))
	} else if dryRun {
		for i := range plans.Items {
			if err := p.did(plans.Items[i].Run, "", plans.Items[i]); err != nil {
				return err
			}
		}
	}
	if dryRun || len(plans.Items) == 0 {
		return p.end()
	}
	if names := (&engine.RedoPlan{Children: plans.Items}).Undecided(); names != nil {
		return cli.Usagef("nothing is redone: pass --keep or --repeat for each of %q", names)
	}
	if !yes {
		if err := c.Confirm(fmt.Sprintf("redo %d of %d run(s)?", len(plans.Items), p.all)); err != nil {
			return err
		}
	}
	for part := range slices.Chunk(plans.Items, manyAtOnce) {
		in := order
		in.Digests = map[string]string{}
		for _, plan := range part {
			in.IDs, in.Digests[plan.ID] = append(in.IDs, plan.ID), plan.Digest
		}
		out, err := cl.Redo(ctx, in)
		for i := 0; i < len(out.Items) && err == nil; i++ {
			err = p.did(out.Items[i].Run, "", out.Items[i])
		}
		if err != nil {
			return err
		}
		refuse(out.Refused)
		p.tell()
	}
	return p.end()
}

var fateWords = map[engine.RedoFate]string{
	engine.RedoAgain:       "runs again",
	engine.RedoWasUndone:   "was undone, and runs again",
	engine.RedoUndo:        "is undone first, and runs again",
	engine.RedoReport:      "happens a second time; its first effect has no undo, and is listed in pawl problems",
	engine.RedoRepeat:      "has happened, and runs again",
	engine.RedoKeepsResult: "keeps its result",
	engine.RedoSameKey:     "may have happened, and runs again with the same key",
	engine.RedoKeepsAnswer: "keeps its event",
	engine.RedoGoesOn:      "continues",
	engine.RedoAsks:        "has happened, and needs your choice",
}

// missingFateWords replace those that promise another run of a step.
var missingFateWords = map[engine.RedoFate]string{
	engine.RedoAgain:     "is dropped",
	engine.RedoWasUndone: "was undone",
	engine.RedoUndo:      "is undone",
	engine.RedoReport:    "has happened, has no undo, and is listed in pawl problems",
	engine.RedoRepeat:    "has happened, and is dropped",
	engine.RedoSameKey:   "may have happened",
}

// kindWords has the usual words for two kinds of steps, whose names in JSON are released.
var kindWords = map[string]string{"question": "wait for", "delegate": "child"}

// choicesNote returns the plan of a resume with choices.
func choicesNote(ctx context.Context, cl *client.Client, in v1.Resume, runs []v1.ActedOn) (string, error) {
	order := v1.Redo{Keep: in.Keep, Repeat: in.Repeat, ClearProgress: in.ClearProgress, DryRun: true}
	for _, run := range runs {
		order.IDs = append(order.IDs, run.ID)
	}
	plans, err := cl.Redo(ctx, order)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	text.WriteString(describePlans(&plans))
	for _, id := range slices.Sorted(maps.Keys(plans.Refused)) {
		fmt.Fprintf(&text, "%s is rejected: %v\n", cli.Visible(cmp.Or(plans.Refused[id].Actor, id)), plans.Refused[id])
	}
	return strings.TrimSpace(text.String()), nil
}

// describePlans shows the runs with equal plans together.
func describePlans(plans *v1.Redone) string {
	if len(plans.Items)+len(plans.Refused)+len(plans.Already) == 0 {
		return "there are no such runs\n"
	}
	var b strings.Builder
	if n := len(plans.Already); n > 0 {
		fmt.Fprintf(&b, "%d run(s), such as %s, were redone from this step already, and are left alone: --again redoes them\n", n, cli.Visible(plans.Already[0].Run))
	}
	open := map[string]bool{}
	groups := v1.GroupPlans(plans.Items)
	for i := range groups {
		addOpenChoices(open, &groups[i].Plan)
	}
	b.WriteString(describeGroups(groups))
	if (&engine.RedoPlan{Children: plans.Items}).Undecided() != nil {
		b.WriteString("Pawl cannot know whether these steps should happen again. The redo needs a choice for each:\n")
	} else if len(open) > 0 {
		b.WriteString("Pawl cannot know whether these steps should happen again. Unless you choose, it follows the plan above, and lists each in pawl problems:\n")
	}
	for _, name := range slices.Sorted(maps.Keys(open)) {
		fmt.Fprintf(&b, "  --keep %[1]s or --repeat %[1]s\n", shell.Word(name))
	}
	if len(open) > 0 {
		b.WriteString("Your choice applies to the recorded steps, whose inputs `pawl runs show` lists. A loop iteration that was never recorded runs in either case.\n")
	}
	return b.String()
}

func describeGroups(groups []v1.RedoGroup) string {
	var b strings.Builder
	for _, group := range groups {
		if b.WriteString(cli.Visible(group.Plan.Run)); group.Count > 1 {
			fmt.Fprintf(&b, " and %d more", group.Count-1)
		}
		b.WriteString(describePlan(&group.Plan, "  "))
	}
	return b.String()
}

func addOpenChoices(names map[string]bool, plan *engine.RedoPlan) {
	for _, s := range plan.Steps {
		if s.Choose != "" {
			names[s.Choose] = true
		}
	}
	for i := range plan.Children {
		addOpenChoices(names, &plan.Children[i])
	}
}

func describePlan(plan *engine.RedoPlan, indent string) string {
	var b strings.Builder
	switch {
	case plan.From == "" && plan.Why != "":
		fmt.Fprintf(&b, ": replayed up to the present step, since %s\n", cli.Visible(plan.Why))
	case plan.From == "":
		b.WriteString(": replayed up to the present step\n")
	case plan.Why == "":
		fmt.Fprintf(&b, ": from %s\n", cli.Visible(plan.From))
	default:
		fmt.Fprintf(&b, ": from %s, since %s\n", cli.Visible(plan.From), plan.Why)
	}
	b.WriteString(describePlanSteps(plan.Steps, indent))
	if name := plan.KeptRefusal; name != "" {
		fmt.Fprintf(&b, "%s%s keeps its error. If the run stopped because of that error, and no later step replaced this one, redo it with --from %s\n",
			indent, cli.Visible(name), shell.Word(name))
	}
	if plan.FailsAgain {
		fmt.Fprintf(&b, "%sthe run is left alone: no step would run again, and on the deployed code it would stop with the same error\n", indent)
	}
	for _, name := range plan.Cleared {
		fmt.Fprintf(&b, "%sthe action %s loses its saved progress\n", indent, cli.Visible(name))
	}
	for i := range plan.Children {
		workflow, _, _ := strings.Cut(plan.Children[i].Run, "/")
		fmt.Fprintf(&b, "%sits child %s%s", indent, cli.Visible(workflow), describePlan(&plan.Children[i], indent+"  "))
	}
	return b.String()
}

func describePlanSteps(steps []engine.RedoStep, indent string) string {
	var b strings.Builder
	for _, s := range steps {
		fate := fateWords[s.Fate]
		if s.AtMostOnce {
			fate = "may have happened, and is not tried again, since it must happen at most once"
		}
		if s.MayBeCause {
			fate = "failed, and may have caused the run's error: repeat it only if no later step replaced it"
		}
		if s.Missing {
			fate = cmp.Or(missingFateWords[s.Fate], fate) + "; the deployed code does not reach it"
		}
		if s.Overtaken {
			fate += ", although its actor has since run later requests"
		}
		fmt.Fprintf(&b, "%sthe %s %s %s\n%s", indent, cmp.Or(kindWords[string(s.Kind)], string(s.Kind)), cli.Visible(s.Name), fate, describePlanSteps(s.Below, indent+"  "))
	}
	return b.String()
}
