package leader

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// look is the time between two decisions whether to claim.
const look = 10 * time.Millisecond

// watch follows the log, and returns nil when this process is to claim it: when the leader has resigned, or has
// written nothing for longer than its lease although the log answers. Whether this process can reach the leader does not
// matter, so that a process behind a firewall deposes nobody.
func (e *Engine) watch(ctx context.Context, p *part) error {
	if e.claimsAgain(p.log.Leader()) {
		return nil
	}
	for {
		gone, err := e.awaitVacancy(ctx, p)
		// A rival's claim may have been read since the decision. A claim behind it would depose a living leader.
		if err != nil || p.log.Leader().Tenure == gone.Tenure {
			return err
		}
	}
}

// awaitVacancy follows the log until its leader has resigned or is silent, and returns that leader.
func (e *Engine) awaitVacancy(ctx context.Context, p *part) (tape.Leader, error) {
	ctx, stop := context.WithCancelCause(ctx)
	followed := make(chan struct{})
	go func() {
		defer close(followed)
		stop(p.log.Follow(ctx))
	}()
	defer func() {
		stop(nil)
		<-followed
	}()
	var lot time.Duration // of the processes without Prefer
	if e.cfg.Role != Prefer {
		lot = 60*time.Millisecond + time.Duration(e.opts.Random()%uint64(60*time.Millisecond))
	}
	tick := time.NewTicker(look)
	defer tick.Stop()
	var away time.Time // when the log last failed to answer; the leader then gets another second
	for {
		if err := e.showWitnessed(ctx, p.log); err != nil {
			return tape.Leader{}, cmp.Or(context.Cause(ctx), err)
		}
		k := p.log.Leader()
		may := e.note(k)
		silence, yield := e.homes.home.silence(), lot+e.yield()
		switch {
		case !may:
		case k.Tenure == 0, k.Resigned && k.Silent >= yield:
			return k, nil
		case k.Silent < silence/2:
		case !answers(ctx, p.log, silence):
			away = time.Now()
		default:
			if now := p.log.Leader(); now.Lost == k.Lost && min(now.Silent, time.Since(away)) >= silence+yield {
				return now, nil
			}
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return k, context.Cause(ctx)
		}
	}
}

// answers reads the log to its end, and reports whether that was possible.
func answers(ctx context.Context, log *tape.Log, within time.Duration) bool {
	ctx, stop := context.WithTimeout(ctx, within)
	defer stop()
	return log.Refresh(ctx) == nil
}

// note directs the connections of this process to the leader, and reports whether this process may succeed it.
func (e *Engine) note(k tape.Leader) (may bool) {
	h, err := e.homes.decode(k.Home)
	gone := k.Resigned || k.Silent > h.silence()
	switch {
	case k.Damaged: // the parameter accepts this loss
	case k.Lost > 0, k.Tenure == 0 && e.unrecorded(h) != nil:
		e.complain(lossError(k, &e.cfg, e.opts.Shard.Count))
	case gone && h.Format > local.Format:
		e.complain(fmt.Errorf("the last leader wrote records of format %d, and this program reads format %d: start a newer Pawl", h.Format, local.Format))
	case err == nil && !k.Resigned:
		e.moved(k.Tenure, h)
	}
	may = e.mayClaim(k, h)
	e.scout.read(k, h, may)
	return may
}

func (e *Engine) mayClaim(k tape.Leader, h home) bool {
	return e.cfg.Role != No && h.Format <= local.Format && (k.Lost == 0 && e.unrecorded(h) == nil || k.Damaged || e.cfg.AcceptLoss)
}

// lastHome remembers the last result of decodeHome, which watch needs at every look.
type lastHome struct {
	encoded []byte
	home    home
	err     error
}

func (l *lastHome) decode(b []byte) (home, error) {
	if l.encoded == nil || !bytes.Equal(l.encoded, b) {
		l.encoded = b
		l.home, l.err = decodeHome(b)
	}
	return l.home, l.err
}
