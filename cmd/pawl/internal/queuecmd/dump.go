package queuecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/queue"
)

// entries holds the flags of the commands that print entries.
type entries struct {
	*queues
	raw   bool
	width int
}

func (e *entries) add(c *cobra.Command) {
	c.Flags().BoolVar(&e.raw, "raw", false, "print only the payloads, each followed by a newline")
	c.Flags().IntVar(&e.width, "width", 64, "number of bytes of each payload to print (0: all)")
}

// prepare checks the flags.
func (e *entries) prepare() error {
	if e.raw && e.Format != "" {
		return cli.Usagef("either --raw or -o %s", e.Format)
	}
	return nil
}

// printed is an entry, for programs. One that was set aside has an offset and no index.
type printed struct {
	Index   string   `json:"index,omitempty"`
	Offset  int64    `json:"offset,omitempty"`
	Bytes   int      `json:"bytes"`
	Payload []byte   `json:"payload"`
	Lost    bool     `json:"lost,omitempty"`    // given up by a repair
	Message *message `json:"message,omitempty"` // the payload, if a service can read it
}

// print prints an entry, with -o json too as an object on a line of its own.
func (e *entries) print(p *printed) (err error) {
	at := cmp.Or(p.Index, fmt.Sprint(p.Offset))
	if !e.raw {
		p.Message = messageOf(p.Payload)
	}
	switch {
	case e.Format == "id":
		_, err = fmt.Fprintln(e.Out, at)
	case e.Format != "":
		err = e.JSON(p, "")
	case p.Lost && e.raw:
	case p.Lost:
		_, err = fmt.Fprintf(e.Out, "%s\tlost: given up by a repair\n", at)
	case e.raw:
		_, err = fmt.Fprintf(e.Out, "%s\n", p.Payload)
	case p.Message != nil:
		_, err = fmt.Fprintf(e.Out, "%s\t%d\t%s\n", at, p.Bytes, p.Message.text(e.width))
	default:
		more, shown := "", p.Payload
		if e.width > 0 && len(shown) > e.width {
			shown, more = shown[:e.width], "..."
		}
		_, err = fmt.Fprintf(e.Out, "%s\t%d\t%q%s\n", at, p.Bytes, shown, more)
	}
	if err != nil {
		return fmt.Errorf("print entry %s: %w", at, err)
	}
	return nil
}

// next reads an entry, and waits for it if follow is set. It prints a line for an
// entry that a repair gave up, and continues behind it. It returns nil at the end of the
// queue, or if waiting was interrupted.
func (e *entries) next(ctx context.Context, t *queue.Tailer, follow bool) (*printed, queue.Index, error) {
	for {
		i, p, ok, err := t.TryNext()
		if err == nil && !ok && follow {
			i, p, err = t.Next(ctx)
			ok = err == nil
			if ctx.Err() != nil {
				return nil, 0, nil //nolint:nilerr // an interrupt ends following
			}
		}
		if lost, is := errors.AsType[*queue.LostError](err); is {
			if err := e.print(&printed{Index: lost.Index.String(), Lost: true}); err != nil {
				return nil, 0, err
			}
			continue
		}
		if err != nil || !ok {
			return nil, 0, err
		}
		return &printed{Index: i.String(), Bytes: len(p), Payload: p}, i, nil
	}
}

type dumpFlags struct {
	entries
	from, to string
	limit    int
	follow   bool
}

func (q *queues) dump() *cobra.Command {
	d := dumpFlags{entries: entries{queues: q}}
	c := &cobra.Command{
		Use:     "dump DIR",
		Short:   "Print the entries of a queue",
		Example: "  pawl queue dump ./orders --limit 10",
		Args:    cli.Args(1, 1),
		RunE:    func(c *cobra.Command, args []string) error { return d.run(c, args[0]) },
	}
	d.add(c)
	q.addUncommitted(c)
	fl := c.Flags()
	fl.StringVar(&d.from, "from", "", "first index, as cycle:sequence (default the first kept)")
	fl.StringVar(&d.to, "to", "", "last index, inclusive (default the end)")
	fl.IntVarP(&d.limit, "limit", "n", 0, "maximum number of entries to print (0: all)")
	fl.BoolVarP(&d.follow, "follow", "f", false, "wait for new entries at the end")
	return c
}

func (d *dumpFlags) run(c *cobra.Command, dir string) error {
	from, err := parseIndex(d.from, 0)
	if err != nil {
		return err
	}
	to, err := parseIndex(d.to, ^queue.Index(0))
	if err != nil {
		return err
	}
	if err := d.prepare(); err != nil {
		return err
	}
	return d.reading(dir, func(q *queue.Queue) error {
		t := q.NewTailer(from)
		defer t.Close()
		for n := 0; d.limit == 0 || n < d.limit; n++ {
			p, i, err := d.next(c.Context(), t, d.follow)
			if err != nil || p == nil || i > to {
				return err
			}
			if err := d.print(p); err != nil {
				return err
			}
		}
		return nil
	})
}

func parseIndex(s string, none queue.Index) (queue.Index, error) {
	if s == "" {
		return none, nil
	}
	return queue.ParseIndex(s)
}
