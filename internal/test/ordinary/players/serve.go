// Package players has the programs that run those of package ordinary as workflows, one for each language. The Go
// files are the player for Go.
//
// A player reads programs.json in the directory that the variable ORDINARY names, and appends to the file ledger there.
// The golden data hold runs of the workflows plain and errand, so the names and the order of their steps must stay.
package players

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres" // for PAWL_ENGINE
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

const (
	plain   pawl.Workflow[string, ordinary.Books] = "plain"
	checked pawl.Workflow[string, ordinary.Books] = "checked"
	errand  pawl.Workflow[Bill, string]           = "errand"
)

// Serve is the player for Go. It returns after SIGTERM.
func Serve() error {
	dir := os.Getenv("ORDINARY")
	var programs map[string][]ordinary.Step
	text, err := os.ReadFile(filepath.Join(dir, "programs.json"))
	if err := errors.Join(err, json.Unmarshal(text, &programs)); err != nil {
		return err
	}
	ledger, err := os.OpenFile(filepath.Join(dir, "ledger"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	defer ledger.Close()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	app, err := pawl.Open(ctx, os.Getenv("PAWL_ENGINE"), pawl.Config{App: os.Getenv("PAWL_APP")})
	if err != nil {
		return err
	}
	defer app.Close()

	pawl.DefaultPolicy(app, pawl.Backoff{KeyLife: keyLife})
	b := &bank{ledger: ledger}
	pawl.RegisterError("declined", errDeclined)
	pawl.RegisterFunc(app, func(string) *Desk { return &Desk{b} })
	pawl.RegisterWorkflow(app, foreman, runForeman)
	pawl.RegisterWorkflow(app, courier, b.runCourier)
	pawl.RegisterWorkflow(app, errand, b.runErrand)
	pawl.RegisterWorkflow(app, poll, b.runPoll)
	pawl.RegisterWorkflow(app, plain, func(ctx context.Context, name string) (ordinary.Books, error) {
		return (&play{bank: b, act: act, sideBySide: inGoroutines}).run(ctx, name, programs[name])
	})
	pawl.RegisterWorkflow(app, checked, func(ctx context.Context, name string) (ordinary.Books, error) {
		return (&play{bank: b, act: actOn, sideBySide: inBranches}).run(ctx, name, programs[name])
	})
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("the player is ready")
	<-ctx.Done()
	return nil
}
