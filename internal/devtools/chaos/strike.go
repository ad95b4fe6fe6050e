package chaos

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/sys/backoff"
)

const (
	// lead is the longest time between the event Coming and the failure.
	lead = 20 * time.Millisecond
	// pairAttempts bounds the attempts to hit a recovery with a second kill.
	pairAttempts = 8
)

var errMissed = errors.New("the application always works before the second node is killed: let the probe works depend on every node")

// strike causes a failure, and waits until all is as before. A pair counts only if its second
// kill is inside the outage; otherwise it is repeated with an earlier second kill.
func (r *run) strike(ctx context.Context, b Blow) error {
	latest := r.Timeout
	for range pairAttempts {
		f := Failure{Kind: b.Kind}
		if b.Kind != All {
			f.Nodes = strings.Join(b.Nodes, "+")
		}
		err := r.within(ctx, b.down+b.pause, func(ctx context.Context) error {
			if err := r.outage(ctx, b, latest, &f); err != nil {
				return err
			}
			err := r.settle(ctx, b, &f)
			if f.Kind == b.Kind {
				r.announce(ctx, Event{Phase: Measured, Kind: b.Kind, Nodes: b.Nodes, Failure: &f})
				r.result.Failures = append(r.result.Failures, f)
			}
			return err
		})
		if err != nil || f.Kind == b.Kind {
			return err
		}
		r.result.Missed++
		b.second /= 4
		if f.Detection == 0 {
			latest = min(latest, time.Duration(f.Outage())*time.Millisecond) / 2
		}
	}
	return errMissed
}

// outage lets the nodes fail, and waits until the application works. The second kill of a pair
// waits for the detection until latest; if it comes too late, the kind of f becomes One.
func (r *run) outage(ctx context.Context, b Blow, latest time.Duration, f *Failure) error {
	first := b.Nodes
	if b.Kind == Pair {
		first = first[:1]
	}
	r.announce(ctx, Event{Phase: Coming, Kind: b.Kind, Nodes: b.Nodes})
	if err := backoff.Sleep(ctx, share(lead, b.lead)); err != nil {
		return err
	}
	detected := r.watch.begin()
	if err := r.hit(ctx, b.Kind, first, f); err != nil {
		return err
	}
	if b.Kind == Pair && !r.second(ctx, b, detected, latest, f) {
		f.Kind = One
	}
	if f.Kind != One && f.Kind != Stop {
		if err := backoff.Sleep(ctx, b.down); err != nil {
			return err
		}
		if err := r.start(); err != nil {
			return err
		}
	}
	if err := r.Works.await(ctx); err != nil {
		return err
	}
	r.watch.end(time.Now(), f)
	if f.Kind == One && f.Detection > 0 {
		r.recoveries[f.Leader] = time.Duration(f.Agreement+f.Recovery) * time.Millisecond
	}
	r.announce(ctx, Event{Phase: Works, Kind: b.Kind, Nodes: b.Nodes})
	return nil
}

// hit kills or stops nodes.
func (r *run) hit(ctx context.Context, kind Kind, nodes []string, f *Failure) (err error) {
	f.Leader = f.Leader || r.watch.hasLeader(nodes)
	at := time.Now()
	if kind == Stop {
		err = r.pause(r.of(nodes), true)
	} else {
		r.kill(r.of(nodes))
	}
	r.announce(ctx, Event{Phase: Failed, At: at, Kind: kind, Nodes: nodes})
	return err
}

// second kills the second node of a pair after the detection of the first failure. It returns
// false if the application works before that.
func (r *run) second(ctx context.Context, b Blow, detected <-chan struct{}, latest time.Duration, f *Failure) bool {
	outage, over := context.WithCancel(ctx)
	asked := make(chan struct{})
	go func() {
		defer close(asked)
		_ = r.Works.await(outage) // the caller asks again
		over()
	}()
	defer func() {
		over()
		<-asked
	}()
	select {
	case <-detected:
		_ = backoff.Sleep(outage, share(r.recoveries[f.Leader], b.second)) // checked below
	case <-time.After(latest):
	case <-outage.Done():
	}
	return outage.Err() == nil && r.hit(ctx, Pair, b.Nodes[1:], f) == nil
}

// settle brings the nodes back, lets the application work for a while, and checks it.
func (r *run) settle(ctx context.Context, b Blow, f *Failure) error {
	if b.Kind == One || b.Kind == Stop {
		if err := backoff.Sleep(ctx, b.down); err != nil {
			return err
		}
	}
	if b.Kind == Stop {
		b.pause += time.Second // for a process to find that it is fenced
		if err := r.pause(r.of(b.Nodes), false); err != nil {
			return err
		}
	}
	if err := r.restore(ctx); err != nil {
		return err
	}
	r.announce(ctx, Event{Phase: Back, Kind: b.Kind, Nodes: b.Nodes})
	if err := backoff.Sleep(ctx, b.pause); err != nil {
		return err
	}
	if err := r.restore(ctx); err != nil { // a process that was woken may have ended
		return err
	}
	return r.check(ctx, r.Check, "check", f)
}
