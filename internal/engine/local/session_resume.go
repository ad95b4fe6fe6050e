package local

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

var _ engine.Resumer = (*Engine)(nil)

// JoinLasting implements engine.Resumer.
func (e *Engine) JoinLasting(ctx context.Context, c engine.Claim, h engine.Handler) (engine.Lasting, error) {
	var l *record.Lasting
	if c.Secret != nil {
		l = &record.Lasting{Proof: proofOf(c.Secret), Home: e.homeOf(&c)}
	}
	return e.join(ctx, c.Worker, h, l)
}

// verdictWait bounds how long Resume waits until its refusal is certain. Meanwhile the
// worker does not look for the process that may have taken the engine over.
const verdictWait = 200 * time.Millisecond

// Resume implements engine.Resumer.
func (e *Engine) Resume(ctx context.Context, c engine.Claim, h engine.Handler) (engine.Lasting, error) {
	m := flow.NewMember(c.Worker, h, c.Joined)
	m.Number = c.Session
	if err := e.checkClaim(ctx, &c); err != nil {
		return nil, err
	}
	err := e.expect(m, &c)
	if err == nil {
		return e.newSession(m), nil
	}
	ctx, stop := context.WithTimeout(ctx, verdictWait)
	defer stop()
	if doubt := e.wait(ctx, engine.Position(e.last.Load())); doubt != nil {
		return nil, unavailable(doubt)
	}
	return nil, err
}

// expect checks a claim, and makes the gathering accept m's listing.
func (e *Engine) expect(m *flow.Member, c *engine.Claim) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return err
	}
	g, s := e.gathering, e.mu.flow.Sessions[c.Session]
	switch l := s.Lasting; {
	case mutant.Is(mutant.LateSession) && g != nil && g.closed:
		e.enrol(m)
		return nil
	case g == nil || g.closed || !s.Resumable() || !provenBy(l, c.Secret):
		return notResumed(m, "it has ended, or is not known here")
	case c.Epoch >= e.mu.flow.Epoch || c.Heard > l.Until || c.Recorded > 0 && (len(l.Calls) == 0 || c.Recorded > slices.Max(l.Calls)):
		g.heardFrom(m.Number)
		return notResumed(m, "the journal has lost records that the worker has seen")
	case g.back[m.Number] != nil:
		return unavailable(errors.New("the session is being resumed over another connection"))
	}
	g.back[m.Number] = &flow.Returner{Member: m, Home: e.homeOf(c), Heard: c.Heard}
	return nil
}

func notResumed(m *flow.Member, why string) error {
	return &engine.Error{Code: engine.ErrFenced, Err: fmt.Errorf("resume session %d: %s; join again", m.Number, why)}
}

// List implements engine.Lasting.
func (s *session) List(ctx context.Context, actors []engine.ListedActor) error {
	e := s.e
	e.mu.hold(func() {
		if g := e.gathering; g != nil && !g.closed {
			r := g.back[s.m.Number]
			r.Actors, r.Listed = actors, true
			g.heardFrom(r.Number)
		}
	})
	if err := e.gathered(ctx); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return s.alive()
}

// Await implements engine.Lasting.
func (s *session) Await(waits []engine.ListedWait) error {
	for _, w := range waits {
		if w.Nested && s.answerParked(w.ID) || mutant.Is(mutant.WaitsForgotten) {
			continue
		}
		if err := cmp.Or(s.e.awaitAnswer(w.ID), s.awaitReply(w.ID)); err != nil {
			return err
		}
		if err := s.Attach(w.ID); err != nil && !errors.Is(err, engine.ErrNotFound) {
			return err
		} else if err != nil && mutant.Is(mutant.NotFoundAtOnce) {
			s.m.Respond(engine.Response{ID: w.ID, Outcome: flow.LeftFlow})
		}
	}
	return nil
}

// answerParked answers the caller of a nested call that was parked, if an operator has
// resumed it since. It is a tell then, which may wait for the caller's actor.
func (s *session) answerParked(id engine.ID) bool {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	p := s.e.mu.flow.Requests[id]
	if p == nil || p.Status != flow.InFlow || p.Request.Kind != engine.KindTell || p.Request.Keyed {
		return false
	}
	s.m.Respond(engine.Response{ID: id, Outcome: &engine.Outcome{Failure: engine.Parked(p.Request, nil)}, At: p.At})
	return true
}

// Epoch implements engine.Lasting.
func (s *session) Epoch() uint64 {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return s.e.mu.flow.Epoch
}

// Numbered implements engine.Lasting.
func (s *session) Numbered(n, settled uint64) engine.Session {
	numbered := &struct { // one allocation
		session
		op record.SessionOp
	}{*s, record.SessionOp{Session: s.m.Number, Call: n, Settled: min(settled, n)}}
	numbered.call = &numbered.op
	return &numbered.session
}

// Recorded implements engine.Lasting.
func (s *session) Recorded(n uint64) bool {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	l := s.e.mu.flow.Sessions[s.m.Number].Lasting
	if l == nil {
		return false
	}
	i, found := slices.BinarySearch(l.Calls, n)
	return found && !mutant.Is(mutant.NoNumbers) || i < len(l.Calls) && mutant.Is(mutant.RefusedForgotten)
}

// Interrupted implements engine.Lasting.
func (s *session) Interrupted() bool {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return s.e.usable() != nil
}

// Suspend implements engine.Lasting.
func (s *session) Suspend(d time.Duration) { s.e.endAfter(d, s.m, false) }

// process tells this process from others, as the home of sessions. It is never 0.
var process = engine.Random() | 1

func proofOf(secret []byte) []byte {
	sum := sha256.Sum256(secret)
	return sum[:]
}

func provenBy(l *record.Lasting, secret []byte) bool {
	return subtle.ConstantTimeCompare(l.Proof, proofOf(secret)) == 1
}

func (e *Engine) process() uint64 { return cmp.Or(e.set.Process, process) }

func (e *Engine) homeOf(c *engine.Claim) uint64 {
	if c.Home {
		return e.process()
	}
	return 0
}

// expected reports whether an opening in this process waits for the session.
func (e *Engine) expected(x *record.JoinedOp) bool {
	return x.Resumable() && (x.Lasting.Home == 0 || x.Lasting.Home == e.process())
}

// ExpectOwn makes the next opening wait for the sessions in this process too. A leader calls it before it resigns, if its process lives on.
func (s *Shared) ExpectOwn() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var ops []record.SessionOp
	for _, m := range s.mu.members {
		if l := s.mu.flow.Sessions[m.Number].Lasting; l != nil && l.Home != 0 {
			ops = append(ops, record.SessionOp{Session: m.Number})
		}
	}
	if err := s.usable(); err != nil || len(ops) == 0 {
		return err
	}
	return s.recordHomes(ops)
}
