package queuecmd

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/queue"
)

type appendFlags struct {
	*queues
	whole, zero, objects bool
	durability           string
	cycleBytes           int64
}

func (q *queues) append() *cobra.Command {
	a := appendFlags{queues: q}
	c := &cobra.Command{
		Use:   "append DIR",
		Short: "Append the lines of standard input",
		Long: "Append each line of standard input as an entry to a queue, which no other process may have open\n" +
			"for appending. A missing queue is created. All entries are flushed when the command ends.",
		Args: cli.Args(1, 1),
		RunE: func(_ *cobra.Command, args []string) error { return a.run(args[0]) },
	}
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

func (a *appendFlags) run(dir string) (err error) {
	cfg := a.config()
	cfg.CycleBytes = a.cycleBytes
	switch a.durability {
	case queue.Process.String():
	case queue.EveryAppend.String():
		cfg.Durability = queue.EveryAppend
	default:
		return cli.Usagef("--durability %s: it is %s or %s", a.durability, queue.Process, queue.EveryAppend)
	}
	q, err := queue.Open(dir, cfg)
	if err != nil {
		return err
	}
	var sum appended
	b := a.Bar()
	err = a.each(bufio.NewReader(a.In), func(p []byte) error {
		i, err := q.Append(p)
		if err != nil {
			return err
		}
		if sum.Entries == 0 {
			sum.First = i
		}
		sum.Entries, sum.Bytes, sum.Last = sum.Entries+1, sum.Bytes+int64(len(p)), i
		b.Count("appended", sum.Entries)
		return nil
	})
	b.End()
	if err = errors.Join(err, q.Close()); err != nil {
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
