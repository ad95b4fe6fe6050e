package queuecmd

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/queue"
)

type tailFlags struct {
	entries
	last   int
	follow bool
	name   string
	hold   bool
}

func (q *queues) tail() *cobra.Command {
	t := tailFlags{entries: entries{queues: q}}
	c := &cobra.Command{
		Use:     "tail DIR",
		Short:   "Print the last entries of a queue, and with -f new ones",
		Example: "  pawl queue tail ./orders -f",
		Long: "Print the last entries of a queue, and with -f new ones. A message of a service is shown as its\ntype and its payload.\n\n" +
			"With --name the position is stored under that name: the command continues where the last one\n" +
			"with that name has ended, or begins with the first entry if there was none. It commits an entry\n" +
			"once it is printed.",
		Args: cli.Args(1, 1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.prepare(); err != nil {
				return err
			}
			if t.name != "" {
				return t.named(c, args[0])
			}
			return t.reading(args[0], func(q *queue.Queue) error { return t.run(c, q) })
		},
	}
	t.add(c)
	q.addUncommitted(c)
	fl := c.Flags()
	fl.IntVarP(&t.last, "lines", "n", 10, "number of entries")
	fl.BoolVarP(&t.follow, "follow", "f", false, "wait for new entries at the end")
	fl.StringVar(&t.name, "name", "", "store the position under this name")
	fl.BoolVar(&t.hold, "hold-back", false, "with --name: keep retention from deleting unread entries")
	c.MarkFlagsMutuallyExclusive("name", "lines")
	return c
}

func (f *tailFlags) run(c *cobra.Command, q *queue.Queue) error {
	t := q.NewTailer(q.Last() + 1)
	defer t.Close()
	for n := 0; n < f.last; n++ {
		_, _, ok, err := t.TryPrev()
		if _, lost := errors.AsType[*queue.LostError](err); lost {
			continue
		}
		if err != nil {
			return err
		}
		if !ok {
			break
		}
	}
	return f.printAll(c, t, func() error { return nil })
}

// printAll prints all entries from t, and calls done after each.
func (f *tailFlags) printAll(c *cobra.Command, t *queue.Tailer, done func() error) error {
	for {
		p, _, err := f.next(c.Context(), t, f.follow)
		if err != nil || p == nil {
			return err
		}
		if err := f.print(p); err != nil {
			return err
		}
		if err := done(); err != nil {
			return err
		}
	}
}

func (f *tailFlags) named(c *cobra.Command, dir string) (err error) {
	q, err := queue.OpenReader(dir, f.config())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, q.Close()) }()
	t, err := q.NewNamedTailer(f.name, queue.PositionOptions{HoldBack: f.hold})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.Sync(), t.Close()) }()
	return f.printAll(c, t.Tailer, t.Commit)
}
