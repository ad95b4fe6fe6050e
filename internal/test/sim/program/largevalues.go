package program

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/devtools/sim"
)

// The values of a program are short, so its workers are told to store each of them apart. The usual checks then show that no value is
// lost or changed. Each further violation begins with "chunks:".

// Apart says which workers store all values apart.
type Apart string

// The kinds. With SomeApart, a reference meets the same value in a record.
const (
	AllApart  Apart = "all"
	SomeApart Apart = "some"
)

// WithLargeValues lets two in five programs store their values apart. It returns the program.
func WithLargeValues(p *Program) *Program {
	p.Apart = map[uint64]Apart{1: AllApart, 3: SomeApart}[p.Seed%5]
	return p
}

// apartFrom returns dispatch.Config.ApartFrom for the worker with a number.
func (p *Program) apartFrom(number int) int {
	if p.Apart == AllApart || p.Apart == SomeApart && number%3 != 1 {
		return 1
	}
	return 0
}

// whole is a session whose reads have values in place of references.
type whole struct {
	engine.Session
	w *world
}

func (s whole) Load(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	fields, err := s.Session.Load(ctx, a)
	if err != nil {
		return nil, err
	}
	return engine.FetchFrom(ctx, s).Fields(fields)
}

func (s whole) Scan(ctx context.Context, a engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	fields, err := s.Session.Scan(ctx, a, field, from, limit)
	if err != nil {
		return nil, err
	}
	return engine.FetchFrom(ctx, s).Fields(fields)
}

func (s whole) Operator() engine.Operator { return wholeOperator{s.Session.Operator(), s} }

// fetch returns the Fetch for a list. It takes a short value from its reference where that value may be gone, and in a cluster, whose
// lists would otherwise take minutes.
func (s whole) fetch(ctx context.Context, mayBeGone bool) engine.Fetch {
	return func(value []byte) ([]byte, error) {
		if r, _ := large.Parse(value); (mayBeGone || s.w.p.Leaders) && r.Size > 0 && len(r.Head) == r.Size {
			return r.Head, nil
		}
		fetched, err := large.Fetch(ctx, s, value)
		switch {
		case mayBeGone && errors.Is(err, engine.ErrNotFound):
			return value, nil
		case errors.Is(err, engine.ErrNotFound), errors.Is(err, large.ErrDamaged):
			return nil, fmt.Errorf("chunks: a list has a value that is lost: %s", err.Error())
		}
		return fetched, err
	}
}

type wholeOperator struct {
	engine.Operator
	s whole
}

func (o wholeOperator) Invocation(ctx context.Context, id engine.ID) (engine.Info, error) {
	in, err := o.Operator.Invocation(ctx, id)
	if err == nil {
		err = o.s.fetch(ctx, in.Status.Over()).Info(&in)
	}
	return in, err
}

func (o wholeOperator) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) {
		for in, err := range o.Operator.Invocations(ctx, q) {
			if err == nil {
				err = o.s.fetch(ctx, in.Status.Over()).Info(&in)
			}
			if !yield(in, err) || err != nil {
				return
			}
		}
	}
}

func (o wholeOperator) Questions(ctx context.Context, q engine.AskQuery) (page []engine.Ask, next string, err error) {
	page, next, err = o.Operator.Questions(ctx, q)
	for i := 0; i < len(page) && err == nil; i++ {
		if page[i].Offer != nil {
			page[i].Offer = new(*page[i].Offer)
			page[i].Offer.Value, err = o.s.fetch(ctx, false)(page[i].Offer.Value)
		}
	}
	return page, next, err
}

// checkChunks is called when the processes of a program on one disk have ended. Each owner must have its chunks, and no chunk may
// outlive the erasure or the expiry of its owners.
func (w *world) checkChunks() error {
	if w.p.Apart == "" || w.p.Leaders {
		return nil
	}
	if w.p.Seed%2 == 0 {
		time.Sleep(2 * engine.DefaultKeep)
	}
	left, err := w.chunksAfterErasure()
	hasHeldResults := slices.ContainsFunc(w.p.Types, func(t Type) bool { return t.Name == parcelType }) // their runs have lapsed, and are in no list
	if left > 0 && err == nil && !hasHeldResults {
		err = fmt.Errorf("%d are left when each actor is erased", left)
	}
	if err != nil {
		return fmt.Errorf("chunks: %w", err)
	}
	return nil
}

// checkChunks requires of each leader that the owners have their chunks, and that the sweep will come to all others.
func (c *cluster) checkChunks() (err error) {
	for key := range c.processes.Range {
		p := key.(*process)
		if eng := p.joined.Load(); c.w.p.Apart != "" && eng != nil && !p.dead.Load() && p.life.Err() == nil {
			err = errors.Join(err, (*eng).(interface{ CheckChunks() error }).CheckChunks())
		}
	}
	if err != nil {
		return fmt.Errorf("chunks: %w", err)
	}
	return nil
}

func (w *world) chunksAfterErasure() (left int, _ error) {
	eng, err := sim.Open(w.disk, sim.Options{Options: programOptions, Durability: w.p.Durability, Settings: []string{"cycle=512KiB", "retain=0s"}})
	if err != nil {
		return 0, err
	}
	chunks := sim.ChunksOf(eng)
	if err = chunks.CheckChunks(); err == nil {
		err = eraseAll(eng)
	}
	if err == nil {
		time.Sleep(5 * large.Lease)
		left, err = chunks.StoredChunks()
		err = errors.Join(err, chunks.CheckChunks())
	}
	return left, errors.Join(err, eng.Close())
}

// valuesIn returns the text of a report, and the values to which it refers.
func (s whole) valuesIn(report []byte) (text string, _ error) {
	text = string(report)
	for r := range large.In(report) {
		value, err := s.fetch(context.Background(), false)(r.Encode())
		if err != nil {
			return "", err
		}
		text += " " + string(value)
	}
	return text, nil
}

// eraseAll erases each actor that has state, an invocation or an event.
func eraseAll(eng engine.Engine) error {
	ctx := context.Background()
	s, err := eng.Join(ctx, engine.Worker{Name: "operator"}, nil)
	if err != nil {
		return err
	}
	op, all := s.Operator(), map[engine.Actor]bool{}
	types, err := op.Types(ctx)
	for _, typ := range types {
		actors, unlisted := op.Actors(ctx, typ, "", 1<<20)
		for _, a := range actors {
			all[a] = true
		}
		err = errors.Join(err, unlisted)
	}
	for _, q := range []engine.Query{{}, {Since: time.Unix(1, 0)}, {Only: engine.KeptRuns}} {
		for in, unlisted := range op.Invocations(ctx, q) {
			if err = errors.Join(err, unlisted); unlisted == nil && in.Request.Actor.Check() == nil {
				all[in.Request.Actor] = true
			}
		}
	}
	offers, _, unlisted := engine.Offers(ctx, op, engine.AskQuery{Limit: 1 << 20})
	for _, o := range offers {
		all[o.Actor] = true
	}
	for _, a := range slices.SortedFunc(maps.Keys(all), func(x, y engine.Actor) int { return strings.Compare(x.String(), y.String()) }) {
		_, failed := engine.Erase(ctx, op, a)
		err = errors.Join(err, failed)
	}
	return errors.Join(err, unlisted, s.Leave(ctx))
}
