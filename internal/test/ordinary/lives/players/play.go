package players

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

const (
	life   pawl.Workflow[Leg, []string]          = "life"
	booth  pawl.Workflow[Leg, []string]          = "booth"
	revoke pawl.UndoFunc[lives.Order, pawl.None] = "revoke"
)

// Leg is the input of a run, and of each of its tail calls.
type Leg struct {
	ID     string   `json:"id"`
	Number int      `json:"number"`
	Books  []string `json:"books"`
}

// pricedOrder is the type of an order in a release that has added a field.
type pricedOrder struct {
	lives.Order
	Currency string `json:"currency"`
}

// play is one attempt of a run.
type play struct {
	books   []string
	parcels map[string]*pawl.Future[string] // by their ids
	sums    map[string]int                  // that the run has learnt, by their debts
}

func playLeg(ctx context.Context, code lives.Code, leg Leg) ([]string, error) {
	p := &play{books: leg.Books, parcels: map[string]*pawl.Future[string]{}, sums: map[string]int{}}
	if err := p.block(ctx, code[leg.Number]); err != nil || leg.Number+1 == len(code) {
		return p.books, err
	}
	return pawl.TailSelf(ctx, life.Run, Leg{leg.ID, leg.Number + 1, p.books})
}

func (p *play) block(ctx context.Context, steps []lives.Step) error {
	for _, s := range steps {
		if err := p.step(ctx, s); err != nil {
			return err
		}
		if s.Booked {
			p.books = append(p.books, s.Order.What)
		}
	}
	return nil
}

func (p *play) step(ctx context.Context, s lives.Step) (err error) {
	switch s.Verb {
	case lives.Act, lives.Insist:
		if s.Order.Deed == lives.Transfer {
			s.Order.Sum = p.sums[s.Order.What]
		}
		if s.Currency {
			return act(ctx, s, pricedOrder{Order: s.Order})
		}
		return act(ctx, s, s.Order)
	case lives.Deposit, lives.Quote:
		p.sums[s.Order.What], err = learn(ctx, s)
	case lives.Sell:
		return sell(ctx, s)
	case lives.Reject:
		return errors.New("the order is not valid")
	case lives.Wait:
		_, err = pawl.Receive[bool](ctx, s.Name)
	case lives.Gather:
		return gather(ctx, s)
	case lives.Note, lives.Withdraw, lives.Claim, lives.Send, lives.Collect:
		return p.event(ctx, s)
	case lives.Approve:
		_, err = pawl.Ask[bool](ctx, s.Name, s.Order).Wait(ctx)
	case lives.Sleep:
		return pawl.Sleep(ctx, s.Name, decades)
	case lives.Child, lives.Queue:
		return p.child(ctx, s)
	case lives.Checkout:
		_, err = pawl.Call(ctx, pawl.Actor[*Desk](s.Order.What), (*Desk).Checkout, s.Order.What, declared[pawl.CallOption](s)...)
	case lives.All:
		return p.all(ctx, s)
	case lives.Guard:
		return p.guard(ctx, s)
	case lives.Retrying:
		if err = p.block(ctx, s.Blocks[0]); errors.Is(err, errRefused) || isInDoubt(err) {
			return pawl.RetryAfter(err, time.Hour)
		}
	case lives.Bug:
		return p.bug(ctx, s)
	case lives.DropUndos:
		return pawl.DropUndos(ctx)
	case lives.Either:
		if patched(ctx, s) {
			return p.block(ctx, s.Blocks[0])
		}
		return p.block(ctx, s.Blocks[1])
	case lives.If:
		if patched(ctx, s) {
			return p.block(ctx, s.Blocks[0])
		}
	case lives.Unless:
		if !patched(ctx, s) {
			return p.block(ctx, s.Blocks[0])
		}
	}
	return err
}

// isInDoubt is true for a refusal that follows saved progress or an attempt without an answer, which is no errRefused.
func isInDoubt(err error) bool {
	return errors.Is(err, pawl.ErrOutcomeUnknown) && !errors.Is(err, pawl.ErrCanceled)
}

// patched is a helper, so that only the call stack tells two places apart.
func patched(ctx context.Context, s lives.Step) bool { return pawl.Patched(ctx, s.Name) }

// declared returns the declaration of a step, if it has one, as options of the type O.
func declared[O any](s lives.Step) []O {
	if s.Declared == "" {
		return nil
	}
	return []O{any(map[string]pawl.Declaration{"read": pawl.ReadStep, "repeat": pawl.RepeatStep, "keep": pawl.KeepStep}[s.Declared]).(O)}
}

func act[In any](ctx context.Context, s lives.Step, in In) error {
	opts := declared[pawl.ActOption](s)
	if s.Verb == lives.Insist {
		opts = append(opts, pawl.Backoff{First: decades, Max: decades, KeyLife: 2 * decades})
	}
	switch s.Undo {
	case lives.UndoMethod:
		opts = append(opts, pawl.Undo(pawl.Actor[*Desk](s.Order.What), (*Desk).TakeBack, s.Order.What))
	case lives.UndoFunction:
		opts = append(opts, revoke.Undo())
	case lives.Finally:
		opts = append(opts, revoke.Finally())
	}
	code := func(ctx context.Context, _ In) (string, error) { return sendPaged(ctx, s) }
	if !s.Reads {
		_, err := pawl.ActOn(ctx, s.Name, func(ctx context.Context, in In) (pawl.None, error) {
			_, err := code(ctx, in)
			return pawl.None{}, err
		}, in, opts...)
		return err
	}
	receipt, err := pawl.ActOn(ctx, s.Name, code, in, opts...)
	if err == nil && receipt != s.Order.What {
		return fmt.Errorf("%s has the receipt %q", s.Order.What, receipt)
	}
	return err
}

func (p *play) child(ctx context.Context, s lives.Step) error {
	w := life
	if s.Verb == lives.Queue {
		w = booth
	}
	books, err := pawl.Delegate(ctx, s.Name, w.Ref(s.Order.What), w.Run, Leg{ID: s.Order.What}, declared[pawl.TellOption](s)...).Wait(ctx)
	p.books = append(p.books, books...)
	return err
}

func (p *play) all(ctx context.Context, s lives.Step) error {
	group := pawl.Branches[pawl.None](ctx, 0)
	for _, branch := range s.Blocks {
		group.Go(func(ctx context.Context) (pawl.None, error) { return pawl.None{}, p.block(ctx, branch) })
	}
	_, err := group.Wait()
	return err
}

func (p *play) guard(ctx context.Context, s lives.Step) error {
	defer pawl.CleanUp(ctx, func(ctx context.Context) error { return p.block(ctx, s.Blocks[1]) }) //nolint:errcheck // as in the guide
	return p.block(ctx, s.Blocks[0])
}

func (p *play) bug(ctx context.Context, s lives.Step) (err error) {
	defer func() { err = p.block(ctx, s.Blocks[0]) }()
	panic("a typo")
}
