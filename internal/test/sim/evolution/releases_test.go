package evolution

import (
	"context"
	"time"

	"github.com/pawl-go/pawl"
)

// The forms of the values without currencies, and with them. An empty currency is the euro.
type (
	euroDeposit struct {
		Key   string
		Cents int
	}
	euroEntry struct {
		Cents, Before int
		IsNoted       bool
	}
	euroTotal struct{ Euros int }

	deposit struct {
		Key      string
		Cents    int
		Currency string
	}
	entry struct {
		Cents, Before int
		IsNoted       bool
		Currency      string
	}
	total struct{ Euros, Yen int }
)

type named struct{}

func (named) ActorType() string { return "account" }

// base is the first release.
type base struct {
	named
	total   pawl.Value[euroTotal]
	entries pawl.Map[string, euroEntry]
}

func (a *base) Deposit(ctx context.Context, d euroDeposit) (pawl.None, error) {
	bookEuros(ctx, &a.total, &a.entries, d, false)
	return pawl.None{}, nil
}

func (a *base) Audit(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return rewrite(ctx, &a.entries)
}

func (a *base) Euros(ctx context.Context, _ pawl.None) (int, error) {
	return a.total.Get(ctx).Euros, nil
}

func bookEuros(ctx context.Context, sum *pawl.Value[euroTotal], entries *pawl.Map[string, euroEntry], d euroDeposit, isNoted bool) {
	before := sum.Get(ctx).Euros
	entries.Set(ctx, d.Key, euroEntry{d.Cents, before, isNoted})
	sum.Set(ctx, euroTotal{before + d.Cents})
}

// rewrite writes each entry as the code has read it.
func rewrite[V any](ctx context.Context, entries *pawl.Map[string, V]) (pawl.None, error) {
	for e, err := range entries.From(ctx, "") {
		if err != nil {
			return pawl.None{}, err
		}
		entries.Set(ctx, e.Key, e.Value)
	}
	return pawl.None{}, nil
}

// noted adds a durable field.
type noted struct {
	named
	total   pawl.Value[euroTotal]
	entries pawl.Map[string, euroEntry]
	notes   pawl.Map[string, int]
}

func (a *noted) Deposit(ctx context.Context, d euroDeposit) (pawl.None, error) {
	bookEuros(ctx, &a.total, &a.entries, d, true)
	a.notes.Set(ctx, d.Key, d.Cents)
	return pawl.None{}, nil
}

func (a *noted) Audit(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return rewrite(ctx, &a.entries)
}

func (a *noted) Euros(ctx context.Context, _ pawl.None) (int, error) {
	return a.total.Get(ctx).Euros, nil
}

// books has what the releases with currencies share.
type books struct {
	named
	entries pawl.Map[string, entry]
	notes   pawl.Map[string, int]
}

func (a *books) book(ctx context.Context, sum *pawl.Value[total], d deposit) (pawl.None, error) {
	t := sum.Get(ctx)
	a.entries.Set(ctx, d.Key, entry{d.Cents, t.Euros + t.Yen, true, d.Currency})
	a.notes.Set(ctx, d.Key, d.Cents)
	sum.Set(ctx, t.with(d))
	return pawl.None{}, nil
}

func (t total) with(d deposit) total {
	if d.Currency == "" {
		return total{t.Euros + d.Cents, t.Yen}
	}
	return total{t.Euros, t.Yen + d.Cents}
}

func (a *books) Audit(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return rewrite(ctx, &a.entries)
}

// yen adds a field to the argument, to a value and to the entries of a map.
type yen struct {
	books
	total pawl.Value[total]
}

func (a *yen) Deposit(ctx context.Context, d deposit) (pawl.None, error) {
	return a.book(ctx, &a.total, d)
}

func (a *yen) Euros(ctx context.Context, _ pawl.None) (int, error) {
	return a.total.Get(ctx).Euros, nil
}

// renamed renames a durable field, and does not declare that.
type renamed struct {
	books
	sum pawl.Value[total]
}

func (a *renamed) Deposit(ctx context.Context, d deposit) (pawl.None, error) {
	return a.book(ctx, &a.sum, d)
}

func (a *renamed) Euros(ctx context.Context, _ pawl.None) (int, error) {
	return a.sum.Get(ctx).Euros, nil
}

// moving moves a value to a new durable field in Activate, and keeps the old field.
type moving struct {
	books
	total pawl.Value[total]
	moved pawl.Value[total]
}

func (a *moving) Activate(ctx context.Context) error { return move(ctx, &a.total, &a.moved) }
func (a *moving) Deposit(ctx context.Context, d deposit) (pawl.None, error) {
	return a.book(ctx, &a.moved, d)
}

func (a *moving) Euros(ctx context.Context, _ pawl.None) (int, error) {
	return a.total.Get(ctx).Euros + a.moved.Get(ctx).Euros, nil
}

func move(ctx context.Context, from, to *pawl.Value[total]) error {
	if t, ok := from.Lookup(ctx); ok || to.Get(ctx) == (total{}) {
		to.Set(ctx, t)
		from.Delete(ctx)
	}
	return nil
}

// declared reads what each earlier release has written.
type declared struct {
	books
	total pawl.Value[total] `pawl:"total,was=sum"`
	moved pawl.Value[total]
}

func (a *declared) Activate(ctx context.Context) error { return move(ctx, &a.total, &a.moved) }
func (a *declared) Deposit(ctx context.Context, d deposit) (pawl.None, error) {
	return a.book(ctx, &a.moved, d)
}

func (a *declared) Euros(ctx context.Context, _ pawl.None) (int, error) {
	return a.total.Get(ctx).Euros + a.moved.Get(ctx).Euros, nil
}

// final has the second version of the state, in which a field keeps its name and type, but counts the amounts as debts.
type final struct {
	books
	moved pawl.Value[total]
}

type (
	firstVersion  struct{ total, sum, moved total }
	secondVersion struct{ moved total }
)

func (t total) negated() total { return total{-t.Euros, -t.Yen} }

func registerFinal(app *pawl.App, opts ...pawl.TypeOption) {
	pawl.Register[final](app, append(opts, pawl.Convert(2, func(old firstVersion) (secondVersion, error) {
		return secondVersion{total{old.total.Euros + old.sum.Euros + old.moved.Euros, old.total.Yen + old.sum.Yen + old.moved.Yen}.negated()}, nil
	}))...)
}

func (a *final) Deposit(ctx context.Context, d deposit) (pawl.None, error) {
	a.moved.Update(ctx, total.negated)
	defer a.moved.Update(ctx, total.negated)
	return a.book(ctx, &a.moved, d)
}

func (a *final) Euros(ctx context.Context, _ pawl.None) (int, error) {
	return -a.moved.Get(ctx).Euros, nil
}

// statement is all that an account has stored.
type statement struct {
	Total   total
	Entries map[string]entry
	Notes   map[string]int
}

func (a *final) Statement(ctx context.Context, _ pawl.None) (s statement, err error) {
	s.Total = a.moved.Get(ctx).negated()
	if s.Entries, err = all(ctx, &a.entries); err == nil {
		s.Notes, err = all(ctx, &a.notes)
	}
	return s, err
}

func all[V any](ctx context.Context, m *pawl.Map[string, V]) (map[string]V, error) {
	found := map[string]V{}
	for e, err := range m.From(ctx, "") {
		if err != nil {
			return nil, err
		}
		found[e.Key] = e.Value
	}
	return found, nil
}

// The methods as the clients of any release call them.
type (
	account interface {
		Audit(ctx context.Context, _ pawl.None) (pawl.None, error)
		Euros(ctx context.Context, _ pawl.None) (int, error)
	}
	takesEuros interface {
		Deposit(ctx context.Context, d euroDeposit) (pawl.None, error)
	}
	takesCurrencies interface {
		Deposit(ctx context.Context, d deposit) (pawl.None, error)
	}
)

func refOf[A any](id string) pawl.Ref[A] { return pawl.Ref[A]{Type: "account", ID: id} }

type release struct {
	name          string
	hasCurrencies bool
	register      func(*pawl.App, ...pawl.TypeOption)
}

// releases are in the order in which they first appear. The last one can read everything.
var releases = []release{
	{"base", false, pawl.Register[base]},
	{"noted", false, pawl.Register[noted]},
	{"yen", true, pawl.Register[yen]},
	{"renamed", true, pawl.Register[renamed]},
	{"moving", true, pawl.Register[moving]},
	{"declared", true, pawl.Register[declared]},
	{"final", true, registerFinal},
}

func (r release) send(ctx context.Context, id string, d deposit, delay time.Duration) error {
	if r.hasCurrencies {
		return pawl.Tell(ctx, refOf[takesCurrencies](id), takesCurrencies.Deposit, d, pawl.After(delay))
	}
	return pawl.Tell(ctx, refOf[takesEuros](id), takesEuros.Deposit, euroDeposit{d.Key, d.Cents}, pawl.After(delay))
}
