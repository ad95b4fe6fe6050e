package remote_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/engine/remote"
)

// unreadable returns a failure whose causes are nested too deeply for the decoder.
func unreadable() *engine.Failure {
	f := &engine.Failure{}
	for range 6000 {
		f = &engine.Failure{Causes: []*engine.Failure{f}}
	}
	return f
}

// garbling is an engine whose deliveries for two actors cannot cross the wire, nor can two of its replies.
type garbling struct{ remote.Host }

func (g garbling) JoinLasting(ctx context.Context, c engine.Claim, h engine.Handler) (engine.Lasting, error) {
	s, err := g.Host.JoinLasting(ctx, c, garblingHandler{h})
	return garblingSession{s}, err
}

type garblingSession struct{ engine.Lasting }

func (garblingSession) Reminders(context.Context, engine.Actor) ([]engine.Reminder, error) {
	return []engine.Reminder{{Due: time.Date(59_000, 1, 1, 0, 0, 0, 0, time.UTC)}}, nil
}

func (garblingSession) Read(context.Context, *engine.Request) (*engine.Outcome, engine.Position, error) {
	return &engine.Outcome{Failure: unreadable()}, 0, nil
}

type garblingHandler struct{ engine.Handler }

func (h garblingHandler) Deliver(d engine.Delivery) {
	switch d.Request = new(*d.Request); d.Request.Actor.ID {
	case "unreadable":
		d.Made = []engine.Made{{Result: &engine.Outcome{Failure: unreadable()}}}
	case "unsendable":
		d.Request.Caller = &d.Request.Frame
	}
	h.Handler.Deliver(d)
}

func TestAMessageThatCannotCrossFailsAlone(t *testing.T) {
	onVirtualSite(t, func(s *virtualSite) {
		defer s.serve(garbling{s.open(memdisk.New(1))})()
		ctx, inbox := s.Context(), newSink()
		client, err := remote.Connect(ctx, s, s.options)
		s.must(err)
		defer client.Close()
		session, err := client.Join(ctx, engine.Worker{Name: "host", Types: []engine.Type{{Name: "A"}}}, inbox)
		s.must(err)
		if _, err := session.Reminders(ctx, actorA); err == nil {
			s.Error("a reply that cannot be sent has no error")
		}
		if _, _, err := session.Read(ctx, tell(session, 0)); !errors.Is(err, engine.ErrUnavailable) {
			s.Errorf("an unreadable reply: %v", err)
		}
		_, err = session.Park(engine.Attempt{}, unreadable())
		if !errors.Is(err, engine.ErrBadPayload) {
			s.Errorf("an unreadable call: %v", err)
		}
		for _, id := range []string{"unreadable", "unsendable", "plain"} {
			r := tell(session, 0)
			r.Actor = engine.Actor{Type: "A", ID: id}
			_, err := session.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}})
			s.must(err)
			time.Sleep(time.Second) //nolint:forbidigo // the time is virtual
			in, err := session.Operator().Invocation(ctx, r.ID)
			if s.must(err); (in.Status == engine.StatusParked) == (id == "plain") {
				s.Errorf("the %s request is %s", id, in.Status)
			}
		}
		if d := <-inbox.delivered; d.Request.Actor.ID != "plain" {
			s.Errorf("%v is delivered", d.Request.Actor)
		}
	})
}
