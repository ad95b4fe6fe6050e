package unkind

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
)

const (
	order    pawl.Workflow[task, string]    = "order"
	takeBack pawl.UndoFunc[request, string] = "take-back"
)

var errDeclined = errors.New("declined")

func init() { pawl.RegisterError("declined", errDeclined) }

// declarations has what a program tells Pawl.
type declarations struct {
	atMostOnce pawl.ActOption
	notDone    func(error) error
}

var asTaught = declarations{pawl.AtMostOnce, pawl.NotDone}

// shop is a release of the application, which interprets programs.
type shop struct {
	*partners
	hasBug bool
	isOld  bool // it is from before the declaration of its posts
}

// task is the input of a run or a method.
type task struct {
	Block   block
	IsOrder bool
}

var twice = pawl.Backoff{Attempts: 2}

func (s shop) register(app *pawl.App) {
	if s.hasPolicy {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: timeout})
	}
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, t task) (string, error) {
		next, err := s.perform(ctx, t)
		if next != nil {
			return pawl.TailSelf(ctx, order.Run, *next)
		}
		return "", err
	}, twice)
	pawl.RegisterFunc(app, func(string) *clerk { return &clerk{s} }, twice)
	pawl.RegisterUndo(app, takeBack, func(_ context.Context, _ request, key string, receipt *string) error {
		s.takeBack(key, receipt != nil)
		return nil
	})
}

type clerk struct{ shop shop }

func (c *clerk) Work(ctx context.Context, t task) (string, error) {
	next, err := c.shop.perform(ctx, t)
	if next != nil {
		return pawl.TailSelf(ctx, (*clerk).Work, *next)
	}
	return "", err
}

// perform returns the input of a tail call, or nil.
func (s shop) perform(ctx context.Context, t task) (*task, error) {
	for _, x := range t.Block {
		if x.Verb == tail {
			return &task{x.Blocks[0], t.IsOrder}, nil
		}
		if err := s.step(ctx, x, t.IsOrder); x.Handles && errors.Is(err, errDeclined) {
			return nil, pawl.Retry(err)
		} else if err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func (s shop) step(ctx context.Context, x step, ofOrder bool) (err error) {
	switch name := fmt.Sprint(x.Verb, x.ID); x.Verb {
	case charge:
		return s.act(ctx, request{What: name, OfOrder: ofOrder}, takeBack.Undo())
	case post:
		return s.post(ctx, name, x)
	case check:
		_, err = pawl.ActOn(ctx, name, s.check, name, pawl.ReadStep)
	case sleep:
		err = pawl.Sleep(ctx, name, 3*time.Second)
	case call:
		_, err = pawl.Call(ctx, pawl.Actor[*clerk](name), (*clerk).Work, task{Block: x.Blocks[0]})
	case delegate:
		_, err = pawl.Delegate(ctx, name, pawl.Actor[*clerk](name), (*clerk).Work, task{Block: x.Blocks[0]}).Wait(ctx)
	case child:
		_, err = order.Delegate(ctx, name, task{Block: x.Blocks[0]}).Wait(ctx)
	case branches, race:
		return s.branch(ctx, x, ofOrder)
	case first:
		return s.first(ctx, name, x)
	case mirror:
		_, err = pawl.ActOn(ctx, name, s.mirror, name, pawl.RepeatStep)
	case cleanUp:
		_, err = s.perform(ctx, task{x.Blocks[0], ofOrder})
		return cmp.Or(err, pawl.CleanUp(ctx, func(ctx context.Context) error { return s.post(ctx, name, x) }))
	default:
		if s.hasBug {
			panic("a bug in the workflow")
		}
	}
	return err
}

func (s shop) branch(ctx context.Context, x step, ofOrder bool) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	g := pawl.Branches[*task](ctx, 0)
	for _, b := range x.Blocks {
		g.Go(func(ctx context.Context) (*task, error) { return s.perform(ctx, task{b, ofOrder}) })
	}
	if x.Verb == branches {
		_, err := g.Wait()
		return err
	}
	var ends []error
	for _, err := range g.Results() {
		stop()
		ends = append(ends, err)
	}
	if _, name, isNamed := strings.Cut(fmt.Sprint(ends[len(ends)-1]), `"`); isNamed && len(ends) > 1 { // the code drops the error of the loser
		name, _, _ = strings.Cut(name, `" is unconfirmed`)
		s.with(func() { s.known[name] = true })
	}
	return ends[0]
}

func (s shop) first(ctx context.Context, name string, x step) error {
	a, b := order.Delegate(ctx, name+"a", task{Block: x.Blocks[0]}), order.Delegate(ctx, name+"b", task{Block: x.Blocks[1]})
	winner, err := pawl.Any(ctx, a, b, pawl.Timer(ctx, name, pawl.After(time.Duration(1+x.ID%5)*time.Second)))
	if err != nil {
		return err
	}
	for i, child := range []*pawl.Question[string]{a, b} {
		if child == winner {
			_, err = child.Wait(ctx)
		} else {
			s.wantIdle(x.Blocks[i])
		}
	}
	return err
}

func (s shop) post(ctx context.Context, name string, x step) error {
	opts := []pawl.ActOption{pawl.Backoff{Timeout: timeout}}
	if !s.isOld {
		opts = append(opts, s.atMostOnce)
	}
	if x.HasUndo {
		opts = append(opts, takeBack.Undo())
	}
	err := s.act(ctx, request{What: name, IsPost: true}, opts...)
	if x.Handles && pawl.OutcomeUnknown(err) {
		s.with(func() { s.known[name] = true })
		return nil
	}
	return err
}

func (s shop) act(ctx context.Context, r request, opts ...pawl.ActOption) error {
	key, err := pawl.ActOn(ctx, r.What, func(ctx context.Context, r request) (string, error) {
		err := s.send(ctx, pawl.StepID(ctx), r, !s.isOld)
		if errors.Is(err, errTooMany) {
			err = s.notDone(err)
		}
		return pawl.StepID(ctx), err
	}, r, opts...)
	s.with(func() {
		if s.known[key] = true; pawl.OutcomeUnknown(err) && !s.kills {
			s.wrong(errNeedlessDoubt, err)
		}
	})
	return err
}
