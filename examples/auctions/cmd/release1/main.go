// Command release1 is the first release of the marketplace. Its wallets store dollars, which the second release converts to cents.
package main

import (
	"context"
	"log"
	"math"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/auctions"
)

// Wallet is auctions.Wallet as the first release had it.
type Wallet struct{ dollars pawl.Value[float64] }

// Deposit adds money, and returns the balance.
func (w *Wallet) Deposit(ctx context.Context, cents int) (int, error) {
	if cents <= 0 {
		return 0, auctions.ErrBadAmount
	}
	w.dollars.Set(ctx, w.dollars.Get(ctx)+float64(cents)/100)
	return w.cents(ctx), nil
}

// Withdraw takes money out, and returns the balance.
func (w *Wallet) Withdraw(ctx context.Context, cents int) (int, error) {
	if cents > w.cents(ctx) {
		return 0, auctions.ErrNoFunds
	}
	w.dollars.Set(ctx, w.dollars.Get(ctx)-float64(cents)/100)
	return w.cents(ctx), nil
}

// Balance returns the cents.
func (w *Wallet) Balance(ctx context.Context, _ pawl.None) (int, error) { return w.cents(ctx), nil }

func (w *Wallet) cents(ctx context.Context) int { return int(math.Round(100 * w.dollars.Get(ctx))) }

func main() {
	if err := auctions.Serve(context.Background(), "v1", func(app *pawl.App) { pawl.Register[Wallet](app) }); err != nil {
		log.Fatal(err)
	}
}
