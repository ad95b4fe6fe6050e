package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/pawltype"
)

// mostErasedNamed bounds the runs that the preview of an erasure names, and those whose undos it describes.
const mostErasedNamed = 20

func (c *commands) eraseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "erase [TYPE/ID...]", Short: "Delete actors, or the runs with a label, and every record of them", Args: cli.Args(0, -1),
		ValidArgsFunction: c.CompleteTarget,
	}
	x := pawltype.Erasure{Labels: map[string]string{}}
	cmd.Flags().Func("label", "erase the runs with this label, as `KEY=VALUE`; if repeated, the runs that have all", func(text string) error {
		key, value, _ := strings.Cut(text, "=")
		if key == "" || value == "" || x.Labels[key] != "" {
			return errors.New("write KEY=VALUE, as in customer=ann, and each key once")
		}
		x.Labels[key] = value
		return nil
	})
	yes := cmd.Flags().Bool("yes", false, "do not ask")
	cmd.Flags().BoolVar(&x.DryRun, "dry-run", false, "say which runs would be erased and which undos would run, and change nothing")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args)+len(x.Labels) == 0 {
			return cli.Usagef("name what to erase: actors such as Customer/ann, or the runs with --label customer=ann")
		}
		for _, arg := range args {
			a, err := cli.ActorArg(arg)
			if err != nil {
				return err
			}
			x.Actors = append(x.Actors, pawltype.ActorName(a))
		}
		return c.With(cmd, func(cl *client.Client) error { return c.erase(cmd.Context(), cl, x, *yes) })
	}
	return cmd
}

func (c *commands) erase(ctx context.Context, cl *client.Client, x pawltype.Erasure, yes bool) error {
	plan, err := c.previewErasure(ctx, cl, x)
	switch {
	case err != nil:
		return err
	case x.DryRun && c.Format != "":
		return c.JSON(plan, "")
	case x.DryRun:
		return nil
	case !yes && len(plan.Runs)+len(x.Actors) > 0:
		if err := c.Confirm(fmt.Sprintf("Erase %s with all invocations?", subjectOfErasure(x, plan))); err != nil {
			return err
		}
	}
	done, err := cl.Erase(ctx, x)
	if err != nil {
		return err
	}
	if c.Format != "" {
		return c.JSON(done, "")
	}
	files := "; the data leaves the engine's files by " + done.FilesBy.Local().Format(time.DateTime+" MST") + " if the engine runs"
	switch {
	case done.Invocations+len(x.Actors) == 0:
		files = ""
	case done.FilesBy.IsZero():
		files = "; the hosts' files keep the data until their journal and history expire"
	}
	_, err = fmt.Fprintf(c.Out, "%s erased, with %d invocation(s)%s\n", subjectOfErasure(x, done), done.Invocations, files)
	return err
}

// previewErasure prints what an erasure would do, and returns the result of its dry run.
func (c *commands) previewErasure(ctx context.Context, cl *client.Client, x pawltype.Erasure) (plan pawltype.Erased, err error) {
	var described []engine.Actor
	seen, known := map[pawltype.ActorName]bool{}, map[string]bool{}
	for _, a := range x.Actors {
		if !known[a.Type] {
			if err := cli.KnownType(ctx, cl, a.Type); err != nil {
				return plan, err
			}
		}
		known[a.Type], seen[a], described = true, true, append(described, engine.Actor(a))
	}
	x.DryRun = true
	if plan, err = cl.Erase(ctx, x); err != nil {
		return plan, err
	}
	var found []string
	for _, run := range plan.Runs {
		if !seen[run] {
			found = append(found, cli.Visible(run.String()))
		}
	}
	if len(found) > mostErasedNamed {
		found = append(found[:mostErasedNamed], fmt.Sprintf("and %d more", len(found)-mostErasedNamed))
	}
	if found != nil {
		fmt.Fprintf(c.Errs, "this erases %d run(s), of which %d are open: %s\n", len(plan.Runs), len(plan.Open), strings.Join(found, ", "))
	} else if len(x.Labels) > 0 && len(plan.Runs) == 0 {
		fmt.Fprintln(c.Errs, "no run has this label: check its spelling with pawl runs ls, unless you have erased the runs already")
	}
	for _, run := range plan.Open[:min(len(plan.Open), mostErasedNamed)] {
		if !seen[run] {
			described = append(described, engine.Actor(run))
		}
	}
	return plan, c.sayEffectsOfRemoval(ctx, cl, described...)
}

func subjectOfErasure(x pawltype.Erasure, result pawltype.Erased) string {
	var parts []string
	if len(x.Labels) > 0 {
		parts = append(parts, fmt.Sprintf("%d run(s)", len(result.Runs)))
	}
	if len(x.Actors) == 1 {
		parts = append(parts, cli.Visible(x.Actors[0].String()))
	} else if len(x.Actors) > 1 {
		parts = append(parts, fmt.Sprintf("%d actors", len(x.Actors)))
	}
	return strings.Join(parts, " and ")
}
