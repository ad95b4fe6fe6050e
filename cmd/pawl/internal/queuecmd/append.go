package queuecmd

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/queue"
)

type appendFlags struct {
	*queues
	where
	limit                time.Duration
	whole, zero, objects bool
	durability           string
	cycleBytes           int64
}

func (q *queues) append() *cobra.Command {
	a := appendFlags{queues: q}
	c := &cobra.Command{
		Use:     "append DIR",
		Short:   "Append the lines of standard input",
		Example: "  echo hello | pawl queue append ./orders",
		Long: "Append each line of standard input as an entry to a queue, which no other process may have open\n" +
			"for appending. A missing queue is created. All entries are flushed when the command ends.\n\n" +
			"With -c FILE and --host HOST, DIR is the name of a queue in that file. The entries of a replicated queue go\n" +
			"to that host, which must be running and be the source. All entries are committed when the command succeeds.",
		Args: cli.Args(1, 1),
		RunE: func(c *cobra.Command, args []string) error { return a.run(c, args[0]) },
	}
	a.add(c)
	addLimit(c, &a.limit)
	fl := c.Flags()
	fl.BoolVar(&a.whole, "whole", false, "append all of standard input as one entry")
	fl.BoolVarP(&a.zero, "null", "0", false, "entries end with a zero byte instead of a newline")
	fl.BoolVar(&a.objects, "objects", false, "each line is an object as printed by dump -o jsonl; append its payload")
	fl.StringVar(&a.durability, "durability", queue.Process.String(), "process, or every-append: flush each entry before the next one is read")
	fl.Int64Var(&a.cycleBytes, "cycle-bytes", 0, "size of new cycle files (0: 64 MiB)")
	c.MarkFlagsMutuallyExclusive("whole", "null", "objects")
	return c
}

type appended struct {
	Entries int64       `json:"entries"`
	Bytes   int64       `json:"bytes"`
	First   queue.Index `json:"first"`
	Last    queue.Index `json:"last"`
}

func (a *appendFlags) run(c *cobra.Command, target string) error {
	host, target, err := a.destination(c, target)
	if err != nil {
		return err
	}
	var sum appended
	b := a.Bar()
	count := func(i queue.Index, p []byte) {
		sum.First = cmp.Or(sum.First, i)
		sum.Entries, sum.Bytes, sum.Last = sum.Entries+1, sum.Bytes+int64(len(p)), i
		b.Count("appended", sum.Entries)
	}
	if host != nil {
		err = a.throughHost(c.Context(), host, target, count)
	} else {
		err = a.toDirectory(target, count)
	}
	b.End()
	if err != nil {
		if sum.Entries > 0 {
			err = fmt.Errorf("%w (behind %d entries, the last one %s)", err, sum.Entries, sum.Last)
		}
		return err
	}
	l := &cli.List{All: sum, Empty: "nothing to append"}
	if sum.Entries > 0 {
		l.Row(sum.Last.String())
		l.Note = fmt.Sprintf("appended %d entries of %d bytes, %s to %s", sum.Entries, sum.Bytes, sum.First, sum.Last)
	}
	return a.Show(l)
}

// destination returns the host and the name of a replicated queue, or no host and a directory.
func (a *appendFlags) destination(c *cobra.Command, target string) (*control.Client, string, error) {
	replicated := a.socket != ""
	if !replicated && a.where != (where{}) {
		q, dir, err := a.findQueue(target)
		if err != nil {
			return nil, "", err
		}
		if replicated = len(q.Hosts) > 0; !replicated {
			target = dir
		}
	}
	switch changed := c.Flags().Changed; {
	case !replicated && changed("timeout"):
		return nil, "", cli.Usagef("--timeout is for a replicated queue")
	case !replicated:
		return nil, target, nil
	case changed("durability") || changed("cycle-bytes"):
		return nil, "", cli.Usagef("--durability and --cycle-bytes are not for a replicated queue: its file and its host set them")
	}
	host, err := a.client()
	return host, target, err
}

// toDirectory appends the input to a queue that is not replicated.
func (a *appendFlags) toDirectory(dir string, count func(queue.Index, []byte)) error {
	cfg := a.config()
	cfg.CycleBytes = a.cycleBytes
	switch a.durability {
	case queue.Process.String():
		cfg.Durability = queue.Process // Close flushes, before the command reports success
	case queue.EveryAppend.String():
		cfg.Durability = queue.EveryAppend
	default:
		return cli.Usagef("--durability %s: it is %s or %s", a.durability, queue.Process, queue.EveryAppend)
	}
	q, err := queue.Open(dir, cfg)
	if errors.Is(err, queue.ErrCopy) {
		return fmt.Errorf("%w; append through its source, with `pawl queue append QUEUE -c FILE --host HOST`", err)
	}
	if err != nil {
		return err
	}
	err = a.each(bufio.NewReader(a.In), func(p []byte) error {
		i, err := q.Append(p)
		if err == nil {
			count(i, p)
		}
		return err
	})
	return errors.Join(err, q.Close())
}

// each calls add for each entry of the input.
func (a *appendFlags) each(in *bufio.Reader, add func([]byte) error) error {
	if a.whole {
		p, err := io.ReadAll(in)
		if err != nil {
			return fmt.Errorf("read standard input: %w", err)
		}
		return add(p)
	}
	end := byte('\n')
	if a.zero {
		end = 0
	}
	for n := 1; ; n++ {
		p, err := in.ReadBytes(end)
		last := errors.Is(err, io.EOF)
		if err != nil && !last {
			return fmt.Errorf("read standard input: %w", err)
		}
		if !last {
			p = p[:len(p)-1]
		}
		if len(p) > 0 || !last {
			if err := a.one(p, add); err != nil {
				return fmt.Errorf("line %d: %w", n, err)
			}
		}
		if last {
			return nil
		}
	}
}

// one calls add for one entry.
func (a *appendFlags) one(p []byte, add func([]byte) error) error {
	if a.objects {
		var err error
		if p, err = payload(p); err != nil {
			return err
		}
	}
	return add(p)
}

func payload(line []byte) ([]byte, error) {
	var o struct {
		Payload *[]byte `json:"payload"`
	}
	if err := json.Unmarshal(line, &o); err != nil {
		return nil, fmt.Errorf("parse object: %w", err)
	}
	if o.Payload == nil {
		return nil, errors.New("parse object: there is no payload")
	}
	return *o.Payload, nil
}
