package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// bulk is an operator's act on invocations, by their ids or by a filter.
type bulk struct {
	verb, short string
	done        string // the invocation's state afterwards: "canceled"
	ends        bool   // it ends the invocation, which running code may delay
	do          func(cmd *cobra.Command, cl *client.Client, id string) (client.Act, error)
	many        func() v1.Many // the body of a request for many invocations, without their ids
	soft        *bool          // the method may catch the cancel; nil unless the act is a cancel
}

// later says that an act ends an invocation only when its running code has returned.
func (b bulk) later() string {
	if b.soft != nil && *b.soft {
		return " unless its method catches that"
	}
	if b.soft != nil {
		return " when its code has returned, except that a method runs to its end after an effect (--force does not wait)"
	}
	return " when its code has returned"
}

// decidesOnBooks reports whether the act lets a held method end without its writes, or in another way than its code and its record say.
func (b bulk) decidesOnBooks() bool {
	in := b.many()
	return b.verb == "skip" || b.verb == "answer" || in.Force || in.Accept != ""
}

func (c *commands) bulkCommand(b bulk) *cobra.Command {
	var f client.Filter
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use: b.verb + " ID... | --type T --status S ...", Short: b.short, Args: cobra.ArbitraryArgs,
	}
	c.filterFlags(cmd, &f)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "list the selected "+c.noun()+"s, and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.RunE = func(cmd *cobra.Command, ids []string) error {
		switch {
		case len(ids) == 0 && f.Empty():
			return cli.Usagef("%s needs ids, or a filter such as %s or --status", cmd.CommandPath(), c.typeFlag())
		case len(ids) > 0 && !f.Empty():
			return cli.Usagef("%s takes either ids or a filter such as --status, not both: remove one", cmd.CommandPath())
		}
		if err := checkFilter(f); err != nil {
			return err
		}
		f := c.narrowed(f)
		return c.With(cmd, func(cl *client.Client) error {
			if len(ids) == 1 && !dryRun && !(b.decidesOnBooks() && holdsActor(cmd.Context(), cl, ids[0])) {
				return c.doOne(cmd, cl, b, ids[0])
			}
			l, chosen, err := c.selected(cmd, cl, f, ids, b)
			if err != nil {
				return err
			}
			if dryRun || len(l.Rows) == 0 {
				return c.Show(l)
			}
			question := fmt.Sprintf("%s %d %s(s)?", b.verb, len(l.Rows), c.noun())
			if len(ids) == 0 && !yes {
				c.Table(l)
				err = c.Confirm(question)
			} else {
				err = c.caution(b, chosen, question, yes)
			}
			if err != nil {
				return err
			}
			if b.verb == "resume" && len(ids) == 0 {
				slices.Reverse(chosen) // the oldest first, so that the requests of each actor keep their order
			}
			return c.doAll(cmd, cl, b, f, chosen)
		})
	}
	return cmd
}

// holdsActor reports whether an invocation is a held method. The act itself reports any error.
func holdsActor(ctx context.Context, cl *client.Client, id string) bool {
	in, err := cl.Invocation(ctx, id)
	return err == nil && in.Hold != nil
}

// caution prints the risks of an act whose table is not shown. On a terminal it asks before it decides about the books of a held method.
func (c *commands) caution(b bulk, chosen []v1.ActedOn, question string, yes bool) error {
	if note := passedNote(chosen); b.verb == "resume" && note != "" {
		fmt.Fprintln(c.Errs, note)
	}
	switch plans := heldNote(chosen); {
	case plans == "" || !b.decidesOnBooks():
	case yes:
		fmt.Fprintln(c.Errs, plans)
	default:
		return c.Caution(plans+"\n", question)
	}
	return nil
}

// selected lists the invocations with the ids, none of which may be unknown, or those that
// a filter selects among the statuses to which the act applies.
func (c *commands) selected(cmd *cobra.Command, cl *client.Client, f client.Filter, ids []string, b bulk) (*cli.List, []v1.ActedOn, error) {
	in := b.many()
	in.IDs, in.Filter, in.DryRun = ids, f.Fields(), true
	out, err := cl.Many(cmd.Context(), b.verb, in)
	if err != nil {
		return nil, nil, err
	}
	l := &cli.List{Empty: "there are no such " + c.noun() + "s"}
	if b.verb == "resume" && f.Only == "" {
		l.Empty += ". A filter leaves out reports (items for review), because resuming one can run an undo. To include them, add --only reports"
	}
	for _, one := range out.Items {
		if c.ofRuns {
			addRun(l, one.Invocation)
		} else {
			addInvocation(l, one.Invocation)
		}
	}
	l.Note = strings.TrimSpace(reachNote(out.Reach) + undosNote(out.Undos))
	if in.Accept != "" && !in.Accept.IsForHeld() {
		l.Note = acceptNote(in.Accept, out.Items)
	}
	if len(in.Keep)+len(in.Repeat) > 0 && len(out.Items) > 0 {
		l.Note, err = choicesNote(cmd.Context(), cl, in.Resume, out.Items)
	} else if out.Plans != nil {
		l.Say("%s", strings.TrimSpace(describeGroups(out.Plans)))
	}
	if note := passedNote(out.Items); b.verb == "resume" && note != "" {
		l.Say("%s", note)
	}
	if plans := heldNote(out.Items); plans != "" {
		l.Say("%s", plans)
	}
	return l, out.Items, err
}

// reachNote shows the callees and the delegates of a dry run as a tree with counts.
func reachNote(reach report.Reach) (text string) {
	for _, path := range slices.Sorted(maps.Keys(reach)) {
		levels := strings.Split(path, "\n")
		text += fmt.Sprintf("%s%d %s\n", strings.Repeat("  ", len(levels)), reach[path], cli.Visible(wording.Plain(levels[len(levels)-1])))
	}
	if text == "" {
		return ""
	}
	return "these are canceled too:\n" + text
}

// undosNote counts the undos of a dry run by method.
func undosNote(all map[string][]report.Owed) string {
	if len(all) == 0 {
		return ""
	}
	return "ending with an error runs these undos: " + countUndos(slices.Concat(slices.Collect(maps.Values(all))...))
}

func countUndos(undos []report.Owed) string {
	counts := map[string]int{}
	for i := range undos {
		counts[cli.Visible(wording.Code(undos[i].Type, undos[i].Method))]++
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d %s", counts[name], name))
	}
	return strings.Join(parts, ", ")
}

func (c *commands) doOne(cmd *cobra.Command, cl *client.Client, b bulk, id string) error {
	act, err := b.do(cmd, cl, id)
	if err != nil {
		return fmt.Errorf("%s %s: %w", b.verb, cli.Visible(id), err)
	}
	return c.acted(b, id, &act)
}

// asShown returns the request that acts on the invocations of a dry run, as far as they are still in that state.
func (b bulk) asShown(f client.Filter, chosen []v1.ActedOn) v1.Many {
	in := b.many()
	in.Shown = map[string]string{}
	for i := range chosen {
		one := &chosen[i]
		if in.IDs = append(in.IDs, one.ID); one.Shown != "" {
			in.Shown[one.ID] = one.Shown
		}
	}
	if len(in.Shown) > 0 {
		in.If = f.Fields()
	}
	return in
}

// doAll continues after an error; the first one decides on the exit code.
func (c *commands) doAll(cmd *cobra.Command, cl *client.Client, b bulk, f client.Filter, chosen []v1.ActedOn) error {
	p := progress{c: c, verb: b.done, all: len(chosen)}
	names := map[string]string{}
	for _, one := range chosen {
		if names[one.ID] = one.ID; c.ofRuns {
			names[one.ID] = runName(one.Invocation)
		}
	}
	for part := range slices.Chunk(chosen, manyAtOnce) {
		in := b.asShown(f, part)
		out, err := cl.Many(cmd.Context(), b.verb, in)
		if err != nil {
			return err
		}
		if len(chosen) == 1 && len(out.Items) == 1 { // it is printed as after an act by its id
			after, err := cl.Invocation(cmd.Context(), in.IDs[0])
			return c.acted(b, names[in.IDs[0]], &client.Act{Invocation: after, Dropped: err != nil, Pending: true})
		}
		for _, one := range out.Items {
			detail := ""
			if b.ends && one.Status.InFlow() {
				detail = b.later()
			}
			if err := p.did(names[one.ID], detail, one); err != nil {
				return err
			}
		}
		for _, id := range in.IDs {
			if why := out.Refused[id]; why != nil {
				p.refused(fmt.Errorf("%s %s: %w", b.verb, cli.Visible(names[id]), why))
			}
		}
		p.tell()
	}
	return p.end()
}

func (c *commands) acted(b bulk, id string, act *client.Act) error {
	switch {
	case c.Format == "id":
		return c.Verbatim(id)
	case c.Format != "" && act.Dropped:
		return c.JSON(map[string]string{"id": id, "status": "dropped"}, "")
	case c.Format != "":
		return c.JSON(act.Invocation, "")
	case b.ends && act.Pending && act.Status.InFlow():
		fmt.Fprintf(c.Out, "%s: will be %s%s\n", cli.Visible(id), b.done, b.later())
	case b.soft != nil && !act.Dropped && (*b.soft || act.Status == engine.StatusDone || act.Status == engine.StatusParked):
		fmt.Fprintf(c.Out, "%s %s\n", cli.Visible(id), act.Status)
	default:
		fmt.Fprintf(c.Out, "%s %s\n", cli.Visible(id), b.done)
	}
	return nil
}

func (c *commands) cancelCommand() *cobra.Command {
	var in v1.Cancel
	cmd := c.bulkCommand(bulk{
		verb: "cancel", short: "Cancel invocations: end them with the error canceled", done: "canceled", ends: true,
		do: func(cmd *cobra.Command, cl *client.Client, id string) (client.Act, error) {
			return cl.Cancel(cmd.Context(), id, in)
		},
		many: func() v1.Many { return v1.Many{Cancel: in} },
		soft: &in.Soft,
	})
	cmd.Flags().StringVar(&in.Reason, "reason", "", "message for the callers")
	cmd.Flags().BoolVar(&in.Force, "force", false, "do not wait for running code or its callees, and discard their writes, even after an effect; each actor stays locked until its code returns")
	cmd.Flags().BoolVar(&in.Soft, "soft", false, "cancel as the application does: a method may catch the error, and keep its writes and result")
	return cmd
}

func (c *commands) resumeCommand() *cobra.Command {
	var in v1.Resume
	cmd := c.bulkCommand(bulk{
		verb: "resume", short: "Continue parked invocations", done: "resumed",
		do: func(cmd *cobra.Command, cl *client.Client, id string) (client.Act, error) {
			return cl.Resume(cmd.Context(), id, in)
		},
		many: func() v1.Many { return v1.Many{Resume: in} },
	})
	cmd.Flags().StringVar((*string)(&in.Accept), "accept", "", "for a run or a held method that differs from its record: recorded (a step whose input changed gets "+
		"its recorded result) or new (it runs as a new step, as does a step that replaces a recorded one); "+
		"for a held method also writes (its error ends it, and its writes are kept) or loss (it runs without the fields that its code lacks); --dry-run shows the plan")
	cmd.Flags().StringArrayVar(&in.Keep, "keep", nil, "if the parked run needs your choice about a step or an old event: the step that keeps its result; "+
		"may be repeated; --dry-run shows the plan")
	cmd.Flags().StringArrayVar(&in.Repeat, "repeat", nil, "if the parked run needs your choice about a step or an old event: the step that runs again; may be repeated")
	clearProgressFlag(cmd, &in.ClearProgress)
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if in.Accept.Check() != nil {
			return cli.Usagef("--accept must be recorded, new, writes or loss: a step whose input changed gets its recorded result, or runs again as a new step; " +
				"a held method ends with its error and keeps its writes, or runs without the fields that its code lacks")
		}
		return nil
	}
	return cmd
}

func (c *commands) retryCommand() *cobra.Command {
	var in v1.Retry
	cmd := c.bulkCommand(bulk{
		verb: "retry", short: "Retry failing invocations now, or wake a sleeping workflow", done: "tried now",
		do: func(cmd *cobra.Command, cl *client.Client, id string) (client.Act, error) {
			return cl.TryNow(cmd.Context(), id, in.ClearProgress...)
		},
		many: func() v1.Many { return v1.Many{Resume: v1.Resume{Retry: in}} },
	})
	clearProgressFlag(cmd, &in.ClearProgress)
	return cmd
}

func clearProgressFlag(cmd *cobra.Command, actions *[]string) {
	cmd.Flags().StringArrayVar(actions, "clear-progress", nil, "start this action without its saved progress, such as the id of a lost job; it keeps its idempotency key; may be repeated")
}

func (c *commands) skipCommand() *cobra.Command {
	return c.bulkCommand(bulk{
		verb: "skip", short: "Give up parked invocations, and free the actors that they hold", done: "skipped",
		do: func(cmd *cobra.Command, cl *client.Client, id string) (client.Act, error) {
			return cl.Skip(cmd.Context(), id)
		},
		many: func() v1.Many { return v1.Many{} },
	})
}

func (c *commands) answerCommand() *cobra.Command {
	var in v1.Answer
	var outcome outcomeFlags
	cmd := c.bulkCommand(bulk{
		verb: "answer", short: "End invocations with a result or an error that you supply", done: "answered", ends: true,
		do: func(cmd *cobra.Command, cl *client.Client, id string) (client.Act, error) {
			return cl.Answer(cmd.Context(), id, in)
		},
		many: func() v1.Many { return v1.Many{Answer: in} },
	})
	outcome.declare(cmd, "the result as JSON, @file or -", "the message of an error")
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		in, err = c.answerOf(outcome)
		return err
	}
	return cmd
}

// outcomeFlags are the flags by which an operator states a value or an error.
type outcomeFlags struct{ value, message, code string }

func (o *outcomeFlags) declare(cmd *cobra.Command, valueUsage, errorUsage string) {
	cmd.Flags().StringVar(&o.value, "value", "", valueUsage)
	cmd.Flags().StringVar(&o.message, "error", "", errorUsage)
	cmd.Flags().StringVar(&o.code, "code", "", "the code of the error, as the application registers it")
}

func (c *commands) answerOf(o outcomeFlags) (in v1.Answer, err error) {
	switch {
	case (o.message != "") == (o.value != ""):
		err = cli.Usagef("an answer needs either --value JSON, null if there is no result, or --error MESSAGE")
	case o.code != "" && o.message == "":
		err = cli.Usagef("--code needs --error")
	case o.message != "":
		in.Error = &v1.AnswerError{Code: o.code, Message: o.message}
	default:
		in.Value, err = c.inputArg(o.value)
	}
	return in, err
}
