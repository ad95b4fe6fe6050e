package lines

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// logging connects an application, and returns it with the logger of its worker.
func (w *world) logging(cfg Config, isFull bool) (a *app, own *slog.Logger) {
	here, there := net.Pipe()
	a = &app{w, here, bufio.NewScanner(here), make(chan struct{})}
	cfg.Engine, cfg.New = w.eng, func(h Hosting) (*dispatch.Worker, error) {
		own = h.Logger
		return dispatch.New(dispatch.Config{Name: w.client.Session().NewID().String(), Logger: h.Logger})
	}
	go func() {
		defer close(a.served)
		Serve(context.Background(), NewConn(there), cfg)
	}()
	w.Cleanup(a.die)
	fmt.Fprintf(here, `{"op":"hello","v":2,"full":%t}`+"\n", isFull)
	synctest.Wait()
	return a, own
}

func (a *app) logs(level, text string, attributes ...[2]string) {
	a.Helper()
	if m := a.gets("log"); m.Level != level || m.Text != text || !slices.Equal(m.Attributes, attributes) {
		a.Errorf("got %s; want the %s %q with %q", a.in.Text(), level, text, attributes)
	}
}

func TestEmbeddedLogReachesEachApplicationOnce(t *testing.T) {
	inWorld(t, func(w *world) {
		var stderr strings.Builder
		process := EmbeddedLog(slog.NewTextHandler(&stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
		process.Warn("before the hello")
		parent, ofParent := w.logging(Config{Logger: process, Parent: true}, true)
		guest, ofGuest := w.logging(Config{Logger: process}, true)

		ofGuest.With("component", "b").Warn("of the guest", "tries", 2, "cause", "a\xffb")
		guest.logs("warning", "of the guest", [2]string{"component", "b"}, [2]string{"tries", "2"}, [2]string{"cause", "a\uFFFDb"})
		ofParent.Info("no problem")
		ofParent.Error("of the parent")
		parent.logs("error", "of the parent")
		process.Warn("of the engine")
		parent.logs("warning", "of the engine")

		parent.die()
		process.Warn("after the end")
		if got := stderr.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "before the hello") || !strings.Contains(got, "after the end") {
			t.Errorf("the standard error has\n%s", got)
		}
	})
}

func TestServerKeepsTheLogOfItsApplications(t *testing.T) {
	inWorld(t, func(w *world) {
		var stderr strings.Builder
		server := Config{Logger: slog.New(slog.NewTextHandler(&stderr, nil))}
		full, ofFull := w.logging(server, true)
		small, ofSmall := w.logging(server, false)

		ofFull.Warn("of the full")
		full.logs("warning", "of the full")
		ofSmall.Warn("of the small")
		io.WriteString(small, `{"op":"leave"}`+"\n")
		small.gets("bye") // the op log would end a small application
		if got := stderr.String(); !strings.Contains(got, "of the full") || !strings.Contains(got, "of the small") {
			t.Errorf("the log of the server has\n%s", got)
		}
	})
}
