package remote_test

import (
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
)

// endingSession ends at its first request or look-up. Its worker joins again.
type endingSession struct {
	engine.Session
	server  *remote.Server
	records bool // the request arrives, and only the reply is lost
}

func (s endingSession) Rejoin() time.Duration { return time.Minute }

func (s endingSession) end() error { return errors.Join(engine.ErrFenced, s.server.Fail(s.Number())) }

func (s endingSession) Attach(engine.ID) error { return s.end() }

func (s endingSession) Send(by engine.Attempt, e *engine.Effects) (_ engine.Position, err error) {
	if s.records {
		_, err = s.Session.Send(by, e)
	}
	return 0, errors.Join(err, s.end())
}

// A session ends during a tell, and the next session ends while it asks whether the tell is recorded.
func TestTellOverTwoEndedSessionsRunsOnce(t *testing.T) {
	for _, records := range []bool{false, true} {
		perform(t, "closed", func(s *stage) {
			s.Node()
			sessions := 0
			s.wrap = func(session engine.Session) engine.Session {
				if sessions++; sessions > 2 {
					return session
				}
				return endingSession{session, s.server, records}
			}
			s.Node("None").Tell("A/a", "add", "x")
			s.settle()
			s.is(s.Wait(s.client.Start("A/a", "get", "")), "x")
		})
	}
}
