package leader

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/relay"
)

// A process reaches a door directly over the Network, or through the relay. It decides for each door:
//
//  1. The direct way counts only when the door's certificate is right, since containers share addresses.
//  2. A door that has never answered directly gets a head start, and then the relay is tried beside it.
//  3. A door that has answered directly, and now fails, has probably died. It gets the relay only after seconds, and while the log
//     shows a living leader. Otherwise each takeover would send all processes to the database.
//  4. A process tries the doors of the heirs while they are not needed, so that a takeover knows the way.
//  5. A process that uses the relay keeps trying the direct way, and moves its connections there when it works.

const (
	// headStart is the time for the network to connect. The kernel does that, also for a busy process. A door that has connected has
	// handshakeTime to show its certificate.
	headStart, handshakeTime = 250 * time.Millisecond, time.Second
	// lostAfter is the time for which a door that has answered directly must fail.
	lostAfter = 3 * time.Second
	// The pause after a door has not answered in the relay grows from leastRest to mostRest. Meanwhile the process needs no connection to the database.
	leastRest, mostRest = time.Second, 16 * time.Second
	// The time between two attempts of the direct way grows from leastProbe to mostProbe. A connection that is younger than leastProbe stays
	// in the relay, since its handshake may not be over.
	leastProbe, mostProbe = 5 * time.Second, time.Minute
	// mostDoors is the number of known doors from which a process forgets those of earlier leaders and heirs.
	mostDoors = 64
)

// ways has what a process knows of the doors of others. It is safe for concurrent use.
type ways struct {
	e    *Engine
	node *relay.Node // nil: there is no relay

	mu    sync.Mutex
	doors map[string]*way // by token
}

// way is the state of one door.
type way struct {
	reached bool      // it has answered directly, and has not needed the relay since
	failing time.Time // the beginning of the first direct attempt that has failed since then; zero: none

	rest     time.Duration
	rested   time.Time // the relay is not tried before
	relayErr error     // of the last attempt

	streams    []relayed // that can move
	probing    bool
	probePause time.Duration
	nextProbe  time.Time
}

type relayed struct {
	*relay.Stream
	since time.Time
}

// with calls f with the state of a door.
func (w *ways) with(h home, f func(*way)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.doors[h.Token] == nil {
		w.doors[h.Token] = &way{}
	}
	f(w.doors[h.Token])
}

func (w *ways) inRelay() bool { return w.node != nil && w.node.InUse() }

// relayDelay returns the further time that a new leader gives the workers, once it has met one in the relay. Their handshakes take
// longer there, and after an outage they may not be back at the database yet.
func (w *ways) relayDelay() time.Duration {
	if !w.inRelay() {
		return 0
	}
	return handshakeTime + w.node.Excuse()
}

// mayRelay applies rules 2 and 3 to an attempt whose direct part has lasted for some time, and has advanced as far as stage.
func (w *ways) mayRelay(h home, lasted time.Duration, got stage) (may bool) {
	inRelay := w.inRelay()
	w.with(h, func(d *way) {
		switch hasFailed := !d.failing.IsZero(); {
		case time.Now().Before(d.rested):
		case d.reached:
			may = hasFailed && time.Since(d.failing) >= lostAfter && w.e.scout.leaderWorks.Load()
		case hasFailed, inRelay:
			may = true
		default:
			may = lasted >= handshakeTime || got == connecting && lasted >= headStart
		}
	})
	return may
}

func (d *way) noteDirect(began time.Time, err error) {
	if err == nil {
		d.reached, d.failing = true, time.Time{}
	} else if d.failing.IsZero() {
		d.failing = began
	}
}

func (d *way) noteRelay(err error, random uint64) {
	if d.relayErr = err; errors.Is(err, relay.ErrNoAnswer) || errors.Is(err, relay.ErrRefused) {
		d.rest = min(max(2*d.rest, leastRest), mostRest)
		d.rested = time.Now().Add(d.rest + time.Duration(random%uint64(d.rest)))
	} else if err == nil {
		d.reached, d.rest = false, 0
	}
}

// expectAnswer notes that the process at a door has become the leader. It hears the bell now, which it may not have done as an heir.
func (w *ways) expectAnswer(h home) {
	if w.node != nil && h.Relay != nil {
		w.with(h, func(d *way) { d.rest, d.rested = 0, time.Time{} })
	}
}

// tend applies rules 4 and 5. It runs the probes that are due with start.
func (w *ways) tend(leader home, heirs []home, start func(func())) {
	if w.node == nil || w.e.opts.Guest {
		return
	}
	known := append([]home{leader}, heirs...)
	for i, h := range known {
		if h.Relay == nil {
			continue
		}
		w.with(h, func(d *way) {
			d.streams = slices.DeleteFunc(d.streams, func(s relayed) bool { return !s.Works() })
			untriedHeir := i > 0 && !d.reached && d.failing.IsZero()
			if !d.probing && (untriedHeir || len(d.streams) > 0 && !time.Now().Before(d.nextProbe)) {
				d.probing = true
				start(func() { w.probe(h) })
			}
		})
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.doors) > mostDoors {
		maps.DeleteFunc(w.doors, func(token string, _ *way) bool {
			return !slices.ContainsFunc(known, func(h home) bool { return h.Token == token })
		})
	}
}

// probe tries the direct way to a door, and ends the relayed connections if it works. Their users connect again.
func (w *ways) probe(h home) {
	ctx, stop := context.WithTimeout(w.e.life, bulletinWait)
	defer stop()
	began := time.Now()
	c, err := w.direct(ctx, h, true, func() {})
	if err == nil {
		_ = c.Close()
	}
	w.with(h, func(d *way) {
		d.noteDirect(began, err)
		if d.probePause = min(max(2*d.probePause, leastProbe), mostProbe); err == nil {
			d.probePause = leastProbe
			for _, s := range d.streams {
				if time.Since(s.since) >= leastProbe {
					s.Abandon()
				}
			}
		}
		d.probing, d.nextProbe = false, time.Now().Add(d.probePause)
	})
}

type pinKey struct{}

// pinned returns a context whose connections never move to the direct way, since their work would be lost.
func pinned(ctx context.Context) context.Context { return context.WithValue(ctx, pinKey{}, true) }
