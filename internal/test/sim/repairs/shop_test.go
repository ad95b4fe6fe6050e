package repairs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl"
)

const (
	order  pawl.Workflow[task, pawl.None]    = "order"
	refund pawl.UndoFunc[request, pawl.None] = "refund"
)

// shop is a release of the application, which interprets programs.
type shop struct {
	partner      *partner
	words        *phrasing
	mended       map[string]bool // nil in the first release
	firstWords   map[string]bool // the mails whose new words are rolled back
	declaresOnce bool            // the calls of methods are declared
	declaresAll  bool
	keepsBooks   bool // a bookkeeper runs each method in place of a clerk
}

// task is the input of a run or a method.
type task struct {
	Block  block
	Server string
	Clerk  string // the actor of a method

	// MayBeAbandoned is true in a branch that another branch may end. Its callees and children then outlive its clean-up, also on a calm day.
	MayBeAbandoned bool
}

func (s *shop) register(app *pawl.App) {
	pawl.DefaultPolicy(app, pawl.Backoff{Attempts: 2})
	pawl.RegisterWorkflow(app, order, s.invoke)
	pawl.RegisterFunc(app, func(string) *clerk { return &clerk{shop: s} })
	pawl.RegisterFunc(app, func(string) *bookkeeper { return &bookkeeper{shop: s} })
	pawl.RegisterFunc(app, func(string) *account { return new(account) })
	pawl.RegisterUndo(app, refund, func(_ context.Context, r request, key string, _ *pawl.None) error {
		s.partner.refund(key, r)
		return nil
	})
}

// clerk has no durable fields, so a method that fails after an effect is parked, and its caller gets the error.
type clerk struct{ shop *shop }

func (c *clerk) Work(ctx context.Context, t task) (pawl.None, error) { return c.shop.invoke(ctx, t) }

type account struct{ Debits pawl.Value[int] }

func (a *account) Debit(ctx context.Context, _ pawl.None) (pawl.None, error) {
	a.Debits.Set(ctx, a.Debits.Get(ctx)+1)
	return pawl.None{}, nil
}

func (s *shop) invoke(ctx context.Context, t task) (pawl.None, error) {
	err := s.perform(ctx, t)
	if s.isFailure(err) || t.Clerk != "" && errors.Is(err, pawl.ErrParked) {
		s.partner.with(func() { s.partner.hasFailed = true })
	}
	return pawl.None{}, err
}

// isFailure reports whether an error sends the undos of the invocation that returns it.
func (s *shop) isFailure(err error) bool {
	_, isMistake := errors.AsType[plainError](err)
	return isMistake || slices.ContainsFunc([]error{s.words.declined, s.words.vetoed, pawl.ErrCanceled}, func(x error) bool { return errors.Is(err, x) })
}

type plainError string

func (e plainError) Error() string { return string(e) }

// meetBug returns the error of a bug, or panics, unless this release has mended the bug.
func (s *shop) meetBug(x step) error {
	s.partner.with(func() { s.partner.met[x.name()] = true })
	switch {
	case s.mended[x.name()]:
		return nil
	case x.Verb == mistake:
		return plainError(s.words.say(x.name()))
	case x.Verb == veto:
		return s.words.vetoed
	}
	panic(s.words.say(x.name()))
}

func (s *shop) perform(ctx context.Context, t task) error {
	for _, x := range t.Block {
		if err := s.step(ctx, x, t); err != nil {
			return err
		}
	}
	return nil
}

func (s *shop) step(ctx context.Context, x step, t task) (err error) {
	inner := task{Server: t.Server, MayBeAbandoned: t.MayBeAbandoned}
	if t.MayBeAbandoned && x.Verb != branches {
		inner.Server = ""
	}
	if x.Blocks != nil {
		inner.Block = x.Blocks[0]
	}
	switch x.Verb {
	case sleep:
		return pawl.Sleep(ctx, x.name(), 30*time.Minute)
	case bug, mistake, veto:
		return s.meetBug(x)
	case loop:
		return s.loop(ctx, x, inner)
	case fallBack:
		return s.fallBack(ctx, x, t.Server)
	case debit:
		_, err = pawl.Call(ctx, pawl.Actor[*account](x.name()), (*account).Debit, pawl.None{}, s.callOptions(x, t)...)
	case call, tail, delegate:
		return s.callClerk(ctx, x, t, inner)
	case child:
		_, err = s.startChild(ctx, x.name(), inner).Wait(ctx)
	case batch:
		return s.batch(ctx, x, inner)
	case branches:
		return s.branch(ctx, x, inner)
	case server:
		return s.withServer(ctx, x, t.MayBeAbandoned)
	default:
		return s.act(ctx, x, t.Server)
	}
	return err
}

func (s *shop) act(ctx context.Context, x step, server string) error {
	name, r := x.name(), request{What: x.name(), Server: server, Trouble: x.Trouble}
	if (x.Trouble == reworded || x.Style == changes) && s.mended != nil && !s.firstWords[name] {
		r.Text = " in other words"
	}
	if x.Style == sharesNames || x.Style == lacksInput {
		name = string(x.Verb)
	}
	var options []pawl.ActOption
	switch {
	case x.Verb == pay:
		options = append(options, refund.Undo())
	case !s.declares(x):
	case mayRepeat(name):
		options = append(options, pawl.RepeatStep)
	default:
		options = append(options, pawl.KeepStep)
	}
	send := func(ctx context.Context, r request) (pawl.None, error) {
		err := s.partner.receive(pawl.StepID(ctx), r)
		if err != nil && !errors.Is(err, s.words.unavailable) {
			err = pawl.HoldsForKey(err)
		}
		return pawl.None{}, err
	}
	if x.Style == lacksInput {
		_, err := pawl.Act(ctx, name, func(ctx context.Context) (pawl.None, error) { return send(ctx, r) }, options...)
		return err
	}
	_, err := pawl.ActOn(ctx, name, send, r, options...)
	return err
}

func (s *shop) declares(x step) bool { return x.Declares&1 != 0 || s.declaresAll }

// delegateOptions declares a delegate once an error has asked for that.
func (s *shop) delegateOptions(name string) []pawl.TellOption {
	switch {
	case !s.declaresAll:
		return nil
	case mayRepeat(name):
		return []pawl.TellOption{pawl.RepeatStep}
	}
	return []pawl.TellOption{pawl.KeepStep}
}

func (s *shop) callOptions(x step, t task) (options []pawl.CallOption) {
	if t.Clerk != "" && x.Style != withoutOnce {
		options = append(options, pawl.Once(x.name()))
	}
	if s.declares(x) || t.Clerk != "" && s.declaresOnce {
		options = append(options, pawl.KeepStep)
	}
	return options
}

func (s *shop) callClerk(ctx context.Context, x step, t, inner task) (err error) {
	if inner.Clerk = x.name(); x.Style == sameActor {
		inner.Clerk = cmp.Or(t.Clerk, inner.Clerk)
	}
	if s.keepsBooks {
		err = reach(ctx, s, (*bookkeeper).Work, x, t, inner)
	} else {
		err = reach(ctx, s, (*clerk).Work, x, t, inner)
	}
	switch {
	case !errors.Is(err, pawl.ErrParked):
		return err
	case x.Style == catches:
		return nil
	case x.Style == givesUp:
		return s.words.declined
	case x.Style == logs:
		_ = s.act(ctx, step{ID: x.ID, Verb: "log"}, "")
	}
	return s.words.wrap(x.name(), err)
}

// reach runs a method in the way that the verb of x names.
func reach[A any](ctx context.Context, s *shop, work func(*A, context.Context, task) (pawl.None, error), x step, t, inner task) (err error) {
	switch to := pawl.Actor[*A](inner.Clerk); x.Verb {
	case tail:
		_, err = pawl.TailCall(ctx, to, work, inner)
	case delegate:
		_, err = pawl.Delegate(ctx, x.name(), to, work, inner, s.delegateOptions(x.name())...).Wait(ctx)
	default:
		_, err = pawl.Call(ctx, to, work, inner, s.callOptions(x, t)...)
	}
	return err
}

func (s *shop) startChild(ctx context.Context, name string, t task) *pawl.Question[pawl.None] {
	return pawl.Delegate(ctx, name, order.Ref(name), order.Run, t, s.delegateOptions(name)...)
}

func (s *shop) batch(ctx context.Context, x step, inner task) error {
	var waits []func(context.Context) (pawl.None, error)
	for i, b := range x.Blocks {
		inner.Block = b
		waits = append(waits, s.startChild(ctx, fmt.Sprint(x.name(), "-", i), inner).Wait)
	}
	for _, wait := range waits {
		if _, err := wait(ctx); err != nil && !errors.Is(err, s.words.rejected) {
			return err
		}
	}
	return nil
}

func (s *shop) branch(ctx context.Context, x step, inner task) error {
	g := pawl.Branches[pawl.None](ctx, 0)
	var first error
	var panicked any
	for _, b := range x.Blocks {
		g.Go(func(ctx context.Context) (_ pawl.None, err error) {
			if x.Style == patiently {
				defer func() { first, panicked, err = cmp.Or(first, err), cmp.Or(panicked, recover()), nil }()
			}
			return pawl.None{}, s.perform(ctx, task{Block: b, Server: inner.Server, MayBeAbandoned: inner.MayBeAbandoned || x.Style != patiently})
		})
	}
	_, err := g.Wait()
	if panicked != nil {
		panic(panicked)
	}
	return cmp.Or(err, first)
}

func (s *shop) withServer(ctx context.Context, x step, mayBeAbandoned bool) error {
	part := func(ctx context.Context, v verb, bit int, inChild bool) error {
		a := step{ID: x.ID, Verb: v, Declares: x.Declares >> bit, Style: x.Style}
		if !inChild {
			return s.act(ctx, a, x.name())
		}
		_, err := s.startChild(ctx, a.name(), task{Block: block{a}, Server: x.name()}).Wait(ctx)
		return err
	}
	if x.Style == logs {
		defer func() { _ = s.act(ctx, step{ID: x.ID, Verb: "log", Declares: x.Declares}, "") }()
	}
	defer func() {
		_ = pawl.CleanUp(ctx, func(ctx context.Context) error { return part(ctx, "delete", 3, x.Style == childDeletes) })
	}()
	if err := part(ctx, "create", 0, false); err != nil {
		return err
	}
	if err := part(ctx, "firewall", 1, x.Style == childGuards && !mayBeAbandoned); err != nil {
		return err
	}
	if err := s.perform(ctx, task{Block: x.Blocks[0], Server: x.name(), MayBeAbandoned: mayBeAbandoned}); err != nil {
		return err
	}
	return part(ctx, "work", 2, false)
}
