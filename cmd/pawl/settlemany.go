package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// settleManyFlags are the flags of settle without an id.
type settleManyFlags struct {
	filter            client.Filter
	file, step, asked string
	dryRun, yes       bool
}

func (c *commands) declareSettleMany(cmd *cobra.Command, f *settleManyFlags) {
	c.filterFlags(cmd, &f.filter)
	cmd.Flags().StringVar(&f.file, "csv", "", "a `FILE` with a finding for each key, or -; a filter with -o csv writes the file to fill in")
	cmd.Flags().StringVar(&f.step, "step", "", "with a filter: the name of the action; * stands for any text")
	cmd.Flags().StringVar(&f.asked, "asked", "", "a `TIME` before you asked the provider, as printed with the list of keys; an action that may have been attempted since then is left out")
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "with a filter or a file: show the plan, and change nothing")
	cmd.Flags().BoolVar(&f.yes, "yes", false, "do not ask")
}

func (f *settleManyFlags) check(cmd *cobra.Command, hasFinding bool) error {
	switch hasFile := f.file != ""; {
	case hasFile == !f.filter.Empty():
		return cli.Usagef("%s needs one of an id, a filter such as --status parked, and --csv FILE", cmd.CommandPath())
	case cmd.Flags().Changed("seen"):
		return cli.Usagef("--seen is for one action: a filter takes --asked")
	case hasFile && (hasFinding || f.step != ""):
		return cli.Usagef("the file has the findings, so --csv takes no --step, --value, --error or --new-key")
	case hasFinding && (f.step == "" || f.asked == ""):
		return cli.Usagef("to settle all actions of a filter, give --step and --asked: the name of the action, and a time before you asked the provider about it. " +
			"To get both values, run the command with only the filter")
	}
	return checkFilter(f.filter)
}

func (c *commands) settleMany(cmd *cobra.Command, f *settleManyFlags, finding v1.Settlement, hasFinding bool) (err error) {
	if err := f.check(cmd, hasFinding); err != nil {
		return err
	}
	in := v1.SettleMany{Filter: c.narrowed(f.filter).Fields(), Step: f.step, Answer: finding.Answer, NewKey: finding.NewKey, DryRun: true}
	if in.Asked, err = time.Parse(time.RFC3339, f.asked); err != nil && f.asked != "" { // "2h" would mean another time when the command is repeated
		return cli.Usagef("--asked needs a time with its zone, such as 2026-01-02T15:04:05Z")
	}
	if in.CSV, err = c.findingsIn(f.file); err != nil {
		return cli.Usagef("%s", err)
	} else if len(in.CSV) > v1.MostCSV {
		return &cli.Failure{Exit: v1.ExitRefused, Text: v1.TooLargeCSV}
	}
	onlyLists := f.file == "" && !hasFinding
	if c.Format == "csv" && !onlyLists {
		return errOnlyListsAreCSV()
	}
	return c.With(cmd, func(cl *client.Client) error {
		plan, err := cl.SettleMany(cmd.Context(), in)
		if in.DryRun = false; err != nil {
			return err
		}
		if onlyLists {
			return c.listDoubts(cmd, cl, f, in, plan)
		}
		return c.settleAsPlanned(cmd, cl, f, in, plan)
	})
}

func errOnlyListsAreCSV() error {
	return cli.Usagef("-o csv lists the keys that a filter selects: leave out the id, the finding and --csv")
}

// findingsIn returns the content of a file, up to one byte more than the server takes.
func (c *commands) findingsIn(file string) ([]byte, error) {
	in := c.In
	if file == "" {
		return nil, nil
	} else if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		in = f
	}
	return io.ReadAll(io.LimitReader(in, v1.MostCSV+1))
}

// listDoubts stops the attempts of the invocations of a filter, and prints their keys.
func (c *commands) listDoubts(cmd *cobra.Command, cl *client.Client, f *settleManyFlags, in v1.SettleMany, out v1.SettledMany) (err error) {
	isOutdated := out.Trying > 0 && !f.dryRun && (in.Filter["cause"] != "" || !strings.Contains(in.Filter["status"], "parked"))
	if out.Trying > 0 && !f.yes && !f.dryRun {
		err = c.Confirm(fmt.Sprintf("park %d %s(s) that still retry, until you settle or resume them?", out.Trying, c.noun()))
	}
	if err == nil && !f.dryRun {
		out, err = cl.SettleMany(cmd.Context(), in)
	}
	if err != nil {
		return err
	}
	if c.Format == "csv" {
		err = c.Verbatim(strings.TrimSuffix(out.CSV, "\n"))
	} else {
		err = c.Show(doubtList(&out))
	}
	fmt.Fprintln(c.Errs, nextSteps(cmd.CommandPath(), &out, isOutdated))
	if out.Trying > 0 && !f.dryRun {
		return fmt.Errorf("%d %s(s) are not parked yet, since an attempt is still running or no worker is up: list them later with --status parked", out.Trying, c.noun())
	}
	return err
}

// nextSteps says what to do with a list. IsOutdated is true if the filter no longer selects the work that it has parked.
func nextSteps(command string, out *v1.SettledMany, isOutdated bool) string {
	if len(out.Items) == 0 {
		return "No parked action is in doubt. With --status retrying, the command parks the work that still retries."
	}
	text := fmt.Sprintf("Ask the provider about these %d key(s). In the file that -o csv writes, fill in each finding: happened with a value, not happened, or refused with a code.\n"+
		"  %s --csv FILE\n", len(out.Items), command)
	if isOutdated { // a wider filter with this --asked would settle keys that the operator has not checked with the provider
		return text + "The work is now parked, so this filter no longer selects it. For the file, or for one finding for all, list it with the command that `pawl problems` now prints."
	}
	return text + fmt.Sprintf("For one finding for all, add to the same filter:\n  --step STEP --asked %s (--value JSON|--new-key|--error MESSAGE --code CODE)", out.Asked.Format(time.RFC3339Nano))
}

func doubtList(out *v1.SettledMany) *cli.List {
	l := &cli.List{Head: []string{"KEY", "OF", "STEP", "AGE", "REJECTED"}}
	for i := range out.Items {
		x, age := &out.Items[i], "-"
		if !x.Since.IsZero() {
			age = cli.Ago(x.Since)
		}
		l.Add(x, x.Key, "", x.Key, x.Of, x.Step, age, x.Why)
	}
	return l
}

func (c *commands) settleAsPlanned(cmd *cobra.Command, cl *client.Client, f *settleManyFlags, in v1.SettleMany, out v1.SettledMany) (err error) {
	if in.Keys = keysIn(&out, v1.KeyPlanned); in.Keys != nil && !f.dryRun {
		if !f.yes {
			c.Table(findingList(&out))
			if err := c.Confirm(fmt.Sprintf("settle %d action(s)?", len(in.Keys))); err != nil {
				return err
			}
		}
		if out, err = cl.SettleMany(cmd.Context(), in); err != nil {
			return fmt.Errorf("some actions may be settled, and repeating the command is safe: %w", err)
		}
	}
	if err := c.Show(findingList(&out)); err != nil {
		return err
	}
	if n := len(keysIn(&out, v1.KeyLeftOut)) + len(keysIn(&out, v1.KeyRejected)); n > 0 && !f.dryRun {
		return &cli.Failure{Exit: v1.ExitRefused, Text: fmt.Sprintf("%d finding(s) were not applied: fix the rejected ones, list the keys that were left out again, and repeat the command", n)}
	}
	return nil
}

func keysIn(out *v1.SettledMany, state v1.KeyState) (keys []string) {
	for i := range out.Items {
		if out.Items[i].State == state {
			keys = append(keys, out.Items[i].Key)
		}
	}
	return keys
}

// keyStates has the states in the order of a list, which ends with the keys that need attention.
var keyStates = []struct {
	state v1.KeyState
	words string
}{
	{v1.KeyPlanned, "to settle"},
	{v1.KeySettled, "settled"},
	{v1.KeyRecorded, "recorded, and not yet examined by the code: pawl problems will show a rejection"},
	{v1.KeyNotInDoubt, "not in doubt, and skipped: settled already, ended or unknown"},
	{v1.KeyInDoubt, "in doubt, without a finding in the file"},
	{v1.KeyLeftOut, "left out"},
	{v1.KeyRejected, "rejected by the code"},
}

func findingList(out *v1.SettledMany) *cli.List {
	l := &cli.List{Head: []string{"LINE", "KEY", "OF", "STEP", "STATUS", "FINDING"}, Empty: "no parked action of that name is in doubt"}
	for _, s := range keyStates {
		before := len(l.Rows)
		for i := range out.Items {
			x, line := &out.Items[i], "-"
			if x.Line > 0 {
				line = strconv.Itoa(x.Line)
			}
			if x.State == s.state {
				l.Add(x, x.Key, "", line, x.Key, cmp.Or(x.Of, "-"), cmp.Or(x.Step, "-"), strings.ReplaceAll(string(x.State), "_", " "), strings.Trim(x.Finding+"; "+x.Why, "; "))
			}
		}
		if n := len(l.Rows) - before; n > 0 {
			l.Say("%d %s", n, s.words)
		}
	}
	if out.Trying > 0 {
		l.Say("%d still retry, and are skipped: the filter alone parks them", out.Trying)
	}
	return l
}
