package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
)

// Watchable gives a listing command the flag -w.
func (c *CLI) Watchable(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVarP(&c.watch, "watch", "w", false, "show it again each second, until interrupted")
	return cmd
}

// Watched shows a list once, or again each second with -w. For programs only new and
// changed items are printed again.
func (c *CLI) Watched(ctx context.Context, get func() (*List, error)) error {
	if !c.watch {
		l, err := get()
		if err != nil {
			return err
		}
		return c.Show(l)
	}
	if c.Format == "json" {
		return unwatchable()
	}
	seen := map[string]bool{}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		l, err := get()
		if ctx.Err() != nil { // the way to end it
			return nil
		}
		if err != nil {
			return err
		}
		if c.Format == "" {
			c.Again(l)
		} else if err := c.news(l, seen); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

func unwatchable() error { return Usagef("-w works only with tables, -o jsonl and -o id") }

// Again shows a list in place of the one before.
func (c *CLI) Again(l *List) {
	var screen bytes.Buffer
	whole := *c
	whole.Out = &screen
	whole.Table(l)
	if MovesCursor(c.Out) {
		_, _ = io.WriteString(c.Out, "\x1b[H\x1b[2J")
	}
	_, _ = screen.WriteTo(c.Out)
}

// news prints the items of a list that are not in seen.
func (c *CLI) news(l *List, seen map[string]bool) error {
	fresh := List{}
	for i, item := range l.Items {
		b, err := json.Marshal(item)
		if err != nil {
			return fmt.Errorf("encode item: %w", err)
		}
		if !seen[string(b)] {
			seen[string(b)] = true
			fresh.Rows, fresh.Items = append(fresh.Rows, l.Rows[i]), append(fresh.Items, item)
		}
	}
	return c.Show(&fresh)
}

// First notes that a list may be cut off by --limit, and returns it.
func (l *List) First(most int) *List {
	if most > 0 && len(l.Rows) == most {
		l.Note = fmt.Sprintf("the first %d; --limit 0 shows all", most)
	}
	return l
}
