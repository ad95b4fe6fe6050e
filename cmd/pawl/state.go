package main

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

func (c *commands) stateCommand() *cobra.Command {
	ls := &cobra.Command{
		Use: "ls TYPE/ID", Short: "List the recorded state of an actor", Args: cli.Args(1, 1),
		ValidArgsFunction: c.CompleteTarget,
	}
	ls.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			if err := cli.KnownType(cmd.Context(), cl, a.Type); err != nil {
				return err
			}
			return c.Watched(cmd.Context(), func() (*cli.List, error) {
				fields, err := cl.State(cmd.Context(), a)
				if err != nil {
					return nil, err
				}
				l := &cli.List{Head: []string{"KEY", "VALUE"}, Empty: a.String() + " has no recorded state"}
				for _, field := range fields {
					if !field.Map {
						l.Add(field, field.Key, "", field.Key, brief(field.Value, field.ValueLarge, 100))
						continue
					}
					for _, e := range field.Entries {
						l.Add(e, field.Key, "", field.Key+"["+e.Key+"]", brief(e.Value, e.ValueLarge, 100))
					}
					if field.More {
						l.Add(field, field.Key, "", field.Key+"[...]", "more: "+shell.Command("pawl state get", "", args[0], field.Key))
					}
				}
				l.All = fields
				return l, nil
			})
		})
	}
	get := &cobra.Command{
		Use: "get TYPE/ID KEY [ENTRY]", Short: "Print a durable field, or one entry of a map", Args: cli.Args(2, 3),
		ValidArgsFunction: c.CompleteTarget,
	}
	get.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		entry := ""
		if len(args) == 3 {
			entry = args[2]
		}
		return c.With(cmd, func(cl *client.Client) error {
			b, err := c.recorded(cmd, cl, a, args[1], entry)
			if err != nil {
				return err
			}
			if json.Valid(b) && c.Format == "" {
				b = []byte(strings.TrimSpace(string(b)))
			}
			return c.Verbatim(string(b))
		})
	}
	return cli.Noun("state", "Show and change the state of an actor", c.Watchable(ls), get, c.stateSet(), c.stateRm())
}

func (c *commands) stateSet() *cobra.Command {
	cmd := &cobra.Command{
		Use: "set TYPE/ID KEY [ENTRY] JSON|@file|-", Short: "Set a durable field, or one entry of a map", Args: cli.Args(3, 4),
		ValidArgsFunction: c.CompleteTarget,
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		last := len(args) - 1
		value, err := c.inputArg(args[last])
		if err != nil {
			return err
		}
		return c.onField(cmd, args[:last], "", func(cl *client.Client, a engine.Actor, key, entry string) error {
			if err := cl.SetField(cmd.Context(), a, key, entry, value); err != nil {
				return err
			}
			if types, err := cl.Types(cmd.Context()); err == nil && !cli.IsHosted(a.Type, types) {
				fmt.Fprintf(c.Errs, "the value was not checked, since no worker hosts %s: if it does not decode as the field's type, calls of the actor are parked\n", a.Type)
			}
			return c.Did("set", fieldName(a, key, entry))
		})
	}
	return cmd
}

func (c *commands) stateRm() *cobra.Command {
	yes := false
	cmd := &cobra.Command{
		Use: "rm TYPE/ID KEY [ENTRY]", Short: "Remove a durable field, or one entry of a map", Args: cli.Args(2, 3),
		ValidArgsFunction: c.CompleteTarget,
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		question := "Remove " + strings.Join(args[1:], " ") + " of " + args[0] + "?"
		if yes {
			question = ""
		}
		return c.onField(cmd, args, question, func(cl *client.Client, a engine.Actor, key, entry string) error {
			if _, err := c.recorded(cmd, cl, a, key, entry); err != nil {
				return err
			}
			if err := cl.DropField(cmd.Context(), a, key, entry); err != nil {
				return err
			}
			return c.Did("removed", fieldName(a, key, entry))
		})
	}
	return cmd
}

// fieldName says which durable field of an actor, or which entry of a map, it is.
func fieldName(a engine.Actor, key, entry string) string {
	if entry != "" {
		key += "[" + entry + "]"
	}
	return a.String() + " " + key
}

// onField acts on the durable field that TYPE/ID KEY [ENTRY] names, after a question if there is one.
func (c *commands) onField(cmd *cobra.Command, args []string, question string,
	do func(cl *client.Client, a engine.Actor, key, entry string) error,
) error {
	a, err := cli.ActorArg(args[0])
	if err != nil {
		return err
	}
	entry := ""
	if len(args) == 3 {
		entry = args[2]
	}
	return c.With(cmd, func(cl *client.Client) error {
		if err := cli.KnownType(cmd.Context(), cl, a.Type); err != nil {
			return err
		}
		if question != "" {
			if err := c.Confirm(question); err != nil {
				return err
			}
		}
		return do(cl, a, args[1], entry)
	})
}

// recorded reads a durable field, a map, or an entry of a map.
func (c *commands) recorded(cmd *cobra.Command, cl *client.Client, a engine.Actor, key, entry string) ([]byte, error) {
	b, err := cl.Field(cmd.Context(), a, key, entry)
	if p, ok := err.(*v1.Problem); ok && p.Exit() == v1.ExitNotFound { //nolint:errorlint // the client's own
		return nil, c.noField(cmd, cl, a, key, p)
	}
	return b, err
}

// noField guesses which durable field was meant.
func (c *commands) noField(cmd *cobra.Command, cl *client.Client, a engine.Actor, key string, p *v1.Problem) error {
	if err := cli.KnownType(cmd.Context(), cl, a.Type); err != nil {
		return err
	}
	f := &cli.Failure{Exit: v1.ExitNotFound, Text: p.Detail, Next: shell.Command("pawl state ls", "", a.String())}
	fields, err := cl.State(cmd.Context(), a)
	if err != nil {
		return f // the first error says more
	}
	var names []string
	for _, field := range fields {
		names = append(names, field.Key)
	}
	if near := v1.Nearest(key, names); near != "" && near != key {
		f.Text += ". Did you mean " + near + "?"
	}
	return f
}
