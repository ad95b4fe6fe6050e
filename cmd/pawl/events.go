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
	"github.com/pawl-go/pawl/internal/contract/wording"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

func (c *commands) eventsCommand() *cobra.Command {
	var f client.EventFilter
	var actor string
	follow := false
	cmd := &cobra.Command{
		Use: "events", Short: "Show what the application does: requests, results and failures", Args: cli.Args(0, 0),
	}
	flags := cmd.Flags()
	flags.BoolVarP(&follow, "follow", "f", false, "wait for new events, until interrupted")
	flags.StringVar(&actor, "actor", "", "only events of the actor TYPE/ID")
	flags.StringVar(&f.Type, "type", "", "only events of actors of this type")
	flags.StringVar(&f.Method, "method", "", "only events of this method")
	flags.StringVar(&f.Invocation, "invocation", "", "only events of the invocation with this id")
	flags.StringSliceVar(&f.Kinds, "event", nil, "only events of these kinds: send, outcome, failure, park, ...")
	flags.StringVar(&f.After, "after", "", "start after this position, copied from an event; 0: start with the oldest retained event")
	flags.BoolVar(&f.All, "all", false, "include the events of Pawl's internal types")
	_ = cmd.RegisterFlagCompletionFunc("event", func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		var words []string
		for _, k := range engine.EventKinds {
			words = append(words, string(k))
		}
		return words, cobra.ShellCompDirectiveNoFileComp
	})
	_ = cmd.RegisterFlagCompletionFunc("actor", c.CompleteFlagActor)
	_ = cmd.RegisterFlagCompletionFunc("type", c.CompleteType)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if actor != "" {
			a, err := cli.ActorArg(actor)
			if err != nil {
				return err
			}
			if f.Type != "" && f.Type != a.Type {
				return cli.Usagef("give either --actor or --type, not both")
			}
			f.Type, f.ID = a.Type, a.ID
		}
		if f.Past = !follow; f.Past && f.After == "" {
			f.After = "0"
		}
		return c.With(cmd, func(cl *client.Client) error {
			c.AllowGaps(cl)
			if f.Type != "" {
				if err := cli.KnownType(cmd.Context(), cl, f.Type); err != nil {
					return err
				}
			}
			if c.Format == "json" && f.Past {
				return c.pastEvents(cmd.Context(), cl, &f)
			}
			return c.followEvents(cmd.Context(), cl, &f)
		})
	}
	return cmd
}

// pastEvents prints the past events as one JSON document.
func (c *commands) pastEvents(ctx context.Context, cl *client.Client, f *client.EventFilter) error {
	l := &cli.List{}
	for e, err := range cl.Events(ctx, f) {
		if err != nil {
			return err
		}
		l.Add(e, e.ID, "")
	}
	return c.Show(l)
}

// followEvents prints events as they come. One that follows outlives the
// application: it takes the stream up when that is there again.
func (c *commands) followEvents(ctx context.Context, cl *client.Client, f *client.EventFilter) error {
	if c.Format == "" {
		c.eventLine("EVENT", "ACTOR", "METHOD", "INVOCATION", "TIME", "")
	}
	begun, away := false, false
	for {
		err := c.oneStream(ctx, cl, f, &begun, &away)
		switch {
		case ctx.Err() != nil && !f.Past: // the way to end it
			return nil
		case err == nil || !begun || !broken(err):
			return err
		}
		if !away {
			fmt.Fprintln(c.Errs, c.Paint(cli.Yellow, "pawl: ")+wording.Unprefixed(err.Error())+"; waiting for it to come back")
			away = true
		}
		select {
		case <-time.After(500 * time.Millisecond):
		case <-ctx.Done():
			return nil
		}
	}
}

// oneStream prints the events of one stream.
func (c *commands) oneStream(ctx context.Context, cl *client.Client, f *client.EventFilter, begun, away *bool) error {
	for e, err := range cl.Events(ctx, f) {
		if err != nil {
			*begun = *begun || f.After != ""
			return err
		}
		*begun, *away = true, false
		if err := c.event(&e); err != nil {
			return err
		}
	}
	return nil
}

// broken reports whether an error is one of the way to the application, or of
// an application that ends.
func broken(err error) bool {
	if _, ok := errors.AsType[*client.Unreachable](err); ok {
		return true
	}
	return errors.Is(err, engine.ErrUnavailable) || errors.Is(err, engine.ErrFenced)
}

func (c *commands) event(e *v1.Event) error {
	switch c.Format {
	case "json", "jsonl":
		return c.JSON(e, "")
	case "id":
		if e.ID != "" {
			fmt.Fprintln(c.Out, e.ID)
		}
		return nil
	}
	actor, at := e.Worker, ""
	if e.Path != "" {
		actor = e.Type + "/" + e.Actor
	}
	if !e.Time.IsZero() {
		at = e.Time.Local().Format("15:04:05.000")
	}
	c.eventLine(string(e.Event), actor, wording.Method(e.Method), e.ID, at, eventDetail(e))
	return nil
}

// eventDetail returns the remaining fields of an event as one line.
func eventDetail(e *v1.Event) string {
	var words []string
	say := func(format string, args ...any) { words = append(words, fmt.Sprintf(format, args...)) }
	if e.Form != "" && !wording.IsReserved(e.Method) {
		say("%s", e.Form)
	}
	if e.Caller != "" {
		say("from %s", e.Caller)
	}
	if e.ToType != "" {
		say("to %s", stepName(e.ToType, e.ToActor, e.ToMethod))
	}
	if e.Why != "" {
		say("%s", e.Why)
	} else if e.Attempts > 1 {
		say("attempt %d", e.Attempts)
	}
	if e.Writes > 0 {
		say("%d written", e.Writes)
	}
	if e.Kept {
		say("(kept: pawl invocations resume)")
	}
	if e.Name != "" {
		say("%s", e.Name)
	}
	if !e.Due.IsZero() && e.Status == "" {
		say("due %s", e.Due.Local().Format(time.DateTime))
	}
	if len(e.Types) > 0 {
		say("hosts %s", strings.Join(e.Types, ", "))
	}
	if e.Version != "" {
		say("version %s", e.Version)
	}
	if e.Person != "" {
		say("by %s", e.Person)
	}
	if e.Epoch > 0 {
		say("epoch %d", e.Epoch)
	}
	if e.Epoch > 0 && e.Shard != nil {
		say("of shard %d", *e.Shard)
	}
	return strings.Join(words, " ")
}

// eventLine prints a line of a table whose rows are not known yet.
func (c *commands) eventLine(cells ...string) {
	width := []int{9, 24, 14, 10, 12, 0}
	for i := range cells {
		cells[i] = cli.Visible(cells[i])
		width[i] = max(width[i], len([]rune(cells[i])))
	}
	c.Line(cells, width, func(i int) cli.Colour {
		switch {
		case cells[0] == "EVENT":
			return cli.Dim
		case i > 0:
			return ""
		}
		switch engine.EventKind(cells[0]) {
		case engine.EventFailure, engine.EventPark, engine.EventLost:
			return cli.Red
		case engine.EventOutcome:
			return cli.Green
		case engine.EventCancel, engine.EventRetry, engine.EventPause:
			return cli.Yellow
		}
		return ""
	})
}
