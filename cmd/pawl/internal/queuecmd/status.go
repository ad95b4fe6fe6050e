package queuecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

func (q *queues) replicationStatus() *cobra.Command {
	var w where
	var limit time.Duration
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the state of all hosts in the replica sets, as seen by a running one",
		Long: "Ask a running host for the state of its queues. It asks the other hosts of their replica sets. For\n" +
			"hosts that do not answer it reports the reason, and what the source knows about them.",
		Example: "  pawl queue replication status -c file.yaml --host one -w",
		Args:    cli.Args(0, 0),
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := w.client()
		if err != nil {
			return err
		}
		return q.Watched(cmd.Context(), func() (*cli.List, error) {
			o, err := client.Overview(cmd.Context(), limit)
			if err != nil {
				return nil, err
			}
			l := &cli.List{All: o}
			for i := range o.Queues {
				l.Row(o.Queues[i].Queue)
				l.Items = append(l.Items, &o.Queues[i])
				l.Below = append(l.Below, overviewList(&o.Queues[i]))
			}
			return l, nil
		})
	}
	w.add(cmd)
	cmd.Flags().DurationVar(&limit, "timeout", control.DefaultPatience, "maximum time for the other hosts to answer")
	return q.Watchable(cmd)
}

func overviewList(o *replica.Overview) *cli.List {
	source := "no source"
	if o.Source != 0 {
		source = fmt.Sprintf("source host %d, epoch %s", o.Source, o.Epoch)
	}
	l := &cli.List{
		Title: fmt.Sprintf("%s: %s; an entry counts once %d of %d hosts hold it; a take-over needs the promises of %d",
			o.Queue, source, o.Need, len(o.Hosts), o.Promises),
		Head: []string{"HOST", "ROLE", "EPOCH", "FOLLOWS", "STATE", "SENT", "RECEIVED", "APPENDED", "FLUSHED", "APPLIED", "GAP", "TRUST", "HEARD"},
	}
	for _, h := range o.Hosts {
		l.Row(fmt.Sprintf("%d %s", h.Host, h.Name), role(&h), orDash(h.Epoch), follows(&h), orDash(h.State),
			known(h.Sent), known(h.Received), known(h.Appended), known(h.Flushed), known(h.Applied), known(h.Gap), orDash(h.Trust), heard(o, &h))
	}
	for _, h := range o.Hosts {
		if !h.Reached {
			l.Say("host %d cannot be reached from host %d: %s%s", h.Host, o.Asked, h.Why, heardBy(&h))
		}
		if h.Locked != "" && h.Failed == "" {
			l.Say("host %d waits: %s%s", h.Host, h.Locked, waitsFor(&h))
		}
	}
	for _, text := range o.Warnings {
		l.Say("%s", text)
	}
	if why := whyAppendsWait(o); why != "" {
		l.Say("%s", why)
	}
	return l
}

// fetchOverview returns nil if the host has no such queue.
func fetchOverview(ctx context.Context, client *control.Client, name string) (*replica.Overview, error) {
	all, err := client.Overview(ctx, 0)
	k := slices.IndexFunc(all.Queues, func(o replica.Overview) bool { return o.Queue == name })
	if err != nil || k < 0 {
		return nil, err
	}
	return &all.Queues[k], nil
}

// whyAppendsWait names the ways on if the source of a queue has too few hosts for an entry to count, and else returns "".
func whyAppendsWait(o *replica.Overview) string {
	var away []string
	for _, h := range o.Hosts {
		isHeardByOthers := slices.ContainsFunc(h.HeardBy, func(id replica.HostID) bool { return id != o.Asked })
		if h.Reached || isHeardByOthers {
			continue
		}
		if h.Host == o.Source {
			return ""
		}
		away = append(away, h.Name)
	}
	goesOnAlone := o.Promises == len(o.Hosts) // without acknowledge, or with whenOver: flush
	if o.Source == 0 || goesOnAlone || len(o.Hosts)-len(away) >= o.Need {
		return ""
	}
	return fmt.Sprintf("appends to %[1]s wait: an entry counts once %[2]d hosts hold it, and %[3]s cannot be reached. To continue:\n"+
		"  - start %[3]s again, with an empty directory if the disk is lost; or\n"+
		"  - let entries count on one disk: give the queue `strategy: any, whenOver: flush` and no automaticTakeOver in the\n"+
		"    file of each host, restart those that run, and run `pawl queue replication takeover %[1]s --force` on the source",
		o.Queue, o.Need, strings.Join(away, " and "))
}

func role(h *replica.HostOverview) string {
	switch {
	case !h.Reached:
		return "?"
	case h.Failed != "":
		return "ended"
	}
	return h.Role
}

func orDash(s string) string { return cmp.Or(s, "-") }

func follows(h *replica.HostOverview) string {
	if h.Follows == 0 {
		return "-"
	}
	return fmt.Sprint(h.Follows)
}

// known prints a value that may be unknown.
func known[T queue.Index | uint64](v *T) string {
	if v == nil {
		return "-"
	}
	return fmt.Sprint(*v)
}

// heard returns how long ago the asked host last received a message from another one.
func heard(o *replica.Overview, h *replica.HostOverview) string {
	switch {
	case h.Host == o.Asked:
		return "-"
	case h.HeardMS < 0:
		return "never"
	}
	d := time.Duration(h.HeardMS) * time.Millisecond
	if d >= 10*time.Second {
		d = d.Round(time.Second)
	}
	return d.String() + " ago"
}

func heardBy(h *replica.HostOverview) string {
	if len(h.HeardBy) == 0 {
		return ""
	}
	return fmt.Sprintf("; it is connected with %s", hostList(h.HeardBy))
}

func waitsFor(h *replica.HostOverview) string {
	if len(h.WaitsFor) == 0 {
		return ""
	}
	return fmt.Sprintf(" (%s)", hostList(h.WaitsFor))
}

func hostList[T replica.HostID | int](ids []T) string {
	texts := make([]string, len(ids))
	for k, id := range ids {
		texts[k] = fmt.Sprint(id)
	}
	if len(ids) == 1 {
		return "host " + texts[0]
	}
	return "hosts " + strings.Join(texts, ", ")
}
