//go:build packages

package console_test

import (
	"context"
	"log/slog"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// Till is slow.
type Till struct{}

func (*Till) Ring(context.Context, pawl.None) (pawl.None, error) {
	time.Sleep(100 * time.Millisecond) //nolint:forbidigo // the work of the method; the test waits for the page
	return pawl.None{}, nil
}

func TestAHotActorIsShown(t *testing.T) {
	t.Parallel() // an actor counts as behind after half a minute
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "roastery", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	pawl.Register[Till](app)
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(server.Close)
	s.ctx, s.url = app.Context(t.Context()), server.URL

	for range 5000 {
		s.must(pawl.Tell(s.ctx, pawl.Actor[*Till]("front"), (*Till).Ring, pawl.None{}))
	}
	p := s.open("needs")
	p.Shows(".say", "An actor falls behind.")
	p.Shows(".cause", "Till/front falls behind")
	picture(p, "problems-behind")
	p.Click(".cause a.button", "Show the waits")
	p.Shows(".say", "Till/front")
}
