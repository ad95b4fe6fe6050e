package main

import (
	"iter"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) offerCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "offer TYPE/ID NAME JSON|@file|-", Short: "Send an event to a run or an actor; Pawl stores it until it is received", Args: cli.Args(3, 3),
		ValidArgsFunction: c.CompleteTarget,
	}
	key := cmd.Flags().String("key", "", "idempotency key: of the events with the same actor, name and key, only the first is delivered")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		value, err := c.inputArg(args[2])
		if err == nil {
			err = c.With(cmd, func(cl *client.Client) error { return cl.Offer(cmd.Context(), a, args[1], *key, value) })
		}
		if err != nil {
			return err
		}
		return c.Did("offered", args[0]+" "+args[1])
	}
	return cmd
}

func (c *commands) offersCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "offers [TYPE[/ID]]", Short: "List the stored events that no run or actor has received yet", Args: cli.Args(0, 1), ValidArgsFunction: c.CompleteTarget,
	}
	name := cmd.Flags().String("name", "", "only events with this name")
	most := cmd.Flags().Int("limit", 100, "maximum number of rows; 0: all")
	values := cmd.Flags().Bool("values", false, "print the whole value of each event, and nothing else")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		of, err := typeOrActorArg(args)
		if err != nil {
			return err
		}
		return c.With(cmd, func(cl *client.Client) error {
			if *values {
				return printValues(c, cl.Offers(cmd.Context(), of, *name, *most), func(o *v1.Offer) ([]byte, error) { return cl.OfferValue(cmd.Context(), o) })
			}
			return c.Watched(cmd.Context(), func() (*cli.List, error) { return offerList(cl.Offers(cmd.Context(), of, *name, *most)) })
		})
	}
	return cmd
}

func offerList(offers iter.Seq2[v1.Offer, error]) (*cli.List, error) {
	l := &cli.List{Head: []string{"ACTOR", "NAME", "KEY", "MADE", "EXPIRES", "VALUE"}, Empty: "no stored events wait to be received"}
	for o, err := range offers {
		if err != nil {
			return nil, err
		}
		actor := o.Type + "/" + o.Actor
		l.Add(o, actor, "", actor, o.Name, o.Key, o.Made.Local().Format(time.DateTime), o.Expires.Local().Format(time.DateTime), brief(o.Value, o.ValueLarge, 40))
	}
	return l, nil
}

// partsText names questions and delegates, the latter with their ids.
func partsText(parts []v1.Part) string {
	var names []string
	for _, p := range parts {
		if p.Delegate != "" {
			p.Name += " (" + p.Delegate + ")"
		}
		names = append(names, cli.Visible(p.Name))
	}
	return strings.Join(names, ", ")
}
