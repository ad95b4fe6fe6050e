package gosdk

import (
	"context"
	"log/slog"
	"testing"

	"github.com/pawl-go/pawl"
)

func TestAnAppIsReadyFromItsStartToItsDrainOrClose(t *testing.T) {
	for name, end := range map[string]func(*pawl.App, context.Context) error{
		"drain": (*pawl.App).Drain,
		"close": func(app *pawl.App, _ context.Context) error { return app.Close() },
	} {
		app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { app.Close() })
		if app.Ready() {
			t.Error("the app is ready before its start")
		}
		if err := app.Start(t.Context()); err != nil || !app.Ready() {
			t.Errorf("after the start, Ready is %v (%v)", app.Ready(), err)
		}
		if err := end(app, t.Context()); err != nil || app.Ready() {
			t.Errorf("after the %s, Ready is %v (%v)", name, app.Ready(), err)
		}
	}
}
