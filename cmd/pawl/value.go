package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// Lists have only the size and the beginning of a large value. This file shows those, and prints the whole.

func (c *commands) valueCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "value ID", Short: "Print the whole result or input of an invocation, or the result of one of its steps", Args: cli.Args(1, 1)}
	if c.ofRuns {
		cmd.Use, cmd.Short = "value WORKFLOW/ID", "Print the whole result or input of a run, or the result of one of its steps"
	}
	input := cmd.Flags().Bool("input", false, "print the input")
	step := cmd.Flags().String("step", "", "print the result of the step or the action with this `name` or id")
	undo := cmd.Flags().String("undo", "", "print the input of the undo of the step with this `name` or id")
	kind := cmd.Flags().String("kind", "", "the kind of that step, if several steps have its name")
	cmd.MarkFlagsMutuallyExclusive("input", "step", "undo")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.With(cmd, func(cl *client.Client) (err error) {
			r := client.Result{ID: args[0], Ended: true}
			switch ctx := cmd.Context(); {
			case *input:
				r.Value, err = cl.Input(ctx, r.ID)
			case *step != "":
				r.Value, err = cl.StepValue(ctx, r.ID, *step, *kind, engine.PartResult)
			case *undo != "":
				r.Value, err = cl.StepValue(ctx, r.ID, *undo, *kind, engine.PartUndo)
			default:
				r, err = cl.Wait(ctx, r.ID, 0)
			}
			if err == nil && !r.Ended {
				err = &cli.Failure{Exit: v1.ExitNotFound, Text: fmt.Sprintf("%s has no result yet: it is %s", args[0], r.Status), Next: shell.Command("pawl invocations wait", "", args[0])}
			}
			if err != nil {
				return err
			}
			return c.printValue(r.Value)
		})
	}
	return cmd
}

func (c *commands) schedulesInput() *cobra.Command {
	cmd := &cobra.Command{Use: "input TYPE/ID NAME", Short: "Print the whole input of a reminder", Args: cli.Args(2, 2), ValidArgsFunction: c.CompleteTarget}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			input, err := cl.ReminderInput(cmd.Context(), a, args[1])
			if err != nil {
				return err
			}
			return c.printValue(input)
		})
	}
	return cmd
}

// printValue prints a value as it is, and nothing for none.
func (c *commands) printValue(value []byte) error {
	if len(value) == 0 {
		return nil
	}
	return c.Verbatim(string(value))
}

// printValues prints the whole value of each item of a list.
func printValues[T any](c *commands, items iter.Seq2[T, error], valueOf func(*T) ([]byte, error)) error {
	for item, err := range items {
		var value []byte
		if err == nil {
			value, err = valueOf(&item)
		}
		if err == nil {
			err = c.printValue(value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// brief is cli.Brief for a value in whose place a list may have a description. No JSON begins like that one.
func brief(value json.RawMessage, large *v1.Large, most int) string {
	switch {
	case large == nil:
		return cli.Brief(value, most)
	case large.Head == "":
		return fmt.Sprintf("(%d bytes)", large.Size)
	}
	head := []rune(large.Head)
	return fmt.Sprintf("(%d bytes) %s...", large.Size, string(head[:min(len(head), most/2)]))
}

// largeResult returns nil unless a step, an action or an answer has a size in place of its value.
func largeResult(size int, head string) *v1.Large {
	if size == 0 {
		return nil
	}
	return &v1.Large{Size: size, Head: head}
}

// describeValues prints the input and the result of an invocation, or of large ones their beginnings and the command for the rest.
func describeValues(line func(name, value string), in *v1.Invocation, resultName string) {
	command := shell.Command("pawl invocations value", "", in.ID)
	if in.Run {
		command = shell.Command("pawl runs value", "", runName(in))
	}
	text := func(value json.RawMessage, large *v1.Large, flag string) string {
		if large == nil {
			return pretty(value)
		}
		return fmt.Sprintf("%s\n%13sall of it: %s%s", cli.Visible(brief(nil, large, 160)), "", command, flag)
	}
	line("input", text(in.Input, in.InputLarge, " --input"))
	line(resultName, text(in.Value, in.ValueLarge, ""))
}

// cellOfValue returns the text of an exported value, which has a description only if it is gone.
func cellOfValue(value json.RawMessage, large *v1.Large) string {
	gone := ""
	if large != nil {
		gone = "no longer kept " + brief(nil, large, 240)
	}
	return cmp.Or(string(value), gone)
}
