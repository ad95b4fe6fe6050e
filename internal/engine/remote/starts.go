package remote

import (
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// starts holds the attempts that have begun, and of which the server has not heard. It hears of
// them after linger, or before any call that could ask about them (engine.Distant.Sync). Most
// attempts post their outcome sooner, and so need no message.
type starts struct {
	mu        sync.Mutex
	attempts  map[engine.Attempt]struct{}
	lingering bool // a timer runs that reports them
}

// keptStarts bounds the room that the map keeps, since each call passes over all of it.
const keptStarts = 8

// Starting notes that an attempt begins, so that the server can answer an operator's questions.
// The dispatcher calls it (dispatch.Gate).
func (s *session) Starting(by engine.Attempt, _ *engine.Request) error {
	b := &s.starts
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.attempts == nil {
		b.attempts = map[engine.Attempt]struct{}{}
	}
	b.attempts[by] = struct{}{}
	if !b.lingering {
		b.lingering = true
		time.AfterFunc(linger, func() {
			b.mu.Lock()
			defer b.mu.Unlock()
			b.lingering = false
			s.sendStarts(false)
		})
	}
	return nil
}

// ended drops the start of an attempt whose outcome is sent next.
func (b *starts) ended(by engine.Attempt) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.attempts, by)
}

// isClientRequest reports whether a call is a plain request of a client, which depends on no attempt.
func isClientRequest(c *wire.Call) bool {
	return c.Op == wire.OpSend && c.By.ID.IsZero() && len(c.Effects.Stops) == 0
}

// reportStarts queues the starts before a call that may depend on them.
func (s *session) reportStarts(before *wire.Call) {
	if isClientRequest(before) || before.Op == wire.OpAttach {
		return
	}
	s.starts.mu.Lock()
	defer s.starts.mu.Unlock()
	if impliesStart(before) {
		delete(s.starts.attempts, before.By)
	}
	if _, isDue := s.starts.attempts[before.By]; isDue || !isProgress(before) {
		s.sendStarts(true)
	}
}

// isProgress reports whether a call has nothing but progress of its attempt, so that it depends on no other attempt.
func isProgress(c *wire.Call) bool {
	e := c.Effects
	return (c.Op == wire.OpSend || c.Op == wire.OpNote) && e.Progress != nil && len(e.Requests)+len(e.Stops)+len(e.Offers) == 0
}

// impliesStart reports whether a call is the first record of an attempt, from which the server learns that the attempt has begun.
func impliesStart(c *wire.Call) bool { return c.Op == wire.OpSend && c.Effects.Announces && c.By.N > 0 }

// sendStarts queues the starts. starts.mu is held, so that none follows its outcome.
func (s *session) sendStarts(lazy bool) {
	for by := range s.starts.attempts {
		encoded, _ := s.encode(&wire.Call{Op: wire.OpStarting, By: by}) // it is small
		s.out.send(message{kind: wire.KindCall, body: encoded, lazy: lazy})
	}
	if len(s.starts.attempts) > keptStarts {
		s.starts.attempts = nil
	}
	clear(s.starts.attempts)
}
