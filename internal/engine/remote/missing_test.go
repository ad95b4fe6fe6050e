package remote_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
)

// TestCallersHearWhatIsMissing: a call to a type that nobody hosts says so in the log of the
// process that calls, which does not see that of the server. It says so once.
func TestCallersHearWhatIsMissing(t *testing.T) {
	_, url := serve(t, localtest.New("process").Open(t, engine.Options{App: "world"}), "unix", remote.ServerConfig{App: "world", Heartbeat: 30 * time.Second})
	said := make(said, 10)
	eng, err := engine.Open(t.Context(), url, engine.Options{App: "world", Logger: slog.New(slog.NewTextHandler(said, nil))})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = eng.Close() })
	s, err := eng.Join(t.Context(), engine.Worker{Name: "client"}, newSink())
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"Order", "Order", "Payment"} {
		r := tell(s, 1)
		r.ID, r.Actor.Type, r.Kind = s.NewID(), kind, engine.KindCall
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}}); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []string{"no worker has Order", "no worker has Payment"} {
		if text := <-said; !strings.Contains(text, want) {
			t.Errorf("it says %s, not that %s", text, want)
		}
	}
}
