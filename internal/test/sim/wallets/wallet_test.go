package wallets

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
)

const (
	order  pawl.Workflow[payment, pawl.None] = "order"
	refund pawl.UndoFunc[string, pawl.None]  = "refund"

	opening = "opening balance"
	welcome = "welcome"

	firstShare, secondShare = "first share of ", "second share of "
)

var errDeclined = errors.New("declined")

func init() { pawl.RegisterError("declined", errDeclined) }

// process is one start of the application.
type process struct {
	*outside
	active sync.Map // has the ids of the wallets between their Activate and the end of their Deactivate
}

// oldWallet is the wallet of the first release.
type oldWallet struct {
	legacy pawl.Value[oldAccount]
}

type (
	oldAccount struct{ Lines []string }
	account    struct {
		Entries []string `pawl:",was=Lines"`
	}
)

func (*oldWallet) ActorType() string { return "wallet" }

func (w *oldWallet) Open(ctx context.Context, _ pawl.None) (pawl.None, error) {
	w.legacy.Set(ctx, oldAccount{[]string{opening}})
	return pawl.None{}, nil
}

func (p *process) register(app *pawl.App) {
	pawl.RegisterFunc(app, func(id string) *wallet { return &wallet{process: p, id: id} }, pawl.ReadOnly((*wallet).Peek))
	pawl.RegisterFunc(app, func(string) *shop { return &shop{p.outside} }, pawl.ReadOnly((*shop).Quote))
	pawl.RegisterUndo(app, refund, func(_ context.Context, _, key string, _ *pawl.None) error {
		p.refund(key)
		return nil
	})
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, x payment) (pawl.None, error) {
		_, err := pawl.Call(ctx, pawl.Actor[*wallet](x.Payer), (*wallet).Pay, x)
		if errors.Is(err, errDeclined) {
			err = pawl.Retry(err)
		}
		return pawl.None{}, err
	}, pawl.Backoff{Attempts: 2, First: p.tick})
}

type wallet struct {
	process *process
	id      string

	legacy    pawl.Value[account]
	entries   pawl.Value[[]string]
	statement pawl.Log[string] // has the entries too
	cached    []string         `pawl:"cache"` // of entries
}

func (w *wallet) Activate(ctx context.Context) error {
	if err := w.process.rates(); err != nil {
		return err
	}
	if _, isActive := w.process.active.LoadOrStore(w.id, true); isActive {
		w.process.wrong(errTwoInstances, w.id)
	}
	w.cached = w.entries.Get(ctx)
	old, isOld := w.legacy.Lookup(ctx)
	if !isOld {
		return nil
	}
	w.legacy.Delete(ctx)
	w.book(ctx, old.Entries...)
	return pawl.Schedule(ctx, pawl.Actor[*wallet](w.id), welcome, (*wallet).Book, welcome, pawl.After(w.process.tick))
}

func (w *wallet) Deactivate() {
	_ = w.process.pass(context.Background(), 1)
	w.process.active.Delete(w.id)
}

func (w *wallet) book(ctx context.Context, entries ...string) {
	w.cached = slices.Concat(w.cached, entries)
	w.entries.Set(ctx, w.cached)
	for _, entry := range entries {
		w.statement.Append(ctx, entry)
	}
}

func (w *wallet) rebuild(ctx context.Context) {
	entries := w.cached
	pawl.ClearState(ctx)
	w.cached = nil
	w.book(ctx, entries...)
}

func (w *wallet) Book(ctx context.Context, entry string) (pawl.None, error) {
	w.book(ctx, entry)
	return pawl.None{}, nil
}

func (w *wallet) BookSlowly(ctx context.Context, entry string) (pawl.None, error) {
	w.book(ctx, entry)
	return pawl.None{}, w.process.pass(ctx, 3)
}

func (w *wallet) Entries(ctx context.Context, _ pawl.None) ([]string, error) {
	entries := w.entries.Get(ctx)
	lines, err := w.statement.Last(ctx, len(entries)+1)
	if err == nil && !slices.Equal(lines, entries) {
		w.process.wrong(errStatement, fmt.Sprint(w.id, " has ", lines, " for ", entries))
	}
	return entries, err
}

func (w *wallet) Peek(ctx context.Context, _ pawl.None) ([]string, error) {
	return w.entries.Get(ctx), nil
}

func (w *wallet) Pay(ctx context.Context, x payment) (pawl.None, error) {
	w.process.with(func() { w.process.ids[pawl.InvocationID(ctx)] = x.Name })
	fee := ""
	for i, v := range x.Verbs {
		w.process.note("%s on %s: %s", x.Name, w.id, v)
		switch v {
		case tailCall:
			x.Verbs = x.Verbs[i+1:]
			return pawl.TailCall(ctx, pawl.Actor[*wallet](x.Payee), (*wallet).Pay, x)
		case loop:
			return w.round(ctx, x)
		}
		if err := w.do(ctx, x, &fee, v, fmt.Sprint(v, len(x.Verbs)-i)); err != nil {
			w.process.note("%s on %s fails: %v", x.Name, w.id, err)
			return pawl.None{}, err
		}
	}
	return pawl.None{}, nil
}

func (w *wallet) round(ctx context.Context, x payment) (pawl.None, error) {
	w.book(ctx, "a round")
	if x.Round++; x.Round >= 3 {
		if err := act(ctx, "poll", func(ctx context.Context) error { return w.process.stall(ctx, x.Name) }); err != nil {
			return pawl.None{}, err
		}
	}
	return pawl.TailSelf(ctx, (*wallet).Pay, x)
}

func act(ctx context.Context, name string, code func(context.Context) error, opts ...pawl.ActOption) error {
	_, err := pawl.ActOn(ctx, name, func(ctx context.Context, _ string) (pawl.None, error) { return pawl.None{}, code(ctx) }, name, opts...)
	return err
}

// do performs a statement, whose name is unique in its payment.
func (w *wallet) do(ctx context.Context, x payment, fee *string, v verb, name string) (err error) {
	p, payee := w.process, pawl.Actor[*wallet](x.Payee)
	entry := x.Name + " " + *fee
	send := func(ctx context.Context, entry string) (pawl.None, error) {
		return pawl.None{}, p.wire(ctx, pawl.StepID(ctx), entry)
	}
	switch v {
	case debit:
		w.book(ctx, "-"+entry)
	case rebuild:
		w.rebuild(ctx)
	case credit:
		w.book(ctx, "+"+entry)
	case wire:
		_, err = pawl.ActOn(ctx, name, send, entry)
	case undoableWire:
		_, err = pawl.ActOn(ctx, name, send, entry, refund.Undo())
	case callPayee:
		_, err = pawl.Call(ctx, payee, (*wallet).Book, "+"+entry)
	case shares:
		parts := []string{"+" + entry, firstShare + x.Name, secondShare + x.Name}
		for i := 0; i < len(parts) && err == nil; i++ {
			_, err = pawl.Call(ctx, payee, (*wallet).BookSlowly, parts[(i+pawl.Attempt(ctx))%len(parts)])
		}
	case passOn:
		_, err = pawl.Call(ctx, payee, (*wallet).Pay, *x.Next)
	case quote:
		*fee, err = pawl.Call(ctx, pawl.Actor[*shop](x.Name), (*shop).Quote, pawl.None{})
	case stamp:
		*fee = fmt.Sprint(pawl.Now(ctx).UnixMilli(), pawl.Random(ctx, "fee"))
	case drift:
		*fee = fmt.Sprint(time.Now().UnixNano())
	case poll:
		var isReady bool
		if isReady, err = pawl.Call(ctx, pawl.Actor[*shop](x.Name), (*shop).IsReady, x.Name+name); err == nil && !isReady {
			err = pawl.RetryAfter(errors.New("the shop is not ready"), p.tick)
		}
	case tellPayee:
		return pawl.Tell(ctx, payee, (*wallet).Book, "+"+entry)
	case read:
		return act(ctx, name, func(context.Context) error { return nil }, pawl.ReadStep)
	case lock:
		return act(ctx, name, func(context.Context) error { return nil }, pawl.RepeatStep)
	case callBack, readBack:
		_, err = pawl.Call(ctx, pawl.Actor[*shop](x.Name), (*shop).Ask, question{w.id, v == readBack})
	case stall:
		return act(ctx, name, func(ctx context.Context) error { return p.stall(ctx, x.Name) }, pawl.ReadStep)
	case mail:
		return act(ctx, name, func(context.Context) error { return p.failOnce(x.Name+name, decline) }, pawl.ReadStep)
	default:
		return p.failOnce(x.Name+name, v)
	}
	return err
}

func (o *outside) failOnce(statement string, how verb) error {
	switch {
	case !o.isFirst(statement):
		return nil
	case how == decline:
		return errDeclined
	case how == retry:
		return pawl.RetryAfter(errors.New("not yet"), 5*o.tick)
	case how == bug:
		panic("a bug in the method")
	}
	return errors.New("a plain error")
}

type shop struct{ outside *outside }

func (s *shop) Quote(context.Context, pawl.None) (fee string, _ error) {
	s.outside.with(func() { s.outside.quotes++; fee = fmt.Sprint(s.outside.quotes) })
	return fee, nil
}

func (s *shop) IsReady(_ context.Context, statement string) (bool, error) {
	return !s.outside.isFirst(statement), nil
}

type question struct {
	Wallet   string
	ReadOnly bool
}

func (*shop) Ask(ctx context.Context, q question) ([]string, error) {
	if q.ReadOnly {
		return pawl.Call(ctx, pawl.Actor[*wallet](q.Wallet), (*wallet).Peek, pawl.None{})
	}
	return pawl.Call(ctx, pawl.Actor[*wallet](q.Wallet), (*wallet).Entries, pawl.None{})
}
