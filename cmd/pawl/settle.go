package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) settleCommand() *cobra.Command {
	var in v1.Settlement
	var outcome outcomeFlags
	var detail string
	var many settleManyFlags
	target := "ID"
	if c.ofRuns {
		target = "WORKFLOW/ID"
	}
	cmd := &cobra.Command{
		Use: "settle " + target + " [STEP] | --cause C ... | --csv FILE", Short: "Tell Pawl whether an action in doubt took effect", Args: cli.Args(0, 2),
		Annotations: map[string]string{cli.WritesCSV: "true"},
	}
	outcome.declare(cmd, "the action took effect, with this result as JSON, @file or -", "the provider rejected the action: your code gets a declared error with this message")
	cmd.Flags().StringVar(&detail, "detail", "", "the fields of the error as JSON, @file or -")
	cmd.Flags().BoolVar(&in.NewKey, "new-key", false, "the action did not take effect: retry it with a new idempotency key")
	cmd.Flags().StringVar(&in.Seen, "seen", "", "the mark that this command prints when you give it only the id; Pawl rejects the settlement if the action was attempted again since")
	c.declareSettleMany(cmd, &many)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		hasFinding, err := c.readFinding(&in, outcome, detail)
		if err != nil {
			return err
		}
		if len(args) == 0 {
			return c.settleMany(cmd, &many, in, hasFinding)
		}
		switch in.Step = strings.Join(args[1:], ""); {
		case many != settleManyFlags{yes: many.yes}:
			return cli.Usagef("with an id, leave out the filter, --csv, --step, --asked and --dry-run")
		case c.Format == "csv":
			return errOnlyListsAreCSV()
		case in.Step == "" && in.Seen == "" && !hasFinding:
		case in.Step == "" || in.Seen == "":
			return cli.Usagef("to settle an action (record whether it took effect), name its step and give --seen, "+
				"a mark that shows which attempt you checked. To get the full command, run: %s", shell.Command(cmd.CommandPath(), "", args[0]))
		case !hasFinding:
			return cli.Usagef(needsOneFinding)
		}
		return c.With(cmd, func(cl *client.Client) error { return c.settle(cmd, cl, args[0], in) })
	}
	return cmd
}

const needsOneFinding = "say what happened to the action, with exactly one of: --value JSON (it took effect, with this result); " +
	"--new-key (it did not, so retry it with a new idempotency key); --error MESSAGE with --code CODE (the provider rejected it)"

// readFinding sets the answer of a settlement, and reports whether the flags have a finding.
func (c *commands) readFinding(in *v1.Settlement, outcome outcomeFlags, detail string) (_ bool, err error) {
	switch {
	case detail != "" && outcome.message == "":
		return false, cli.Usagef("--detail needs --error")
	case outcome == outcomeFlags{}:
		return in.NewKey, nil
	case in.NewKey:
		return false, cli.Usagef(needsOneFinding)
	}
	if in.Answer, err = c.answerOf(outcome); err == nil && detail != "" {
		in.Error.Detail, err = c.inputArg(detail)
	}
	return true, err
}

// settled prints the verdict of the code on the settlement of a step.
func (c *commands) settled(id, step string, act *client.Act) error {
	done := "settled and resumed"
	for _, d := range act.Doubts {
		switch {
		case d.Step != step:
		case d.Rejected != "":
			return &cli.Failure{Exit: v1.ExitRefused, Text: fmt.Sprintf("the code of %s has rejected the settlement: %s. Fix the command, and repeat it", cli.Visible(id), cli.Visible(d.Rejected))}
		case d.Unaccepted:
			done = "settled and resumed. The code has not examined the settlement yet: pawl problems will show a rejection"
		}
	}
	return c.acted(bulk{done: done}, id, act)
}

func (c *commands) settle(cmd *cobra.Command, cl *client.Client, id string, in v1.Settlement) error {
	act, err := cl.Settle(cmd.Context(), id, in)
	switch name := cli.Visible(id); {
	case err != nil:
		return fmt.Errorf("settle %s: %w", name, err)
	case in.Step != "" || c.Format != "":
		return c.settled(id, in.Step, &act)
	case act.Status.InFlow() && len(act.Doubts) == 0:
		return fmt.Errorf("%s is not parked yet, since an attempt is still running or no worker is up: repeat the command", name)
	case len(act.Doubts) == 0:
		return fmt.Errorf("%s is %s, and has no action in doubt. If the action belongs to an undo, a callee or a child, use the id of that invocation, from pawl invocations ls", name, act.Status)
	}
	for _, d := range act.Doubts {
		fmt.Fprintln(c.Out, verdictText(d)+doubtText(d, cmd.CommandPath(), id))
	}
	if !act.Status.InFlow() {
		fmt.Fprintf(c.Out, "%s stays %s until you settle it. %s\n", cli.Visible(id), act.Status, effectOfResume(act.Doubts))
	}
	return nil
}

// verdictText returns a line about a settlement that does not count, or "".
func verdictText(d engine.Doubt) string {
	switch {
	case d.Rejected != "":
		return cli.Visible(fmt.Sprintf("The code has rejected the last settlement of %s: %s.", d.Step, d.Rejected)) + "\n"
	case d.Unaccepted:
		return fmt.Sprintf("The code has not examined the last settlement of %s yet, so you can still replace it.\n", cli.Visible(d.Step))
	}
	return ""
}

func effectOfResume(doubts []engine.Doubt) string {
	const noRepeat = "A resume does not repeat an action that must happen at most once."
	switch {
	case !slices.ContainsFunc(doubts, func(d engine.Doubt) bool { return !d.Unaccepted }):
		return "After a resume the code examines the last settlement again."
	case !slices.ContainsFunc(doubts, func(d engine.Doubt) bool { return d.AtMostOnce }):
		return "If you resume instead, Pawl retries with the same key, unless that key is too old."
	case slices.ContainsFunc(doubts, func(d engine.Doubt) bool { return !d.AtMostOnce && !d.Settled }):
		return noRepeat + " It retries each other action with the same key, unless that key is too old."
	}
	return noRepeat
}

// doubtText returns an action in doubt with the commands that settle it.
func doubtText(d engine.Doubt, name, id string) string {
	command := func(flags string) string {
		return shell.Command(name, "--seen "+shell.Word(d.Seen)+" "+flags, id, d.Step)
	}
	if d.Settled {
		return fmt.Sprintf("%s is settled as having happened. To replace its result:\n  %s\n", cli.Visible(d.Step), command("--value JSON"))
	}
	age := ""
	if !d.Since.IsZero() {
		age = fmt.Sprintf(", first sent up to %s ago", cli.Short(time.Since(d.Since)))
	}
	inquiry := "Ask its provider about the idempotency key"
	if d.AtMostOnce {
		inquiry = "It must happen at most once. Look for its effect at the provider, which may not know the key"
	}
	return fmt.Sprintf("%s may have happened. %s %s%s.\n"+
		"If it happened, give the result that its function would have returned (null if it has none):\n"+
		"  %s\nIf it did not, and no request is still on its way, retry with a new key:\n"+
		"  %s\nIf the provider rejected it, give the error's exact class name or registered code; its undo then never runs:\n"+
		"  %s\n",
		cli.Visible(d.Step), inquiry, d.Key, age, command("--value JSON"), command("--new-key"), command("--error MESSAGE --code CODE"))
}
