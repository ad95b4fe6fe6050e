package local

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

const (
	proofGood = 250 * time.Millisecond // the time for which a result is reused
	proofWait = 800 * time.Millisecond // an engine that records does so by then
	proofMost = 1 << 20                // bytes of its record
)

// prover shows whether the engine records, once for all callers at about the same time.
type prover struct {
	asked chan *proof // to keepProving; one slot

	mu     sync.Mutex
	newest *proof
}

// proof is one attempt to record. Its other fields are set when done is closed.
type proof struct {
	done chan struct{}
	at   time.Time
	err  error
}

// Ready implements engine.Operator.
func (o operator) Ready(ctx context.Context) error {
	p := o.e.prover.ask()
	late := time.NewTimer(proofWait)
	defer late.Stop()
	select {
	case <-p.done:
		return p.err
	case <-late.C:
		return unavailable(fmt.Errorf("nothing could be recorded for %v: the disk or its file system hangs, or too few hosts of the journal answer", proofWait))
	case <-o.e.quit:
		return unavailable(errClosed)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// ask gives the proof that is under way or was made just now, or has a new one made.
func (p *prover) ask() *proof {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.newest != nil {
		select {
		case <-p.newest.done:
		default:
			return p.newest
		}
		if time.Since(p.newest.at) < proofGood {
			return p.newest
		}
	}
	p.newest = &proof{done: make(chan struct{})}
	p.asked <- p.newest // the slot is free: the one before is done
	return p.newest
}

// keepProving makes the proofs that are asked for, until the engine is closed.
func (e *Engine) keepProving() {
	for {
		select {
		case <-e.quit:
			return
		case p := <-e.prover.asked:
			p.err = e.prove()
			p.at = time.Now()
			close(p.done)
		}
	}
}

// prove returns when a record counts that changes nothing: an actor continues that was never
// paused. Its id makes the record as long as the last one for which there was no room, since
// a full disk takes short ones for a while.
func (e *Engine) prove() error {
	at, err := e.recordProof()
	if err != nil {
		return err
	}
	return e.commit(at)
}

func (e *Engine) recordProof() (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return 0, err
	}
	w.Paused(engine.Actor{Type: "pawl.ready", ID: strings.Repeat("x", min(e.mu.refused, proofMost))}, false)
	at, err := e.append(w)
	if err == nil {
		e.mu.refused = 0
	}
	return at, err
}

// ExamineWith implements remote.Examined.
func (e *Engine) ExamineWith(server func() []engine.Finding) { e.examineServer.Store(&server) }

// findings returns the conditions that need an operator. mu is not held.
func (e *Engine) findings() []engine.Finding {
	found := slices.Concat(e.examineIdentity(), e.examineFormats(), e.examinePast(), e.examineQueries(), e.examineFaults())
	if server := e.examineServer.Load(); server != nil {
		found = append(found, (*server)()...)
	}
	return found
}
