package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
)

// watchable gives a listing command the flag -w.
func (c *cli) watchable(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVarP(&c.watch, "watch", "w", false, "show it again each second, until interrupted")
	return cmd
}

// watched shows a list once, or again each second with -w. For programs only new and
// changed items are printed again.
func (c *cli) watched(ctx context.Context, get func() (*list, error)) error {
	if !c.watch {
		l, err := get()
		if err != nil {
			return err
		}
		return c.show(l)
	}
	if c.format == "json" {
		return usagef("-w goes with tables, -o jsonl and -o id")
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
		if c.format == "" {
			c.again(l)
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

// again shows a list in place of the one before.
func (c *cli) again(l *list) {
	var screen bytes.Buffer
	whole := *c
	whole.out = &screen
	whole.table(l)
	if movesCursor(c.out) {
		_, _ = io.WriteString(c.out, "\x1b[H\x1b[2J")
	}
	_, _ = screen.WriteTo(c.out)
}

// news prints the items of a list that are not in seen.
func (c *cli) news(l *list, seen map[string]bool) error {
	fresh := list{}
	for i, item := range l.items {
		b, err := json.Marshal(item)
		if err != nil {
			return fmt.Errorf("encode item: %w", err)
		}
		if !seen[string(b)] {
			seen[string(b)] = true
			fresh.rows, fresh.items = append(fresh.rows, l.rows[i]), append(fresh.items, item)
		}
	}
	return c.show(&fresh)
}

// first notes that a list may be cut off by --limit, and returns it.
func (l *list) first(most int) *list {
	if most > 0 && len(l.rows) == most {
		l.note = fmt.Sprintf("the first %d; --limit 0 shows all", most)
	}
	return l
}
