package remote

import (
	"fmt"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// maxPosted bounds an outcome that is posted, in bytes: a larger one is waited for.
const maxPosted = 64 << 10

// draft is an outcome that is ready to be posted: engine.Draft.
type draft struct {
	s       *session
	by      engine.Attempt
	effects *engine.Effects
	encoded []byte
}

// Posts implements engine.Poster.
func (s *session) Posts() bool { return true }

// Draft implements engine.Poster.
func (s *session) Draft(by engine.Attempt, of engine.Actor, e *engine.Effects, o *engine.Outcome) engine.Draft {
	c := finishing(by, e, o)
	c.Actor = of
	encoded, err := s.encode(&c)
	if err != nil || len(encoded) > maxPosted {
		return nil
	}
	return &draft{s, by, e, encoded}
}

// Post implements engine.Draft.
func (d *draft) Post(upon bool, answered func(engine.Answer)) {
	kind := wire.KindPost
	if upon {
		kind = wire.KindPostUpon
	}
	d.s.sendNotes(&wire.Call{Op: wire.OpFinish, By: d.by, Effects: d.effects})
	d.s.starts.ended(d.by)
	d.s.out.keep(kept{kind: kind, op: wire.OpFinish, body: d.encoded, answered: answered})
}

// answers hands the server's answers to posted outcomes to the dispatcher.
func (s *session) answers(body []byte) error {
	for _, b := range body {
		answer := engine.Answer(b)
		answered := s.out.settlePost(answer)
		if answered == nil {
			return fmt.Errorf("%w: an answer to no outcome", wire.ErrMalformed)
		}
		s.refusing = answer != engine.Recorded
		answered(answer)
		s.refusing = false
	}
	return nil
}

// Recalled implements engine.Poster.
func (s *session) Recalled(a engine.Actor) { s.post(&wire.Call{Op: wire.OpRecalled, Actor: a}) }

// suspects are the actors of a worker of which a posted outcome was refused, or whose
// state was changed from outside, until the worker has said that it knows. Until then
// the server rejects the outcomes that the worker posts for them.
type suspects struct {
	sync.Mutex
	refused map[engine.Actor]bool // false: only the state was changed
}

func (s *suspects) add(a engine.Actor, refused bool) {
	s.Lock()
	defer s.Unlock()
	if s.refused == nil {
		s.refused = map[engine.Actor]bool{}
	}
	s.refused[a] = s.refused[a] || refused
}

func (s *suspects) remove(a engine.Actor) {
	s.Lock()
	defer s.Unlock()
	delete(s.refused, a)
}

func (s *suspects) has(a engine.Actor) bool {
	s.Lock()
	defer s.Unlock()
	_, there := s.refused[a]
	return there
}

// suspicious reports whether a worker's messages about an actor depend on a rejected
// outcome.
func (s *suspects) suspicious(actor string) bool {
	s.Lock()
	defer s.Unlock()
	for a, refused := range s.refused {
		if refused && a.Traced() == actor {
			return true
		}
	}
	return false
}

// answerBodies has the byte of each answer at its place.
var answerBodies = []byte{engine.Recorded: byte(engine.Recorded), engine.Refused: byte(engine.Refused), engine.Undone: byte(engine.Undone)}

// posted records an outcome that the worker does not wait for.
func (a *agent) posted(c *wire.Call, upon bool) error {
	if c.Op != wire.OpFinish || c.Outcome == nil {
		return wire.ErrMalformed
	}
	answer := engine.Recorded
	if upon && a.suspects.has(c.Actor) {
		answer = engine.Undone
	} else if _, err := a.sessionOf(c).Finish(c.By, c.Effects, c.Outcome); err != nil {
		if a.interrupted() {
			return nil
		}
		answer = engine.Refused
	}
	a.answerPost(c, answer)
	return nil
}

func (a *agent) answerPost(c *wire.Call, answer engine.Answer) {
	if answer != engine.Recorded {
		a.suspects.add(c.Actor, true)
	}
	a.ends(c.By)
	a.stream.add(message{kind: wire.KindAnswers, body: answerBodies[answer : answer+1], after: a.session.Last(), lazy: true})
	// Only a later request can wait for the answer, or a caller in the same worker. A request that is delivered
	// from now on takes the answer along.
	r, own := a.delivered.Load(), a.responded.Load()
	if answer != engine.Recorded || r == nil || r.ID != c.By.ID || r.Step != c.By.Step || own != nil && own.ID == c.By.ID {
		a.stream.hurry()
	}
}
