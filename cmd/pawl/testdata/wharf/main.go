// Wharf is the worker of the tests of an upgrade. It compiles with this build and with release 0.10.
// Its arguments are the URL of the engine, a name for its release, and "run" or "check".
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/kafka"
	_ "github.com/pawl-go/pawl/engine/postgres"
)

const cargo pawl.Workflow[string, string] = "cargo"

// Tally counts the runs that have ended.
type Tally struct{ count pawl.Value[int] }

// Add returns the new count.
func (t *Tally) Add(ctx context.Context, n int) (int, error) {
	return t.count.Update(ctx, func(count int) int { return count + n }), nil
}

// perform runs an action whose result names the release that has run it.
func perform(ctx context.Context, step string) (string, error) {
	return pawl.Act(ctx, step, func(context.Context) (string, error) { return step + " by " + os.Args[2], nil })
}

func carry(ctx context.Context, _ string) (string, error) {
	charged, err := perform(ctx, "charge")
	if err != nil {
		return "", err
	}
	if _, err := pawl.Receive[bool](ctx, "cleared"); err != nil {
		return "", err
	}
	if err := pawl.Tell(ctx, pawl.Actor[*Tally]("all"), (*Tally).Add, 1); err != nil {
		return "", err
	}
	shipped, err := perform(ctx, "ship")
	return charged + ", " + shipped, err
}

func work(ctx context.Context) error {
	app, err := pawl.Open(ctx, os.Args[1], pawl.Config{App: "orders"})
	if err != nil {
		return err
	}
	defer app.Close()
	pawl.Register[Tally](app)
	pawl.RegisterWorkflow(app, cargo, carry)
	if os.Args[3] == "check" {
		return app.Check(ctx)
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("cargo is hosted")
	<-ctx.Done()
	return nil
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	err := work(ctx)
	if stop(); err != nil {
		log.Fatal(err)
	}
}
