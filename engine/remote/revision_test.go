package remote_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/localtest"
	"github.com/pawl-go/pawl/engine/remote"
	"github.com/pawl-go/pawl/engine/remote/wire"
)

// An unknown event would end the session of an older component, so it hears of a cancel by an event that it knows.
func TestCancelByRevision(t *testing.T) {
	t.Parallel()
	for revision, want := range map[int]wire.EventOp{0: wire.EventCancel, wire.Revision: wire.EventInterrupt} {
		eng := localtest.New("process").Open(t, engine.Options{App: "world"})
		_, url := serve(t, eng, "tcp", remote.ServerConfig{App: "world", Logger: slog.New(slog.DiscardHandler)})
		addr, _, _ := strings.Cut(strings.TrimPrefix(url, "pawl://"), "?")
		host, _ := greet(t, addr, wire.Hello{Revision: revision, Member: engine.Component{Name: "host", Types: []engine.Type{{Name: "A"}}}})
		client, err := eng.Join(t.Context(), engine.Component{Name: "client"}, newSink())
		if err != nil {
			t.Fatal(err)
		}
		r := &engine.Request{Frame: engine.Frame{ID: client.NewID(), Actor: actorA}, Kind: engine.KindTell, Step: 1, Method: "m"}
		for _, step := range []struct {
			effects engine.Effects
			want    wire.EventOp
		}{
			{engine.Effects{Requests: []*engine.Request{r}}, wire.EventDeliver},
			{engine.Effects{Stops: []engine.Stop{{ID: r.ID, Reason: "enough"}}}, want},
		} {
			if _, err := client.Send(engine.Attempt{}, &step.effects); err != nil {
				t.Fatal(err)
			}
			if got := host.nextEvent(t); got != step.want {
				t.Errorf("revision %d gets the event %d, want %d", revision, got, step.want)
			}
		}
	}
}

// nextEvent returns the op of the next event that is not about members.
func (i *intruder) nextEvent(t *testing.T) wire.EventOp {
	t.Helper()
	for {
		f, err := wire.Read(i.r, wire.HelloLimit)
		var e wire.Event
		if err == nil && f.Kind == wire.KindEvent {
			err = wire.Decode(f.Body, &e)
		}
		if err != nil {
			t.Fatal(err)
		}
		if e.Op != 0 && e.Op != wire.EventMembers {
			return e.Op
		}
	}
}
