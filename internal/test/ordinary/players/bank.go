package players

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

var errDeclined = errors.New("declined")

// isDeclined is also true for a refusal that follows a kill, which the code gets as an error in doubt.
func isDeclined(err error) bool {
	return errors.Is(err, errDeclined) || errors.Is(err, pawl.ErrOutcomeUnknown) && strings.Contains(err.Error(), "declined")
}

// Bill is the input of a payment.
type Bill struct {
	Debt string
	Time time.Duration
	Undo bool
}

func billOf(s ordinary.Step) Bill { return Bill{s.Debt, duration(s), s.Undo} }

func duration(s ordinary.Step) time.Duration { return time.Duration(s.Millis) * time.Millisecond }

// refundOf returns the undo of a bill, if it has one, as options of the type O.
func refundOf[O any](bill Bill) []O {
	if !bill.Undo {
		return nil
	}
	return []O{any(pawl.Undo(pawl.Actor[*Desk](bill.Debt), (*Desk).Refund, bill.Debt)).(O)}
}

// keyLife is the time for which the bank remembers an idempotency key. The ledger forgets none, and the keys in golden data grow older
// each day. Without a stated life, Pawl parks an action in doubt whose key is 23 hours old.
const keyLife = 100 * 365 * 24 * time.Hour

// bank is the outside world.
type bank struct {
	ledger io.Writer
	tried  sync.Map // by debt
}

// payment is the code of an action, and returns a receipt.
type payment = func(context.Context, Bill) (string, error)

func (b *bank) note(kind, debt, key string) error {
	_, err := fmt.Fprintln(b.ledger, kind, debt, key)
	return err
}

func (b *bank) pay(ctx context.Context, bill Bill) (string, error) {
	err := b.note("pay", bill.Debt, pawl.StepID(ctx))
	select {
	case <-time.After(bill.Time):
		return bill.Debt, err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (b *bank) loseFirstAnswer(ctx context.Context, bill Bill) (string, error) {
	err := b.note("pay", bill.Debt, pawl.StepID(ctx))
	if _, tried := b.tried.Swap(bill.Debt, true); tried {
		return bill.Debt, err
	}
	return "", pawl.RetryAfter(errors.New("the answer is lost"), bill.Time)
}

func refuse(context.Context, Bill) (string, error) { return "", errDeclined }

func (b *bank) refuseOnce(ctx context.Context, bill Bill) (string, error) {
	if _, tried := b.tried.Swap(bill.Debt, true); tried {
		return b.pay(ctx, bill)
	}
	return "", errDeclined
}

// act makes a payment in a closure, which hides the bill from Pawl.
func act(ctx context.Context, name string, pay payment, bill Bill, opts ...pawl.ActOption) (string, error) {
	code := func(ctx context.Context) (string, error) { return pay(ctx, bill) }
	return pawl.Act(ctx, name, code, append(opts, refundOf[pawl.ActOption](bill)...)...)
}

func actOn(ctx context.Context, name string, pay payment, bill Bill, opts ...pawl.ActOption) (string, error) {
	return pawl.ActOn(ctx, name, pay, bill, append(opts, refundOf[pawl.ActOption](bill)...)...)
}

func (b *bank) runErrand(ctx context.Context, bill Bill) (string, error) {
	if err := pawl.Sleep(ctx, "way", bill.Time); err != nil {
		return "", err
	}
	bill.Time = 0
	return act(ctx, "pay", b.pay, bill)
}

// Desk is the actor that workflows call and tell.
type Desk struct{ bank *bank }

// Book pays a bill, and returns the receipt.
func (d *Desk) Book(ctx context.Context, bill Bill) (string, error) {
	return act(ctx, "book", d.bank.pay, bill)
}

// Refund is the undo of every payment.
func (d *Desk) Refund(ctx context.Context, debt string) (pawl.None, error) {
	return pawl.Act(ctx, "refund", func(ctx context.Context) (pawl.None, error) {
		return pawl.None{}, d.bank.note("refund", debt, pawl.StepID(ctx))
	})
}
