package remote

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// changesWait bounds a server's wait for changes, since it does not hear that a reader has gone.
const changesWait = 30 * time.Second

// previews are copies of those that a worker shows, for the next server. The mutex is taken after
// that of the permits, and before that of the outbox.
type previews struct {
	sync.Mutex
	shown map[previewKey][]byte
}

type previewKey struct {
	actor engine.Actor
	log   string
}

// Preview implements engine.Session.
func (s *session) Preview(p *engine.Preview) {
	ps, key := &s.previews, previewKey{p.Actor, p.Log}
	ps.Lock()
	defer ps.Unlock()
	if p.Reset != "" {
		delete(ps.shown, key)
	}
	if len(p.Data) > 0 {
		if ps.shown == nil {
			ps.shown = map[previewKey][]byte{}
		}
		ps.shown[key] = append(ps.shown[key], p.Data...)
	}
	s.post(&wire.Call{Op: wire.OpPreview, Preview: p})
}

// movePreviews calls restart, which begins the stream to another server, and shows the previews there.
func (s *session) movePreviews(restart func()) {
	s.previews.Lock()
	defer s.previews.Unlock()
	restart()
	for key, data := range s.previews.shown {
		s.post(&wire.Call{Op: wire.OpPreview, Preview: &engine.Preview{Actor: key.actor, Log: key.log, Reset: engine.ResetResumed, Data: data}})
	}
}

// Changes implements engine.Session. Like every call without an answer, it is sent to the next server too.
func (s *session) Changes(ctx context.Context, seen *engine.Seen) (*engine.Present, error) {
	for {
		r, err := s.ask(ctx, &wire.Call{Op: wire.OpChanges, Seen: seen})
		if err != nil {
			return nil, err
		}
		if r.Present != nil {
			return r.Present, nil
		}
	}
}

// live takes OpPreview and OpChanges.
func (a *agent) live(c *wire.Call) error {
	switch {
	case c.Op == wire.OpPreview && c.Preview != nil:
		a.session.Preview(c.Preview)
	case c.Op == wire.OpChanges && c.Seen != nil:
		a.s.owned.Go(func() {
			ctx, cancel := context.WithTimeout(a.ctx, changesWait)
			defer cancel()
			change, err := a.session.Changes(ctx, c.Seen)
			if errors.Is(err, context.DeadlineExceeded) {
				err = nil
			}
			a.reply(c, &wire.Reply{Present: change}, err)
		})
	default:
		return wire.ErrMalformed
	}
	return nil
}
