package main

import (
	"iter"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) questionsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "questions [TYPE[/ID]]", Short: "List the events that runs and actors are waiting for", Args: cli.Args(0, 1), ValidArgsFunction: c.CompleteTarget,
	}
	name := cmd.Flags().String("name", "", "only waits for the event with this name")
	most := cmd.Flags().Int("limit", 100, "maximum number of rows; 0: all")
	subjects := cmd.Flags().Bool("subjects", false, "print the whole subject of each wait, and nothing else")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		of, err := typeOrActorArg(args)
		if err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			if *subjects {
				return printValues(c, cl.Questions(cmd.Context(), of, *name, *most), func(q *v1.Question) ([]byte, error) { return cl.Subject(cmd.Context(), q) })
			}
			return c.Watched(cmd.Context(), func() (*cli.List, error) { return questionList(cl.Questions(cmd.Context(), of, *name, *most)) })
		})
	}
	return cmd
}

// typeOrActorArg reads the optional argument TYPE[/ID].
func typeOrActorArg(args []string) (engine.Actor, error) {
	if text := strings.Join(args, ""); !strings.Contains(text, "/") {
		return engine.Actor{Type: text}, nil
	}
	return cli.ActorArg(args[0])
}

func questionList(questions iter.Seq2[v1.Question, error]) (*cli.List, error) {
	l := &cli.List{Head: []string{"ID", "ACTOR", "NAME", "ASKED", "EXPIRES", "SUBJECT", "SHAPE"}, Empty: "nothing waits for an event"}
	for q, err := range questions {
		if err != nil {
			return nil, err
		}
		expires := "never"
		if !q.Expires.IsZero() {
			expires = q.Expires.Local().Format(time.DateTime)
		}
		l.Add(q, q.ID, "", q.ID, q.Type+"/"+q.Actor, q.Name, q.Asked.Local().Format(time.DateTime), expires, brief(q.Subject, q.SubjectLarge, 40), cli.Brief(q.Example, 40))
	}
	return l, nil
}

func (c *commands) replyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "answer (QUESTION | TYPE/ID NAME) JSON|@file|-", Short: "Send an event to a run or an actor that is waiting for it", Args: cli.Args(2, 3),
		ValidArgsFunction: c.CompleteTarget,
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 2 && strings.Contains(args[0], "/") {
			return cli.Usagef("after TYPE/ID, give the name of the event and its value, as in: pawl answer Order/17 approval true")
		}
		answer, err := c.inputArg(args[len(args)-1])
		switch {
		case err != nil:
		case len(args) == 2:
			err = c.With(cmd, func(cl *client.Client) error { return cl.Reply(cmd.Context(), args[0], answer) })
		default:
			var a engine.Actor
			if a, err = cli.ActorArg(args[0]); err == nil {
				err = c.With(cmd, func(cl *client.Client) error { return cl.ReplyByName(cmd.Context(), a, args[1], answer) })
			}
		}
		if err != nil {
			return err
		}
		return c.Did("answered", strings.Join(args[:len(args)-1], " "))
	}
	return cmd
}
