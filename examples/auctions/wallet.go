package auctions

import (
	"context"
	"errors"
	"math"

	"github.com/pawl-go/pawl"
)

// The refusals of a wallet.
var (
	ErrNoFunds   = errors.New("the wallet has too little money")
	ErrBadAmount = errors.New("an amount must be positive")
)

func init() {
	pawl.RegisterError("no_funds", ErrNoFunds)
	pawl.RegisterError("bad_amount", ErrBadAmount)
}

// Wallet has the money of a user that is in no bid.
type Wallet struct{ cents pawl.Value[int] }

// WalletOf returns the wallet of a user.
func WalletOf(user string) pawl.Ref[*Wallet] { return pawl.Actor[*Wallet](user) }

// RegisterWallet hosts the wallets. Each wallet of the first release is converted when it is next used.
func RegisterWallet(app *pawl.App) {
	pawl.Register[Wallet](app, pawl.Convert(2, toCents))
}

// The first release, cmd/release1, stored dollars as a floating-point number.
type (
	inDollars struct{ dollars float64 }
	inCents   struct{ cents int }
)

func toCents(old inDollars) (inCents, error) {
	return inCents{cents: int(math.Round(100 * old.dollars))}, nil
}

// Deposit adds money, and returns the balance.
func (w *Wallet) Deposit(ctx context.Context, cents int) (int, error) {
	if cents <= 0 {
		return 0, ErrBadAmount
	}
	return w.cents.Update(ctx, func(n int) int { return n + cents }), nil
}

// Withdraw takes money out, and returns the balance.
func (w *Wallet) Withdraw(ctx context.Context, cents int) (int, error) {
	if cents > w.cents.Get(ctx) {
		return 0, ErrNoFunds
	}
	return w.cents.Update(ctx, func(n int) int { return n - cents }), nil
}

// Balance returns the cents. It is not read-only, so it waits for the payments that are on their way to the wallet.
func (w *Wallet) Balance(ctx context.Context, _ pawl.None) (int, error) {
	return w.cents.Get(ctx), nil
}
