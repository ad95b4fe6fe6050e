package untidy

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
)

// habits has the ids of the runs. Each says how the second release of the shop differs from the first, or from itself in each replay.
var habits = []string{"same", "removed-sleep", "removed-effect", "renamed-effect", "added-effect", "skipped-wait", "clock-in-input", "clock-in-subject"}

const order pawl.Workflow[string, string] = "order"

const century = 100 * 365 * 24 * time.Hour

type shop struct {
	release int

	mu      sync.Mutex
	effects map[string][]string // by habit
}

// Register is an actor that takes notes.
type Register struct{ shop *shop }

func (r *Register) Note(ctx context.Context, _ time.Time) (pawl.None, error) {
	return pawl.None{}, r.shop.do(ctx, "clock-in-input", "note")
}

func (s *shop) register(app *pawl.App) {
	pawl.RegisterFunc(app, func(string) *Register { return &Register{s} })
	pawl.RegisterWorkflow(app, order, s.order, pawl.Keep(century))
}

func (s *shop) do(ctx context.Context, habit, effect string) error {
	_, err := pawl.Act(ctx, effect, func(context.Context) (pawl.None, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.effects[habit] = append(s.effects[habit], effect)
		return pawl.None{}, nil
	})
	return err
}

func (s *shop) effectsOf(habit string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.effects[habit])
}

func (s *shop) order(ctx context.Context, habit string) (string, error) {
	if err := s.do(ctx, habit, "charge"); err != nil {
		return "", err
	}
	if err := s.differ(ctx, habit); err != nil {
		return "", err
	}
	for _, event := range []string{"packed", "collected"} {
		if _, err := pawl.Receive[bool](ctx, event); err != nil {
			return "", err
		}
	}
	return "shipped", s.do(ctx, habit, "ship")
}

func (s *shop) differ(ctx context.Context, habit string) (err error) {
	now := time.Now() //nolint:forbidigo // the mistake that two of the runs have
	switch isFirst := s.release == 1; {
	case habit == "removed-sleep" && isFirst:
		err = pawl.Sleep(ctx, "pause", time.Millisecond)
	case habit == "removed-effect" && isFirst, habit == "renamed-effect" && isFirst, habit == "added-effect" && !isFirst:
		err = s.do(ctx, habit, "mail")
	case habit == "renamed-effect":
		err = s.do(ctx, habit, "letter")
	case habit == "skipped-wait" && isFirst:
		_, err = pawl.Receive[bool](ctx, "approved")
	case habit == "clock-in-input":
		_, err = pawl.Call(ctx, pawl.Actor[*Register]("main"), (*Register).Note, now)
	case habit == "clock-in-subject":
		err = pawl.Ask[bool](ctx, "gift", now).Close(ctx)
	}
	return cmp.Or(err, ctx.Err())
}
