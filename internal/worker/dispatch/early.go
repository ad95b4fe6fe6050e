package dispatch

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A method of a type with ActionsOnly is observed only through records and actions, and both wait
// for the commit. So its first attempt begins early, and request and outcome share a commit.
// Package internal/spec/journal has the rules, and a mutant for each.

// early reports whether the next attempt need not wait for the commit of its request.
func (e *entry) early() bool {
	return e.actor.typ.ActionsOnly && e.d.Request.Fresh && e.d.Attempts == 0
}

// tentative reports whether a crash may still lose the request of the attempt, or that of a
// caller above it. The engine nests undos, and does not mark them.
func (attempt *Attempt) tentative() bool {
	r := attempt.req
	return attempt.e.actor.typ.ActionsOnly && (!r.Nested() || r.Step > 1 || r.Tentative || r.Undo != nil) && !attempt.c.session.Committed(attempt.e.d.At)
}

// lingerFor bounds the time for which the commit of a request waits for its outcome.
const lingerFor = 2 * time.Millisecond

// linger lets a request that may begin early, recorded at a position, end before its commit begins.
func (p *Wait) linger(at engine.Position) {
	s := p.c.session
	if s.Committed(at) || !slices.ContainsFunc(s.Members().Hosting(p.req.Actor.Type), func(t *engine.Type) bool { return t.ActionsOnly }) {
		return
	}
	late := time.NewTimer(lingerFor)
	defer late.Stop()
	select {
	case <-p.Settled():
	case <-late.C:
	}
}
