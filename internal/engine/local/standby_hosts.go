package local

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// Replicated is the engine of a host that is the source of a replicated journal.
type Replicated struct {
	handle
	interrupted context.Context
}

// OpenReplicated is Open with durability=replicated and standby=wait, for a host that is
// configured by the caller instead of a file. The host has one queue, the journal, whose
// directory and retention the engine sets. OpenReplicated returns when the host is the source.
func OpenReplicated(ctx context.Context, u *url.URL, host replica.Config, o engine.Options) (*Replicated, error) {
	s, err := parseURL(u, o)
	if err != nil {
		return nil, fmt.Errorf("open engine %s: %w", u, err)
	}
	if err := StoppedByLoss(s.dir); err != nil {
		return nil, err
	}
	interrupted, interrupt := context.WithCancelCause(context.Background())
	s.interrupt, host.OnEvent, host.Format = interrupt, s.watchForLoss(&host), Format
	s.durability, s.copies = queue.Disk, copies{on: true, standby: "wait", given: &host}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(interrupted, cancel)()
	e, err := share(ctx, s)
	if err != nil {
		return nil, fmt.Errorf("open engine %s: %w", u, cmp.Or(context.Cause(interrupted), err))
	}
	context.AfterFunc(interrupted, func() { e.failLater(context.Cause(interrupted)) })
	return &Replicated{handle{Engine: e, end: unshare}, interrupted}, nil
}

// Err returns why the engine has failed. It may match ErrLoss or ErrRefill.
func (r *Replicated) Err() error { return cmp.Or(context.Cause(r.interrupted), r.Engine.Err()) }

// patientTenure lets requests from outside wait while there is no lease: their senders follow
// the engine to the next host.
type patientTenure struct{ *replica.Tenure }

// LeaseError implements Tenure.
func (patientTenure) LeaseError() error { return nil }

// Epoch returns the number of this opening. It is higher than that of every earlier leader.
func (e *Engine) Epoch() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mu.flow.Epoch
}

// Leaders implements engine.Kept: the source speaks for all hosts of a replicated journal.
func (e *Engine) Leaders(context.Context) []engine.Leader {
	if e.copied == nil {
		return nil
	}
	s := e.copied.q.Stats()
	var all []engine.Leader
	for _, p := range e.copied.cfg.Peers {
		i := slices.IndexFunc(s.Sinks, func(x replica.SinkStats) bool { return x.Host == p.ID })
		_, filling := e.copied.filling.Load(p.ID)
		switch {
		case p.ID == s.Host:
			all = append(all, engine.Leader{Address: p.Addr, Role: engine.RoleLeader, Losses: lossesOf(e.set.dir)})
		case i < 0: // it has no copy of the journal
		case s.Sinks[i].State == "down":
			all = append(all, engine.Leader{Address: p.Addr, Role: engine.RoleDown})
		case filling || s.Sinks[i].Trust != core.Whole.String():
			all = append(all, engine.Leader{Address: p.Addr, Role: engine.RoleFilling})
		default:
			all = append(all, engine.Leader{Address: p.Addr, Role: engine.RoleCandidate, Lag: &s.Sinks[i].Gap})
		}
	}
	return all
}

// handOver makes the sink with the most records the source, if the hosts would otherwise wait
// for a time-out and elect one. It reports whether it has tried, which ends the tenure.
func (c *copied) handOver() bool {
	if c == nil || !c.cfg.Queues[0].Automatic {
		return false
	}
	var best replica.SinkStats
	for _, s := range c.q.Stats().Sinks {
		if _, filling := c.filling.Load(s.Host); !filling && s.State == "live" && s.Trust == core.Whole.String() && s.Appended > best.Appended {
			best = s
		}
	}
	if best.Host == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	if err := c.q.Switch(ctx, best.Host); err != nil {
		c.cfg.Logger.Warn("local engine: the handover failed; the other hosts will elect a source", "error", err)
	}
	return true
}

// continuous returns an error if the journal of this host begins behind the last record that
// its state has. A sink continues with the oldest cycle that the source still has.
func (e *Engine) continuous() error {
	applied, first := queue.Index(e.mu.flow.Last), e.copied.First()
	if first.Cycle() <= max(applied.Cycle(), 1) {
		return nil
	}
	return e.set.needState(fmt.Errorf("the state of this host ends at record %v, and the other hosts have deleted the journal before %v", applied, first))
}
