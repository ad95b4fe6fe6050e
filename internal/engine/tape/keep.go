package tape

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

// ErrRival is the error of a claim when another process has claimed first.
var ErrRival = errors.New("another process has claimed the log first")

// Leader is what the log says of its leader.
type Leader struct {
	Tenure   core.Tenure   // 0: there was none yet
	Home     []byte        // how to reach it
	Frames   uint64        // number of its newest frame that counts
	Seen     Seen          // as Log.Seen returns it
	Resigned bool          // it has left
	Lost     uint64        // number of its frames that the system below has lost
	Damaged  bool          // one of its frames is damaged, and Config.Damaged gives it up
	Silent   time.Duration // since its newest frame was read here
}

// Leader returns what is known of the leader: see Follow.
func (l *Log) Leader() Leader {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Leader{
		Tenure: l.w.Tenure, Home: l.home, Frames: max(l.w.Next, 1) - 1, Seen: l.newestSeen(),
		Resigned: l.w.Resigned, Lost: atLeast(l.w.Lost), Damaged: l.damage.skipped, Silent: time.Since(l.heard),
	}
}

// Claim makes this process the leader. Home says how to reach it. The error matches ErrRival when another
// process has claimed first: then Follow continues.
//
// The last leader may act until its lease is over, so this one waits for that: see Leased.
func (l *Log) Claim(ctx context.Context, home []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return l.err
	}
	if err := l.proposeKey(); err != nil {
		return err
	}
	alone := l.w.Tenure == 0 || l.w.Resigned && l.w.Lost == 0
	lease := l.cfg.Lease
	if l.cfg.LeaseOf != nil {
		lease = max(lease, l.cfg.LeaseOf(l.home))
	}
	claim := &sent{Head: l.w.Claim(l.cfg.Random())}
	l.hand(claim, frame{body: home})
	for !l.w.Settled(claim.Head) || len(l.flight) > 0 {
		if l.err != nil {
			return l.err
		}
		if err := l.change(ctx, time.Minute); err != nil {
			return err
		}
	}
	if l.w.Tenure != claim.Tenure {
		return ErrRival
	}
	if l.err != nil {
		return l.err
	}
	l.parts = parts{}
	if l.home = home; !alone {
		l.later = l.heard.Add(lease * 10 / 7)
	}
	l.wg.Go(l.send)
	l.wg.Go(l.tick)
	return nil
}

// Claimed returns the tenure of the newest claim of this process; 0 if it has made none.
func (l *Log) Claimed() core.Tenure {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Mine()
}

// tick has the sender look whether it is time to sign.
func (l *Log) tick() {
	t := time.NewTicker(l.cfg.Sign)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			l.work.Signal()
		case <-l.over:
			return
		}
	}
}

// Resign ends the tenure of this process once all that was appended counts, so that another one can claim at
// once.
func (l *Log) Resign(ctx context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	// The next leader will not wait, so the lease of the previous one has to be over.
	for l.err == nil && time.Now().Before(l.later) {
		if err := l.change(ctx, time.Until(l.later)); err != nil {
			return err
		}
	}
	l.resigns = true
	l.work.Signal()
	for l.err == nil && !l.w.Resigned {
		if err := l.change(ctx, time.Minute); err != nil {
			return err
		}
	}
	if l.w.Resigned && l.w.Tenure == l.w.Mine() {
		l.end(ErrDeposed)
		return nil
	}
	return l.err
}

// Leased reports whether the leader may act on what counts: nobody else can be the leader yet.
func (l *Log) Leased() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.leased() == 0
}

// leased returns how long it may take until there is a lease. mu is held.
func (l *Log) leased() time.Duration {
	now := time.Now()
	switch {
	case !l.w.Leader() || l.resigns || l.err != nil || now.Sub(l.fresh) >= l.cfg.Lease:
		return time.Minute // until a frame counts
	default:
		return max(0, l.later.Sub(now))
	}
}

// WaitLease returns nil once Leased reports true. The error is that of Err, or the cause of the end of ctx.
func (l *Log) WaitLease(ctx context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		if l.err != nil {
			return l.err
		}
		wait := l.leased()
		if wait == 0 {
			return nil
		}
		if err := l.change(ctx, wait); err != nil {
			return err
		}
	}
}

// WaitDurable returns nil once an entry counts, and with it all before it. The error is that of Err, or the
// cause of the end of ctx; the entry may still come to count.
func (l *Log) WaitDurable(ctx context.Context, i queue.Index) error {
	l.mu.Lock()
	if i <= l.counted || l.err != nil {
		defer l.mu.Unlock()
		if i <= l.counted {
			return nil
		}
		return l.err
	}
	if l.lingers {
		l.endLinger()
	}
	w := l.counting.Add(i)
	l.mu.Unlock()
	select {
	case err := <-w.End:
		return err
	case <-ctx.Done():
		l.mu.Lock()
		defer l.mu.Unlock()
		l.counting.Remove(w)
		return context.Cause(ctx)
	}
}
