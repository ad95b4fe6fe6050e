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
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// drainSlack is the time that a worker may need after its grace period to leave and
// exit.
const drainSlack = 30 * time.Second

func (c *commands) drainCommand() *cobra.Command {
	var grace time.Duration
	cmd := &cobra.Command{
		Use: "drain [WORKER]", Short: "Shut down a worker after its running methods finish", Args: cli.Args(0, 1),
		ValidArgsFunction: c.completeWorker,
	}
	cmd.Flags().DurationVar(&grace, "grace", 0, "time for running methods to finish; default: the worker's setting")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if grace < 0 {
			return cli.Usagef("--grace %v is negative", grace)
		}
		return c.With(cmd, func(cl *client.Client) error {
			name := ""
			if len(args) > 0 {
				name = args[0]
			} else {
				var err error
				if name, err = onlyWorker(cmd.Context(), cl); err != nil {
					return err
				}
			}
			if err := cl.Drain(cmd.Context(), name, grace); err != nil {
				// It may have ended before its answer came.
				_, away := errors.AsType[*client.Unreachable](err)
				if away || !gone(err) || c.awaitLeave(cmd.Context(), cl, name, time.Nanosecond) != nil {
					return err
				}
			}
			if err := c.awaitLeave(cmd.Context(), cl, name, grace); err != nil {
				return err
			}
			if c.Format == "" {
				fmt.Fprintf(c.Out, "drained %s\n", cli.Visible(name))
				return nil
			}
			l := &cli.List{}
			l.Add(map[string]string{"component": name, "status": "drained"}, name, "")
			l.All = l.Items[0]
			return c.Show(l)
		})
	}
	return cmd
}

// onlyWorker names the worker that hosts actors, if there is one such.
func onlyWorker(ctx context.Context, cl *client.Client) (string, error) {
	all, err := cl.Workers(ctx)
	if err != nil {
		return "", err
	}
	var names []string
	for _, m := range all.Items {
		if len(m.Types) > 0 {
			names = append(names, m.Name)
		}
	}
	switch len(names) {
	case 0:
		return "", &cli.Failure{Exit: v1.ExitNotFound, Text: "no worker hosts actors", Next: "pawl ps lists the workers"}
	case 1:
		return names[0], nil
	}
	return "", cli.Usagef("there are %d workers; name the one to drain: %s", len(names), strings.Join(names, ", "))
}

// awaitLeave returns when the worker is a member no more. Where it was the
// only one of its engine, nobody answers then.
func (c *commands) awaitLeave(ctx context.Context, cl *client.Client, name string, grace time.Duration) error {
	if grace == 0 {
		grace = time.Minute // longer than any worker's own, unless it was set
	}
	ctx, cancel := context.WithTimeout(ctx, grace+drainSlack)
	defer cancel()
	told := time.Now()
	for {
		all, err := cl.Workers(ctx)
		switch {
		case ctx.Err() != nil:
			return &cli.Failure{
				Exit: v1.ExitFailed, Text: fmt.Sprintf("%s has not left yet: %v", name, context.Cause(ctx)),
				Next: "the worker is still draining. Run pawl drain again to keep waiting, or check pawl ps",
			}
		case err != nil && gone(err):
			return nil
		case err != nil:
			return err
		}
		live := -1
		for _, m := range all.Items {
			if m.Name == name {
				live = m.Live
			}
		}
		if live < 0 {
			return nil
		}
		if time.Since(told) > time.Second && c.Colour {
			fmt.Fprintf(c.Errs, "%s: %d actors there, %d requests in the flow\n", cli.Visible(name), live, all.Engine.InFlow)
			told = time.Now()
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

// gone reports whether an error says that the process that answered has ended.
func gone(err error) bool {
	if _, ok := errors.AsType[*client.Unreachable](err); ok {
		return true
	}
	return errors.Is(err, engine.ErrOutcomeUnknown) || errors.Is(err, engine.ErrUnavailable) || errors.Is(err, engine.ErrFenced)
}

// completeWorker completes the names of workers.
func (c *commands) completeWorker(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	cl, err := c.Connect(cmd.Context())
	if err != nil || len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	defer cl.Close()
	all, err := cl.Workers(cmd.Context())
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var words []string
	for _, m := range all.Items {
		words = append(words, m.Name)
	}
	return words, cobra.ShellCompDirectiveNoFileComp
}
