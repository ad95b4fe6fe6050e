package unattended

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
)

const (
	order  pawl.Workflow[task, string]    = "order"
	refund pawl.UndoFunc[payment, string] = "refund"
)

var errDeclined, errGivenUp = errors.New("declined"), errors.New("given up")

func init() {
	pawl.RegisterError("declined", errDeclined)
	pawl.RegisterError("given_up", errGivenUp)
}

// declarations has what a program tells Pawl.
type declarations struct {
	policy      pawl.Backoff
	holdsForKey bool
}

var asTaught = declarations{pawl.Backoff{Timeout: 10 * time.Second}, true}

// shop is a release of the application, which interprets programs.
type shop struct {
	declarations
	provider *provider
	hasBugs  bool
}

// task is the input of a run or a method.
type task struct {
	Block block
	Story string // before a tail call
	Told  bool   // nobody would get an error
}

func (s *shop) register(app *pawl.App) {
	pawl.DefaultPolicy(app, s.policy)
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, t task) (string, error) {
		return s.perform(ctx, t, func(next task) (string, error) { return pawl.TailSelf(ctx, order.Run, next) })
	}, pawl.Keep(100*keyMemory))
	pawl.RegisterFunc(app, func(string) *clerk { return &clerk{shop: s} })
	pawl.RegisterUndo(app, refund, func(ctx context.Context, p payment, _ string, receipt *string) error {
		if receipt == nil {
			return pawl.Final(errors.New("the provider cannot cancel a key"))
		}
		_, err := s.send(ctx, payment{What: "refund " + *receipt, HasBug: p.UndoHasBug})
		return err
	})
}

type clerk struct {
	shop  *shop
	Tasks pawl.Value[int]
}

const clerks = 2

func clerkOf(n int) pawl.Ref[*clerk] { return pawl.Actor[*clerk](fmt.Sprint(n % clerks)) }

func (c *clerk) Work(ctx context.Context, t task) (string, error) {
	c.Tasks.Set(ctx, c.Tasks.Get(ctx)+1)
	story, err := c.shop.perform(ctx, t, func(next task) (string, error) { return pawl.TailSelf(ctx, (*clerk).Work, next) })
	if t.Told && isRefusal(err) {
		return "", nil
	}
	return story, err
}

func isRefusal(err error) bool { return errors.Is(err, errDeclined) || errors.Is(err, errGivenUp) }

// perform returns the story of a block: the results of its steps.
func (s *shop) perform(ctx context.Context, t task, tailCall func(task) (string, error)) (string, error) {
	for _, x := range t.Block {
		if x.Verb == tail {
			t.Block = x.Blocks[0]
			return tailCall(t)
		}
		result, err := s.step(ctx, x)
		if x.Catches && x.Verb != giveUp && isRefusal(err) {
			if result, err = "refused", nil; x.Verb == pay && x.Blocks != nil {
				result, err = s.perform(ctx, task{Block: x.Blocks[0]}, nil)
			}
		}
		if err != nil {
			return "", err
		}
		t.Story += fmt.Sprintf("(%d %s)", x.ID, result)
	}
	return t.Story, nil
}

func (s *shop) step(ctx context.Context, x step) (string, error) {
	name := fmt.Sprint(x.Verb, x.ID)
	p := payment{What: name, Declined: x.Declined, Reads: x.Verb == read, HasBug: x.HasBug && x.ID%2 == 0, UndoHasBug: x.HasBug}
	switch x.Verb {
	case pay:
		if x.HasUndo {
			return pawl.ActOn(ctx, name, s.send, p, refund.Undo())
		}
		if x.Stays {
			return pawl.ActOn(ctx, name, s.send, p, pawl.KeepStep)
		}
		return pawl.ActOn(ctx, name, s.send, p)
	case read:
		return pawl.ActOn(ctx, name, s.send, p, pawl.ReadStep)
	case sleep:
		return "", pawl.Sleep(ctx, name, []time.Duration{time.Second, 5 * time.Minute, 2 * time.Hour, 30 * time.Hour}[x.ID%4])
	case call:
		return pawl.Call(ctx, clerkOf(x.ID), (*clerk).Work, task{Block: x.Blocks[0]})
	case tell:
		return "", pawl.Tell(ctx, clerkOf(x.ID), (*clerk).Work, task{Block: x.Blocks[0], Told: true})
	case delegate:
		return pawl.Delegate(ctx, name, clerkOf(x.ID), (*clerk).Work, task{Block: x.Blocks[0]}).Wait(ctx)
	case child:
		return order.Delegate(ctx, name, task{Block: x.Blocks[0]}).Wait(ctx)
	case branches:
		return s.branch(ctx, x.Blocks)
	case giveUp:
		return "", errGivenUp
	}
	if s.hasBugs {
		panic("a bug in the workflow")
	}
	return "", nil
}

// branch lets no refusal end the other branches, since their effects would then depend on the timing.
func (s *shop) branch(ctx context.Context, blocks []block) (string, error) {
	g := pawl.Branches[string](ctx, 0)
	for _, b := range blocks {
		g.Go(func(ctx context.Context) (string, error) {
			story, err := s.perform(ctx, task{Block: b}, nil)
			if isRefusal(err) {
				return "refused", nil
			}
			return story, err
		})
	}
	stories, err := g.Wait()
	return strings.Join(stories, "|"), err
}

func (s *shop) send(ctx context.Context, p payment) (string, error) {
	receipt, err := s.provider.request(ctx, pawl.StepID(ctx), p)
	if s.hasBugs && p.HasBug {
		panic("a bug behind the request")
	}
	if errors.Is(err, errUnauthorized) {
		return "", pawl.NotDone(err)
	}
	if errors.Is(err, errDeclined) && s.holdsForKey && !p.Reads {
		err = pawl.HoldsForKey(err)
	}
	return receipt, err
}
