package queuecmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// addLimit adds the flag for the maximum time to wait.
func addLimit(c *cobra.Command, limit *time.Duration) {
	c.Flags().DurationVar(limit, "timeout", 30*time.Second, "maximum time to wait")
}

func (q *queues) replication() *cobra.Command {
	return cli.Noun("replication", "Show the copies of replicated queues, switch their source, take over",
		q.replicationStatus(), q.replicationSwitch(), q.replicationTakeOver(),
		cli.Ignoring(byName(q.replicationRepair()), "app")) // it may ask the other hosts of an engine
}

func (q *queues) replicationSwitch() *cobra.Command {
	var w selection
	var limit time.Duration
	var target string
	c := &cobra.Command{
		Use:   "switch [QUEUE] --to HOST",
		Short: "Make another host the source of a queue, or of a replica set",
		Long: "Make another host the source of a queue. The source stops appending, waits until the other host has all\n" +
			"entries, and follows it. If that fails it remains the source. Any host of the queue takes the command.\n\n" +
			"With --set, each queue of the set is switched, wherever its source is. If some fail, repeat the command.",
		Example: "  pawl queue replication switch --set prod --to two -c file.yaml --host one",
		Args:    cli.Args(0, 1),
		RunE: func(c *cobra.Command, args []string) error {
			names, err := w.names(args)
			if err != nil {
				return err
			}
			if target == "" {
				return cli.Usagef("name the host that becomes the source (--to HOST)")
			}
			to, err := w.hostID(target)
			if err != nil {
				return err
			}
			client, err := w.client()
			if err != nil {
				return err
			}
			return q.forEach(&w, names, func(name string) (*cli.List, error) {
				began := time.Now()
				if err := client.Switch(c.Context(), name, to, limit); err != nil {
					return nil, err
				}
				took := time.Since(began).Round(time.Millisecond)
				l := &cli.List{All: switched{Queue: name, Source: to, TookMS: took.Milliseconds()}}
				l.Row(name)
				l.Say("host %d is now the source of %s, after %v", to, name, took)
				return l, nil
			})
		},
	}
	w.add(c)
	addLimit(c, &limit)
	c.Flags().StringVar(&target, "to", "", "name or id of the host that becomes the source")
	return c
}

// switched is the JSON output of the command.
type switched struct {
	Queue  string         `json:"queue"`
	Source replica.HostID `json:"source"`
	TookMS int64          `json:"tookMs"`
}

func (q *queues) replicationTakeOver() *cobra.Command {
	var w selection
	var limit time.Duration
	var force, yes bool
	c := &cobra.Command{
		Use:     "takeover [QUEUE]",
		Short:   "Make a running host the source of a queue whose source has failed",
		Example: "  pawl queue replication takeover orders -c file.yaml --host two",
		Long: "Make the running host the source of a queue, which is the host that appends. The host first needs\n" +
			"the promises (votes) of enough hosts, and copies the entries that it lacks from them.\n\n" +
			"With --force it continues with only the hosts that it can reach, and prints the state of each.\n" +
			"Committed entries that only unreachable hosts have are then lost. If a reachable host has more\n" +
			"entries than would be kept, the command says how many, and asks. If too few hosts are left to\n" +
			"commit an entry, it says what you can do.",
		Args: cli.Args(0, 1),
		RunE: func(c *cobra.Command, args []string) error {
			names, err := w.names(args)
			if err != nil {
				return err
			}
			client, err := w.client()
			if err != nil {
				return err
			}
			for _, name := range names {
				if !force || yes {
					break
				}
				if err := q.confirmForce(c.Context(), client, name); err != nil {
					return err
				}
			}
			return q.forEach(&w, names, func(name string) (*cli.List, error) {
				t, err := client.TakeOver(c.Context(), name, force, limit)
				if err != nil {
					return nil, err
				}
				result := takenOver{Queue: name, TakenOver: t}
				if o, _ := fetchOverview(c.Context(), client, name); o != nil { // the takeover is done, whatever the host answers
					result.Warning = whyAppendsWait(o)
				}
				return takenOverList(result), nil
			})
		},
	}
	w.add(c)
	addLimit(c, &limit)
	c.Flags().BoolVar(&force, "force", false, "continue without enough promises: entries that only other hosts have are lost")
	c.Flags().BoolVarP(&yes, "yes", "y", false, "with --force: do not ask")
	return c
}

// takenOver is the JSON output of the command.
type takenOver struct {
	Queue string `json:"queue"`
	control.TakenOver
	Warning string `json:"warning,omitempty"`
}

func takenOverList(t takenOver) *cli.List {
	l := &cli.List{All: t, Note: fmt.Sprintf("this host is now the source of %s", t.Queue)}
	l.Row(t.Queue)
	if t.Warning != "" {
		l.Say("but %s", t.Warning)
	}
	if len(t.Holds) == 0 {
		return l
	}
	l.Say("\nit took over without enough promises; the hosts were in this state:")
	holds := &cli.List{Head: []string{"HOST", "REACHED", "PROMISED", "LAST", "IN EPOCH", "COUNTED", "TRUST"}}
	best := queue.Index(0)
	for _, h := range t.Holds {
		if !h.Reachable {
			holds.Row(h.Host, "no: entries that counted and that only it has are lost")
			continue
		}
		best = max(best, h.Counted)
		holds.Row(h.Host, "yes", h.Promises, h.Last, h.Epoch, h.Counted, h.Trust)
	}
	holds.Say("entries up to %s have counted for certain", best)
	l.Below = append(l.Below, holds)
	return l
}
