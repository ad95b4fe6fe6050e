package bank

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
)

// Open opens a bank on an engine, for example "local:./data", and starts it.
func Open(ctx context.Context, engine string) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, pawl.Config{App: "bank"})
	if err != nil {
		return nil, fmt.Errorf("open bank: %w", err)
	}
	Register(app)
	if err := app.Start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start bank: %w", err), app.Close())
	}
	return app, nil
}

// Register registers the types of the bank.
func Register(app *pawl.App) {
	pawl.Register[Account](app, pawl.ReadOnly((*Account).Statement))
	pawl.Register[Transfer](app)
	pawl.Register[Ledger](app)
}
