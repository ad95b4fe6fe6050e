package queuecmd

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/queue"
)

type statsReport struct {
	queue.Stats
	Committed queue.Index          `json:"committed"` // below Last only in a replicated queue
	Files     []queue.CycleInfo    `json:"files"`
	Positions []queue.PositionInfo `json:"positions"`
}

func (q *queues) stats() *cobra.Command {
	return &cobra.Command{
		Use:     "stats DIR",
		Short:   "Show the size of a queue, and the positions of its named tailers",
		Example: "  pawl queue stats ./orders",
		Args:    cli.Args(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			return q.reading(args[0], func(opened *queue.Queue) (err error) {
				r := statsReport{Stats: opened.Stats(), Files: opened.Cycles()}
				r.Committed = min(opened.Last(), r.Last)
				if r.Positions, err = opened.Positions(); err != nil {
					return err
				}
				l := &cli.List{
					Head: []string{"CYCLE", "CREATED", "ENTRIES", "BYTES", "FIRST", "LAST", "SEALED"}, All: r,
					Note: fmt.Sprintf("%d entries in %d bytes, %d cycles (%d sealed), first %s, last %s",
						r.Entries, r.Bytes, r.Cycles, r.Sealed, r.First, r.Last),
				}
				for _, c := range r.Files {
					l.Row(c.Number, cli.Moment(c.Created), c.Entries, c.Bytes, c.First, c.Last, c.Sealed)
				}
				if r.Committed < r.Last {
					l.Say("the entries behind %s do not count yet", r.Committed)
				}
				if len(r.Positions) > 0 {
					l.Below = append(l.Below, positionList(r.Positions, r.Files))
				}
				return q.Show(l)
			})
		},
	}
}

// behind returns a function that counts the entries from an index on.
func behind(cycles []queue.CycleInfo) func(queue.Index) int64 {
	return func(next queue.Index) (n int64) {
		for _, c := range cycles {
			switch {
			case c.Number > next.Cycle():
				n += int64(c.Entries)
			case c.Number == next.Cycle():
				n += max(int64(c.Entries)-int64(next.Seq()), 0)
			}
		}
		return n
	}
}

func positionList(ps []queue.PositionInfo, files []queue.CycleInfo) *cli.List {
	l := &cli.List{Head: []string{"POSITION", "NEXT", "BEHIND", "HOLDS BACK", "MOVED", "IN USE BY"}, Empty: "there are no named tailers"}
	entries := behind(files)
	for _, p := range ps {
		l.Items = append(l.Items, p)
		if p.Problem != "" {
			l.Row(p.Name, p.Problem)
			continue
		}
		by := "-"
		if p.InUse {
			by = fmt.Sprintf("process %d on %s", p.Holder.PID, p.Holder.Host)
		}
		l.Row(p.Name, p.Next, entries(p.Next), p.HoldBack, cli.Moment(p.Moved), by)
	}
	return l
}

func (q *queues) positions() *cobra.Command {
	var remove string
	c := &cobra.Command{
		Use:     "positions DIR",
		Short:   "List the positions of named tailers, or remove one",
		Example: "  pawl queue positions ./orders",
		Args:    cli.Args(1, 1),
		RunE: func(_ *cobra.Command, args []string) (err error) {
			open := queue.OpenReadOnly
			if remove != "" {
				open = queue.OpenReader
			}
			opened, err := open(args[0], q.config())
			if err != nil {
				return err
			}
			defer func() { err = errors.Join(err, opened.Close()) }()
			if remove != "" {
				return opened.RemovePosition(remove)
			}
			ps, err := opened.Positions()
			if err != nil {
				return err
			}
			return q.Show(positionList(ps, opened.Cycles()))
		},
	}
	c.Flags().StringVar(&remove, "remove", "", "remove this position, also if it holds back entries")
	return c
}
