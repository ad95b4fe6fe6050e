package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/worker/live"
)

func (c *commands) followCommand() *cobra.Command {
	var after string
	var last uint
	cmd := &cobra.Command{
		Use: "follow TYPE/ID [LOG]", Short: "Print the entries of a log of an actor or a run as they are appended", Args: cli.Args(1, 2),
		ValidArgsFunction: c.CompleteFlagActor,
	}
	cmd.Flags().StringVar(&after, "after", "", "start after the update with this cursor")
	cmd.Flags().UintVarP(&last, "last", "n", 0, "start with this many of the latest entries (default: all)")
	cmd.MarkFlagsMutuallyExclusive("after", "last")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a, err := cli.ActorArg(args[0])
		if err != nil {
			return err
		}
		if cmd.Flags().Changed("last") {
			after = fmt.Sprint("-", last)
		}
		p, log := updatePrinter{commands: c}, engine.RunLog
		if len(args) > 1 {
			log = args[1]
		}
		defer p.endLine()
		return c.persist(cmd, a.Type, func(ctx context.Context, cl *client.Client, heard func()) error {
			return cl.Follow(ctx, a, log, &after, func(u *v1.Update) error { heard(); return p.print(u) })
		})
	}
	return cmd
}

func (c *commands) watchCommand() *cobra.Command {
	return &cobra.Command{
		Use: "watch TYPE/ID METHOD [JSON|@file|-]", Short: "Print the result of a read-only method whenever it changes", Args: cli.Args(2, 3),
		ValidArgsFunction: c.CompleteTarget,
		RunE: func(cmd *cobra.Command, args []string) error {
			t, input, err := c.targetArgs(args)
			if err != nil {
				return err
			}
			var shown string
			return c.persist(cmd, t.Type, func(ctx context.Context, cl *client.Client, heard func()) error {
				return cl.Watch(ctx, t, input, func(result []byte) error {
					if heard(); shown == string(result) { // the first one of a new stream
						return nil
					}
					if shown = string(result); c.Format == "" {
						return c.Verbatim(shown)
					}
					return c.JSON(json.RawMessage(result), "")
				})
			})
		},
	}
}

// persist reads a stream until it ends or the command is interrupted, and opens it again whenever it breaks.
func (c *commands) persist(cmd *cobra.Command, typ string, stream func(ctx context.Context, cl *client.Client, heard func()) error) error {
	if c.Format != "" && c.Format != "json" && c.Format != "jsonl" {
		return cli.BadFormat(c.Format)
	}
	ctx, begun, away := cmd.Context(), false, false
	return c.With(cmd, func(cl *client.Client) error {
		for err := cli.KnownType(ctx, cl, typ); ctx.Err() == nil; err = nil {
			if err != nil {
				return err
			}
			if err = stream(ctx, cl, func() { begun, away = true, false }); err == nil || ctx.Err() != nil {
				break
			}
			if unhosted := errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrNoHost); !broken(err) && (!begun || !unhosted) {
				return err
			}
			if !away {
				fmt.Fprintln(c.Errs, c.Paint(cli.Yellow, "pawl: ")+wording.Unprefixed(err.Error())+"; waiting for it to come back")
			}
			away = true
			select {
			case <-time.After(500 * time.Millisecond):
			case <-ctx.Done():
			}
		}
		return nil //nolint:nilerr // the user has ended it
	})
}

// updatePrinter prints a line for each entry, and one that grows for the text of an action.
type updatePrinter struct {
	*commands
	open string // the beginning of the line that has no end yet
}

func (p *updatePrinter) print(u *v1.Update) (err error) {
	if p.Format != "" {
		return p.JSON(u, "")
	}
	if u.Kind == live.Preview && !u.Cut {
		if head := fmt.Sprintf("%s, attempt %d: ", cli.Visible(u.Action), u.Attempt); head != p.open {
			p.endLine()
			p.open = head
			fmt.Fprint(p.Out, p.Paint(cli.Dim, head))
		}
		lines := strings.Split(u.Text, "\n")
		for i := range lines {
			lines[i] = cli.Visible(lines[i])
		}
		_, err = fmt.Fprint(p.Out, p.Paint(cli.Dim, strings.Join(lines, "\n  ")))
		return err
	}
	switch p.endLine(); {
	case u.Kind == live.Entry:
		return p.Verbatim(strconv.FormatInt(u.Position, 10) + "  " + string(u.Value))
	case u.Kind == live.End:
	case u.Kind == live.Gap:
		_, err = fmt.Fprintln(p.Out, p.Paint(cli.Yellow, fmt.Sprintf("(entries were trimmed or purged; the next one is %d)", u.Position)))
	case u.Cut:
		_, err = fmt.Fprintln(p.Out, p.Paint(cli.Yellow, "(the preview has reached its limit)"))
	case u.Reason != engine.ResetEnded:
		_, err = fmt.Fprintln(p.Out, p.Paint(cli.Yellow, fmt.Sprintf("(the preview is void: %s)", u.Reason)))
	}
	return err
}

func (p *updatePrinter) endLine() {
	if p.open != "" {
		p.open = ""
		fmt.Fprintln(p.Out)
	}
}
