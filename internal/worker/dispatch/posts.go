package dispatch

import (
	"github.com/pawl-go/pawl/internal/contract/chain"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// posts are the outcomes of one actor that are on their way to an engine elsewhere: the
// pure part of posting, beside the mailbox. The next request may run before they are
// answered, so each outcome rests on those before it.
//
//	unanswered  posted, oldest first
//	rejected    answered: not recorded; oldest first
//
// When one is rejected, or the state was changed from outside, the actor is recalled: its
// running attempts are discarded, nothing begins, and when all outcomes are answered and no
// code runs the rejected requests go back to the front of the line.
type posts struct {
	unanswered, rejected []*entry
	recalled             bool
	// careful counts the outcomes that are still to be waited for, see mayPost.
	careful int
	// settled is closed when unanswered is empty or the actor is recalled; the first waiter
	// creates it.
	settled chan struct{}
}

// maxPosts limits the number of requests that run again when an outcome is rejected, or
// lost.
const maxPosts = 256

// away reports whether an entry is still to be heard of, or to go back to the line.
func (p *posts) away() bool { return len(p.unanswered)+len(p.rejected) > 0 }

// find returns the entry of a step whose outcome is away; nil if there is none.
func (p *posts) find(r *engine.Request) *entry {
	for _, es := range [][]*entry{p.unanswered, p.rejected} {
		for _, e := range es {
			if x := e.d.Request; x.ID == r.ID && x.Step == r.Step {
				return e
			}
		}
	}
	return nil
}

// lost notes a request whose attempt was lost with its worker. The engine charges the
// loss to the first request without an outcome, but any later one may have crashed the
// process. So the next outcomes are waited for one by one, and a further loss is charged
// correctly.
func (p *posts) lost() { p.careful = maxPosts }

// post moves the outcome of e, whose code has returned, to those that are on their way. It
// reports whether it rests on others of them.
func (m *mailbox) post(e *entry) (upon bool) {
	upon = len(m.posts.unanswered) > 0
	e.post = posted
	m.posts.unanswered = append(m.posts.unanswered, e)
	return upon
}

// answered takes the oldest outcome from those on their way: it is recorded, or rejected.
func (m *mailbox) answered(recorded bool) *entry {
	p := &m.posts
	e := p.unanswered[0]
	if recorded {
		e.post = 0
	}
	p.unanswered = p.unanswered[1:]
	if !recorded {
		p.rejected = append(p.rejected, e)
		m.recall()
	}
	if len(p.unanswered) == 0 {
		p.unanswered = nil
		p.wake()
	}
	return e
}

// recall discards the running attempts. All of them depend on unanswered outcomes.
func (m *mailbox) recall() {
	m.posts.recalled = true
	for h := range m.line.Held {
		if h.claimed() && h.phase != refusing && h.post != posted {
			h.post = void
		}
	}
	m.posts.wake()
}

func (p *posts) wake() {
	if p.settled != nil {
		close(p.settled)
		p.settled = nil
	}
}

// restore ends a recall if it can: it puts the rejected requests back in front of the
// others.
func (m *mailbox) restore() bool {
	p := &m.posts
	if !p.recalled || len(p.unanswered) > 0 || !m.quiet() {
		return false
	}
	line := m.line
	m.line = chain.Line[*entry]{}
	for _, e := range p.rejected {
		e.post, e.phase = 0, waiting
		m.line.Add(e)
	}
	for e := range line.All {
		m.line.Add(e)
	}
	p.rejected, p.recalled = nil, false
	return true
}
