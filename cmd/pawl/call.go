package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) callCommand() *cobra.Command {
	var key string
	var wait, within time.Duration
	var idOnly, anyway bool
	cmd := &cobra.Command{
		Use:               "call TYPE/ID METHOD [JSON|@file|-]",
		Short:             "Call a method of an actor and print its result",
		Args:              cli.Args(2, 3),
		ValidArgsFunction: c.CompleteTarget,
	}
	cmd.Flags().StringVar(&key, "key", "", "idempotency key: the actor runs only the first request with this key")
	waitFlag(cmd, &wait, "how long to wait for the result")
	cmd.Flags().DurationVar(&within, "within", 0, "deadline: cancel the invocation after this time")
	cmd.Flags().BoolVar(&idOnly, "id-only", false, "do not wait: print the id of the invocation")
	cli.AnywayFlag(cmd, &anyway)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		t, input, err := c.targetArgs(args)
		if err != nil {
			return err
		}
		t.Within = within
		if idOnly {
			wait = 0
		}
		cl, err := c.Connect(cmd.Context())
		if err != nil {
			return err
		}
		defer cl.Close()
		if err := c.Sendable(cmd.Context(), cl, t.Type, anyway); err != nil {
			return err
		}
		r, err := cl.Call(cmd.Context(), t, input, key, wait)
		if err != nil {
			return cli.Interrupted(r.ID, err)
		}
		if idOnly {
			if r.ID == "" {
				return cli.Usagef("%s is a read-only method, so its calls are not recorded and have no id: leave out --id-only", t.Method)
			}
			fmt.Fprintln(c.Out, r.ID)
			return nil
		}
		return c.result(r)
	}
	return cmd
}

// waitFlag adds --wait, which without a value given waits until it is there.
func waitFlag(cmd *cobra.Command, wait *time.Duration, text string) {
	cmd.Flags().DurationVar(wait, "wait", -1, text+" (default: no limit)")
	cmd.Flags().Lookup("wait").DefValue = "0s" // which help leaves out: the text says it
}

func (c *commands) startCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "start WORKFLOW/ID [JSON|@file|-]",
		Short: "Start a run of a workflow, unless a run with that id exists",
		Args:  cli.Args(1, 2),
	}
	key := cmd.Flags().String("new-run", "", "start a new run if the last run with this id has ended; repeating the command with the same `key` starts only one")
	c.sends(cmd, key, func(args []string) []string { return slices.Insert(args, 1, engine.WorkflowMethod) })
	return cmd
}

func (c *commands) tellCommand() *cobra.Command {
	var key string
	cmd := &cobra.Command{
		Use:               "tell TYPE/ID METHOD [JSON|@file|-]",
		Short:             "Send a request to an actor without waiting for its result",
		Args:              cli.Args(2, 3),
		ValidArgsFunction: c.CompleteTarget,
	}
	cmd.Flags().StringVar(&key, "key", "", "idempotency key: the actor runs only the first request with this key")
	c.sends(cmd, &key, slices.Clone)
	return cmd
}

// told is the JSON for a tell or a start.
type told struct {
	ID     string        `json:"id"`
	Status engine.Status `json:"status"`
	Began  *bool         `json:"began,omitempty"`
}

// sends makes cmd send a tell. Target turns its arguments into TYPE/ID METHOD [INPUT].
func (c *commands) sends(cmd *cobra.Command, key *string, target func(args []string) []string) {
	var delay, wait, within time.Duration
	var idOnly, anyway bool
	labels := labelFlag(cmd)
	cmd.Flags().DurationVar(&delay, "delay", 0, "run the method only after this delay")
	cmd.Flags().DurationVar(&within, "within", 0, "deadline: cancel the invocation this long after its delay")
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait this long for the method to end")
	cmd.Flags().BoolVar(&idOnly, "id-only", false, "print the id of the invocation, and nothing else")
	cli.AnywayFlag(cmd, &anyway)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		t, input, err := c.targetArgs(target(args))
		if err != nil {
			return err
		}
		t.Within, t.Labels, t.NewRun = within, *labels, cmd.Flags().Changed("new-run")
		if delay < 0 {
			return cli.Usagef("--delay %s is negative", delay)
		}
		cl, err := c.Connect(cmd.Context())
		if err != nil {
			return err
		}
		defer cl.Close()
		if err := c.Sendable(cmd.Context(), cl, t.Type, anyway); err != nil {
			return err
		}
		var at time.Time
		if delay > 0 {
			at = time.Now().Add(delay)
		}
		r, err := cl.Tell(cmd.Context(), t, input, *key, at)
		if err != nil {
			return cli.Interrupted(r.ID, err)
		}
		if r.Began != nil && !*r.Began {
			fmt.Fprintf(c.Errs, "nothing was started: %s has a run already. To start another after that run has ended, add --new-run KEY\n", cli.Visible(t.Type+"/"+t.ID))
		}
		if wait > 0 {
			if r, err = cl.WaitForRun(cmd.Context(), r.ID, r.RunToken, wait); err != nil {
				return cli.Interrupted(r.ID, err)
			}
			return c.result(r)
		}
		if idOnly || c.Format == "id" {
			fmt.Fprintln(c.Out, r.ID)
			return nil
		}
		if c.Format != "" {
			return c.JSON(told{r.ID, r.Status, r.Began}, "")
		}
		if t.Method == engine.WorkflowMethod {
			fmt.Fprintf(c.Out, "the run of %s is %s, and is %s\n", cli.Visible(t.Type+"/"+t.ID), r.ID, cmp.Or(r.Status, "no longer kept"))
			return nil
		}
		fmt.Fprintf(c.Out, "told %s as %s\n", cli.Visible(t.Type+"/"+t.ID+" "+t.Method), r.ID)
		return nil
	}
}

// result prints the outcome of a call, or says that it continues.
func (c *commands) result(r client.Result) error {
	if !r.Ended {
		status := ""
		if r.Status != "" {
			status = ": it is " + string(r.Status)
		}
		return &cli.Unknown{ID: r.ID, Cause: errors.New("stopped waiting, but the invocation continues" + status)}
	}
	switch c.Format {
	case "":
		if r.Value != nil {
			return c.Verbatim(strings.TrimRight(string(r.Value), "\n"))
		}
		return nil
	case "id":
		fmt.Fprintln(c.Out, r.ID)
		return nil
	case "json", "jsonl":
		out := struct {
			ID    string          `json:"id,omitempty"`
			Value json.RawMessage `json:"value"`
		}{r.ID, json.RawMessage("null")}
		if json.Valid(r.Value) {
			out.Value = r.Value
		}
		return c.JSON(out, "")
	}
	return cli.BadFormat(c.Format)
}

// targetArgs reads TYPE/ID METHOD [INPUT].
func (c *commands) targetArgs(args []string) (client.Target, []byte, error) {
	a, err := cli.ActorArg(args[0])
	if err != nil {
		return client.Target{}, nil, err
	}
	t := client.Target{Type: a.Type, ID: a.ID, Method: args[1]}
	if len(args) < 3 {
		return t, nil, nil
	}
	input, err := c.inputArg(args[2])
	return t, input, err
}

// inputArg reads JSON from an argument, a file or the standard input.
func (c *commands) inputArg(text string) ([]byte, error) {
	b := []byte(text)
	var err error
	switch name, isFile := strings.CutPrefix(text, "@"); {
	case text == "-":
		if b, err = io.ReadAll(io.LimitReader(c.In, large.Limit+1)); err != nil {
			return nil, fmt.Errorf("read standard input: %w", err)
		}
	case isFile:
		if b, err = readInputFile(name); err != nil {
			return nil, cli.Usagef("%s", err)
		}
	}
	if len(b) > large.Limit {
		return nil, &cli.Failure{Exit: v1.ExitRefused, Text: fmt.Sprintf("the input has more than %d MiB: keep the data in a file or an object store and pass its name", large.Limit>>20)}
	}
	if b, err = human.JSON(b); err == nil {
		return b, nil
	}
	f := &cli.Failure{Exit: 2, Text: "the input is " + err.Error()}
	if text != "" && text != "-" && text[0] != '@' && !strings.ContainsAny(text, `{}[]"`) {
		q, _ := json.Marshal(text)
		f.Text += fmt.Sprintf(". Did you mean %s?", shell.Word(string(q)))
	}
	return nil, f
}

// readInputFile reads a file up to one byte beyond the largest value.
func readInputFile(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, large.Limit+1))
}
