package queuecmd

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

func (q *queues) verify() *cobra.Command {
	return &cobra.Command{
		Use:     "verify DIR",
		Short:   "Read and check every byte of a queue",
		Example: "  pawl queue verify ./orders",
		Long: "Read and check every byte of a queue. If there is damage, the command fails: see pawl queue repair.\n" +
			"Two findings are reported without failing. A torn tail is an incomplete last write, which the next\n" +
			"opening sets aside. A hint is a fault that affects no entry.",
		Args: cli.Args(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			b := q.Bar()
			r, err := queue.Verify(args[0], q.check(b, "verify"))
			b.End()
			if err != nil {
				return err
			}
			if err = q.Show(reportList(&r)); err == nil && r.Damaged() {
				err = damaged("verify", args[0])
			}
			return err
		},
	}
}

func reportList(r *queue.Report) *cli.List {
	l := &cli.List{All: r, Head: []string{"CYCLE", "ENTRIES", "PAYLOAD", "USED", "FILE", "BATCHES", "PADDING", "NOTES", "LOST", "FLUSHED", "STATE"}}
	for _, c := range r.Cycles {
		state := "open"
		switch {
		case c.Sealed:
			state = "sealed"
		case c.Over:
			state = "over"
		}
		l.Row(c.Number, c.Entries, c.Payload, c.Used, c.Length, c.Batches, c.Padding, c.Notes, c.Lost, c.Flushed, state)
	}
	l.Say("%d entries in %d bytes, first %s, last %s", r.Entries, r.Bytes, r.First, r.Last)
	if r.Appending {
		l.Say("open for appending by process %d on %s (%s)", r.Holder.PID, r.Holder.Host, r.Holder.Command)
	}
	for _, t := range r.Torn {
		l.Say("set aside: %s", t)
	}
	for _, p := range r.Problems {
		kind := "DAMAGE"
		switch {
		case p.Torn:
			kind = "torn tail"
		case p.Hint:
			kind = "hint"
		}
		l.Say("%s: %s at offset %d, index %s: %s", kind, p.Path, p.Offset, p.Index, p.Reason)
	}
	if len(r.Problems) == 0 {
		l.Say("no problems found")
	}
	return l
}

func (q *queues) repair() *cobra.Command {
	var dry, last bool
	c := &cobra.Command{
		Use:     "repair DIR",
		Short:   "Remove damage, so that a queue opens again",
		Example: "  pawl queue repair ./orders --dry-run",
		Long: "Remove damage from a queue, so that it opens again. No process may have it open for appending.\n" +
			"Unreadable entries are given up, after their bytes were copied to torn-* files with a report; no\n" +
			"index is reused. If there is a copy of the damaged files, restore it instead.",
		Args: cli.Args(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			b := q.Bar()
			o := q.check(b, "repair")
			o.DryRun, o.LastCopy = dry, last
			r, err := queue.Repair(args[0], o)
			b.End()
			if errors.Is(err, queue.ErrCopy) {
				return fmt.Errorf("repair queue %s: other hosts have copies of it: `pawl queue replication repair` copies it again from them; if none of them has a whole copy, add --last-copy", args[0])
			}
			if err != nil {
				return err
			}
			if err = q.Show(repairList(&r, dry)); err == nil && dry && len(r.Mends) > 0 {
				err = damaged("check", args[0])
			}
			return err
		},
	}
	c.Flags().BoolVar(&dry, "dry-run", false, "report the changes, and make none")
	c.Flags().BoolVar(&last, "last-copy", false, "also repair a copy of a replicated queue: no other host has a whole one")
	return c
}

func repairList(r *queue.RepairReport, dry bool) *cli.List {
	l := &cli.List{All: r, Head: []string{"CYCLE", "OFFSET", "BYTES", "FIRST LOST", "LOST", "GIVEN UP WHOLE", "DONE", "REASON"}}
	for _, m := range r.Mends {
		first, lost := "-", fmt.Sprint(m.Lost)
		if m.First != 0 {
			first = m.First.String()
		}
		if m.Lost < 0 {
			lost = "unknown"
		}
		l.Row(m.Cycle, m.Offset, m.Bytes, first, lost, m.Whole, m.Did, m.Reason)
	}
	if len(r.Mends) == 0 {
		l.Say("there is no damage")
	}
	for _, name := range r.Files {
		l.Say("set aside: %s", name)
	}
	if t := r.Recovery; t != nil {
		l.Say("set a torn tail aside: %d bytes behind %s (%s)", t.Bytes, t.Last, t.Reason)
	}
	if dry && len(r.Mends) > 0 {
		l.Say("nothing was changed")
	}
	return l
}

func (q *queues) replicationRepair() *cobra.Command {
	var always, yes bool
	c := &cobra.Command{
		Use:     "repair DIR",
		Short:   "Make a stopped host copy a damaged queue again from the other hosts",
		Example: "  pawl queue replication repair orders -c file.yaml --host two",
		Long: "Read and check every byte of a stopped host's copy of a queue. If there is damage, the directory is\n" +
			"renamed, with all its files, and the host copies the queue again from the others when it starts.\n" +
			"Until then it does not vote in a take-over. Nothing is deleted: remove the renamed directory once the status\n" +
			"shows that the host is whole. Named tailers of the copy start again too. Make sure that the others\n" +
			"have all committed entries: if this host is the only one left, use `pawl queue repair` instead.",
		Args: cli.Args(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if hosts, _ := replica.StoredHosts(args[0]); hosts != nil && always && !yes { // the journal of pawl serve --hosts
				if err := q.ConfirmSetAside(cmd.Context(), filepath.Dir(filepath.Clean(args[0]))); err != nil {
					return err
				}
			}
			b := q.Bar()
			aside, r, err := replica.PutAside(args[0], always, q.check(b, "verify"))
			b.End()
			if err != nil {
				return err
			}
			l := reportList(&r)
			l.All = putAside{Dir: args[0], Aside: aside, Damaged: r.Damaged()}
			if aside == "" {
				l.Say("there is no damage, and nothing was changed")
			} else {
				l.Say("put aside: %s\nstart the host: it copies the queue again", aside)
			}
			return q.Show(l)
		},
	}
	c.Flags().BoolVar(&always, "always", false, "also put aside a copy without damage")
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask, even if the other hosts of an engine lack records of this journal")
	return c
}

// putAside is the JSON output of the command.
type putAside struct {
	Dir     string `json:"dir"`
	Aside   string `json:"aside,omitempty"` // where the copy is now; empty: it was not moved
	Damaged bool   `json:"damaged"`
}
