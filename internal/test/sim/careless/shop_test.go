package careless

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const (
	order  pawl.Workflow[string, string] = "order"
	parcel pawl.Workflow[string, string] = "parcel"
)

// inRace ends the name of a question that races a timer.
const inRace = " in time"

var errDeclined = errors.New("declined")

func init() { pawl.RegisterError("declined", errDeclined) }

type clerk struct{}

func (*clerk) Note(_ context.Context, name string) (string, error) { return name, nil }
func (*clerk) Look(_ context.Context, name string) (string, error) { return name, nil }

// release is a build of the application, which interprets a program.
type release struct {
	code    block
	witness *witness
}

func (r release) register(app *pawl.App) {
	pawl.RegisterFunc(app, func(string) *clerk { return &clerk{} }, pawl.ReadOnly((*clerk).Look))
	pawl.RegisterWorkflow(app, parcel, func(ctx context.Context, name string) (string, error) {
		return name, pawl.Sleep(ctx, "ship", time.Hour)
	})
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, id string) (string, error) {
		b := &branch{file: r.witness.fileOf(id), way: way{}}
		err := b.perform(ctx, r.code)
		if !dispatch.From(ctx).Rehearsed() {
			b.file.ends(b.way)
		}
		return id, err
	})
}

// branch is a sequence of steps in an attempt.
type branch struct {
	file *file
	way  way      // of the whole attempt
	last []string // the steps that precede the next step
}

// took is called when Pawl has let a step begin.
func (b *branch) took(ctx context.Context, name string) {
	if b.way[name], b.last = b.last, []string{name}; !dispatch.From(ctx).Rehearsed() && dispatch.From(ctx).Check() == nil {
		b.file.begins(name)
	}
}

func (b *branch) perform(ctx context.Context, code block) error {
	for _, s := range code {
		if s.verb == leave {
			break
		}
		if err := b.step(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

func (b *branch) either(ctx context.Context, s step, first bool) error {
	if first {
		return b.perform(ctx, s.blocks[0])
	}
	return b.perform(ctx, s.blocks[1])
}

func (b *branch) step(ctx context.Context, s step) (err error) {
	switch to := pawl.Actor[*clerk](b.file.id + s.name); s.verb {
	case patched:
		return b.either(ctx, s, pawl.Patched(ctx, s.name))
	case approve, presume:
		return b.approve(ctx, s)
	case race, outwait:
		return b.race(ctx, s)
	case both:
		return b.both(ctx, s)
	case agent:
		return b.agent(ctx, s)
	case guard:
		err = b.perform(ctx, s.blocks[0])
		return errors.Join(err, pawl.CleanUp(ctx, func(ctx context.Context) error { return b.perform(ctx, s.blocks[1]) }))
	case sleep:
		_, err = b.timer(ctx, s.name).Wait(ctx)
		return err
	case tell:
		err = pawl.Tell(ctx, to, (*clerk).Note, s.name, pawl.KeepStep)
	case call:
		_, err = pawl.Call(ctx, to, (*clerk).Note, s.name, pawl.KeepStep)
	case read:
		_, err = pawl.Call(ctx, to, (*clerk).Look, s.name)
	case child:
		_, err = pawl.Delegate(ctx, s.name, parcel.Ref(b.file.id+s.name), parcel.Run, s.name).Wait(ctx)
	default:
		_, err = pawl.ActOn(ctx, s.name, b.file.partner(s.verb), s.name, pawl.KeepStep)
		if errors.Is(err, errDeclined) { // the next attempt does not come to this read
			_, _ = pawl.Call(ctx, to, (*clerk).Look, s.name)
			return pawl.RetryAfter(err, time.Minute)
		}
	}
	b.took(ctx, s.name)
	return err
}

func (b *branch) timer(ctx context.Context, name string) *pawl.Question[pawl.None] {
	q := pawl.Timer(ctx, name, pawl.After(100*time.Minute))
	b.took(ctx, name)
	return q
}

func (b *branch) ask(ctx context.Context, name string) *pawl.Question[bool] {
	q := pawl.Ask[bool](ctx, name, nil)
	b.took(ctx, name)
	return q
}

func (b *branch) approve(ctx context.Context, s step) error {
	q, yes := b.ask(ctx, s.name), true
	err := b.perform(ctx, s.blocks[0])
	if err == nil && s.verb == approve {
		yes, err = q.Wait(ctx)
		b.took(ctx, s.name+" answered")
	}
	if err != nil || !yes {
		return err
	}
	return b.perform(ctx, s.blocks[1])
}

func (b *branch) race(ctx context.Context, s step) error {
	parts := []pawl.Awaitable{b.timer(ctx, s.name)}
	if s.verb == race {
		parts = append(parts, b.ask(ctx, s.name+inRace))
	}
	first, err := pawl.Any(ctx, parts...)
	if err != nil {
		return err
	}
	return b.either(ctx, s, first != parts[0])
}

func (b *branch) both(ctx context.Context, s step) error {
	g := pawl.Branches[[]string](ctx, 0)
	for _, code := range s.blocks {
		inner := *b
		g.Go(func(ctx context.Context) ([]string, error) {
			err := inner.perform(ctx, code)
			return inner.last, err
		})
	}
	lasts, err := g.Wait()
	b.last = slices.Concat(lasts...)
	return err
}

func (b *branch) agent(ctx context.Context, s step) error {
	if _, err := dispatch.From(ctx).Run().BeginAgentRun(s.name, "support", "prompt", "prompt", false); err != nil {
		return err
	}
	tool := block{{verb: act, name: s.name + "/tool 1 refund"}}
	return b.perform(ctx, block{{verb: act, name: s.name + "/model 1"}, {verb: approve, name: s.name, blocks: [2]block{nil, tool}}})
}
