package queuecmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// confirmForce asks before a take-over by force overrules a host that has, or may have, more entries.
func (q *queues) confirmForce(ctx context.Context, client *control.Client, name string) error {
	o, err := fetchOverview(ctx, client, name)
	if o == nil {
		return err // the take-over reports an unknown queue
	}
	overruled, unknown := weighForce(o)
	switch {
	case overruled != "":
		return q.Confirm(overruled + " Take over " + name + "?")
	case unknown != "":
		return q.Caution(unknown, "Take over "+name+"?")
	}
	return nil
}

// weighForce describes the hosts with more entries than the history that a take-over by force would continue,
// which is the one that ends in the newest epoch, and the hosts that cannot be compared.
func weighForce(o *replica.Overview) (overruled, unknown string) {
	var best core.Mark
	var away []string
	for _, h := range o.Hosts {
		if !h.Reached {
			away = append(away, h.Name)
			continue
		}
		epoch, _ := core.ParseEpoch(h.LastIn) // an empty queue has none
		if end := (core.Mark{Epoch: epoch, Index: *h.Appended}); best.Compare(end) < 0 {
			best = end
		}
	}
	for _, h := range o.Hosts {
		if h.Reached && *h.Appended > best.Index {
			overruled += fmt.Sprintf("%s has %s entries more than the history that would continue, and would set them aside. ", h.Name, surplus(*h.Appended, best.Index))
		}
	}
	if len(away) > 0 {
		unknown = fmt.Sprintf("The queue would continue behind entry %v. Later entries on %s, which cannot be reached, would be lost.", best.Index, strings.Join(away, " and "))
	}
	return strings.TrimSpace(overruled), unknown
}

// surplus returns the number of entries up to last that lie behind another index. The sizes of earlier cycles are not known.
func surplus(last, behind queue.Index) string {
	if last.Cycle() == behind.Cycle() {
		return fmt.Sprint(uint64(last - behind))
	}
	return fmt.Sprint("at least ", last.Seq()+1)
}
