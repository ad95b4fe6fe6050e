package leader

import (
	"context"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A process that drains will end soon, and the platform may kill it. So it ranks behind the other candidates, and as the leader it hands over
// while its last methods run. These methods would run again if their session were lost, so the leader first makes sure that it can
// reach a standby which reads the log. That standby then waits for the session (local.Shared.ExpectOwn). Otherwise the leader stays until Close.

// departAfter is the time for which a leader drains before it hands over. Most drains are shorter, and a standby that was stopped at the same
// time has said so by then.
const departAfter = time.Second

var (
	_ engine.Departing = (*Engine)(nil)
	_ engine.Departing = (*Shards)(nil)
)

// Depart implements engine.Departing.
func (e *Engine) Depart() { e.cfg.process.depart() }

// Depart implements engine.Departing.
func (s *Shards) Depart() { s.process.depart() }

func (p *process) depart() { p.departure.CompareAndSwap(nil, new(time.Now())) }

func (p *process) departs() bool { return p.departure.Load() != nil }

// handOverTo lets a departing leader resign if its first standby can succeed it. It does so once: a leader that has regained the log
// has shown that no other process takes it.
func (e *Engine) handOverTo(standby application) {
	isDue := time.Since(*e.cfg.process.departure.Load()) >= departAfter && standby.Stays() && standby.Door != nil
	if !isDue || e.handsOver.Swap(true) {
		return
	}
	e.owned.Go(func() {
		if !e.isReading(*standby.Door) || !e.resign() {
			e.handsOver.Store(false)
			return
		}
		e.opts.Logger.Info("this process drains, and hands the engine over to another process")
	})
}

// isReading reports whether this process can connect to the process at h, and that process follows the log.
func (e *Engine) isReading(h home) (reads bool) {
	ctx, stop := context.WithCancel(e.life)
	defer stop()
	dial := func(ctx context.Context) (net.Conn, error) { return e.ways.dial(ctx, h, true, func() {}) }
	_ = subscribe(ctx, dial, h.Token, func() application { return e.scout.apply(h) }, func(b bulletin) { // it ends with an error in any case
		reads = b.Reads
		stop()
	})
	return reads
}
