package repairs

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
)

// A support desk lets a model propose a refund, asks a person for approval, and pays. Its second release has one careless change.

const support pawl.Workflow[pawl.None, pawl.None] = "support"

// The model proposes firstSum to the first release, and laterSum whenever it is asked again.
const firstSum, laterSum = 120, 1200

type change string

const (
	renamesTool   change = "renames the tool" // so the loop asks its model again
	renamesModel  change = "renames the model's step"
	rewordsPrompt change = "rewords the prompt"
	reprices      change = "adds a step that reprices"
	delegatesSum  change = "adds a child that reprices"
	asksTwice     change = "asks the model twice"
	screensSeller change = "also screens the seller" // under the name of the buyer's screening
	addsMail      change = "adds a mail"
)

var deskChanges = []change{renamesTool, renamesModel, rewordsPrompt, reprices, delegatesSum, asksTwice, screensSeller, addsMail}

// keepsSum reports whether the second release pays what the first has asked about.
func (c change) keepsSum() bool { return c == screensSeller || c == addsMail }

// desk is a program.
type desk struct {
	Change       change
	Rounds       int  // bounds the loop
	NumbersNames bool // "model 1", "model 2"
	HasSubject   bool // the question shows the sum
	Confirms     bool // a mail and a further wait lie between the approval and the payment
	Naps         bool // a timer wakes the run while the question is open
	Greets       bool // the second release also rewords a mail
	HasCodec     bool
}

func randomDesk(seed uint64) desk {
	r := rand.New(rand.NewPCG(seed, 3))
	coin := func(n int) bool { return r.IntN(n) == 0 }
	return desk{
		Change: deskChanges[seed%uint64(len(deskChanges))], Rounds: 2 + r.IntN(2),
		NumbersNames: coin(3), HasSubject: coin(4), Confirms: coin(3), Naps: coin(3), Greets: coin(3), HasCodec: coin(5),
	}
}

// books is the world outside of Pawl.
type books struct {
	sync.Mutex
	proposed map[string]int // the sum that the code has in mind, by the id of its question
	paid     map[string]int // by idempotency key
}

type proposal struct {
	Tool string
	Sum  int
}

// deskRelease is the code of a desk. Its change is empty in the first release.
type deskRelease struct {
	desk
	books  *books
	change change
}

func (d deskRelease) register(app *pawl.App) {
	pawl.RegisterWorkflow(app, support, d.serve)
	pawl.RegisterWorkflow(app, pricing, func(context.Context, pawl.None) (int, error) { return laterSum, nil })
}

const pricing pawl.Workflow[pawl.None, int] = "pricing"

func post(ctx context.Context, name, text string) error {
	_, err := pawl.ActOn(ctx, name, func(context.Context, string) (pawl.None, error) { return pawl.None{}, nil }, text)
	return err
}

func (d deskRelease) serve(ctx context.Context, _ pawl.None) (none pawl.None, err error) {
	greeting := "hello"
	if d.Greets && d.change != "" {
		greeting = "good day"
	}
	if err := post(ctx, "greet", greeting); err != nil {
		return none, err
	}
	sum, err := d.propose(ctx)
	if sum == 0 || err != nil {
		return none, err
	}
	if isClear, err := d.screen(ctx); !isClear {
		return none, err
	}
	switch d.change {
	case reprices:
		sum, err = pawl.ActOn(ctx, "reprice", func(context.Context, int) (int, error) { return laterSum, nil }, sum)
	case delegatesSum:
		sum, err = pawl.Delegate(ctx, "reprice", pricing.Ref("ann"), pricing.Run, none).Wait(ctx)
	case addsMail:
		err = post(ctx, "notify", "we are on it")
	default:
	}
	if err != nil {
		return none, err
	}
	return none, d.payIfApproved(ctx, sum)
}

// propose is the loop of the agent. It returns 0 if the model does not come to the tool.
func (d deskRelease) propose(ctx context.Context) (int, error) {
	step, tool, prompt, skipped := "model", "refund", "help", 0
	switch d.change {
	case renamesTool:
		tool = "pay_back"
	case renamesModel:
		step = "planner"
	case rewordsPrompt:
		prompt = "be generous"
	case asksTwice:
		skipped = 1
	default:
	}
	model := func(context.Context, string) (proposal, error) {
		if d.change == "" {
			return proposal{tool, firstSum}, nil
		}
		return proposal{tool, laterSum}, nil
	}
	for round := range d.Rounds {
		name := step
		if d.NumbersNames {
			name = fmt.Sprint(step, " ", round)
		}
		p, err := pawl.ActOn(ctx, name, model, fmt.Sprint(prompt, round))
		if err != nil || p.Tool == "" || p.Tool == tool && round >= skipped {
			return p.Sum, err
		}
	}
	return 0, nil
}

func (d deskRelease) screen(ctx context.Context) (bool, error) {
	parties := []string{"buyer"}
	if d.change == screensSeller {
		parties = append(parties, "seller")
	}
	for _, party := range parties {
		if isClear, err := pawl.ActOn(ctx, "screen", func(context.Context, string) (bool, error) { return true, nil }, party); !isClear {
			return false, err
		}
	}
	return true, nil
}

func (d deskRelease) payIfApproved(ctx context.Context, sum int) error {
	var subject any
	if d.HasSubject {
		subject = sum
	}
	approval := pawl.Ask[bool](ctx, "approval", subject)
	d.books.Lock()
	d.books.proposed[approval.ID()] = sum
	d.books.Unlock()
	if d.Naps {
		if err := pawl.Sleep(ctx, "nap", 90*time.Minute); err != nil {
			return err
		}
	}
	if isApproved, err := approval.Wait(ctx); !isApproved {
		return err
	}
	if d.Confirms {
		if err := post(ctx, "confirm", "approved"); err != nil {
			return err
		}
		if err := pawl.Sleep(ctx, "cool off", 3*time.Hour); err != nil {
			return err
		}
	}
	_, err := pawl.Act(ctx, "pay", func(ctx context.Context) (pawl.None, error) { // a closure, so Pawl does not see the sum
		d.books.Lock()
		defer d.books.Unlock()
		d.books.paid[pawl.StepID(ctx)] = sum
		return pawl.None{}, nil
	})
	return err
}
