package local

import (
	"context"

	"github.com/pawl-go/pawl/engine"
)

// Preview implements engine.Session.
func (s *session) Preview(p *engine.Preview) { s.e.board.Show(s.m.fenced, p) }

// Changes implements engine.Session.
func (s *session) Changes(ctx context.Context, seen *engine.Seen) (*engine.Present, error) {
	return s.e.board.Wait(ctx, s.m.fenced, seen)
}
