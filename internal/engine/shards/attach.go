package shards

import (
	"context"
	"errors"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// hints remembers the shards of the newest requests of clients. A client mostly waits for what it has just started, and then asks
// only that shard.
type hints struct {
	mu    sync.Mutex
	slots [4096]hint
}

type hint struct {
	id    engine.ID
	shard int
}

func (h *hints) slot(id engine.ID) *hint {
	const golden = 0x9e3779b97f4a7c15 // spreads the counts of drawn ids
	return &h.slots[(id.Hi^id.Lo)*golden>>52]
}

func (h *hints) note(id engine.ID, shard int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	*h.slot(id) = hint{id, shard}
}

func (h *hints) find(id engine.ID) (shard int, known bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	x := h.slot(id)
	return x.shard, x.id == id
}

// Attach implements engine.Session.
func (s *session) Attach(id engine.ID) error {
	return s.attach(id, func(l link) error { return l.Attach(id) })
}

// AttachWithin implements dispatch.Resuming.
func (s *session) AttachWithin(ctx context.Context, id engine.ID) error {
	return s.attach(id, func(l link) error { return l.AttachWithin(ctx, id) })
}

// attach returns at the first success. It returns ErrNotFound only if that is the answer of each shard.
func (s *session) attach(id engine.ID, ask func(link) error) (err error) {
	if shard, known := s.hints.find(id); known {
		return ask(s.links[shard])
	}
	answers := make(chan error, len(s.links))
	for _, l := range s.links {
		go func() { answers <- ask(l) }()
	}
	for range s.links {
		switch answer := <-answers; {
		case answer == nil:
			return nil
		case err == nil || errors.Is(err, engine.ErrNotFound) || errors.Is(answer, engine.ErrFenced):
			err = answer
		}
	}
	return err
}

// Detach implements engine.Session.
func (s *session) Detach(id engine.ID) {
	if shard, known := s.hints.find(id); known {
		s.links[shard].Detach(id)
		return
	}
	for _, l := range s.links {
		l.Detach(id)
	}
}
