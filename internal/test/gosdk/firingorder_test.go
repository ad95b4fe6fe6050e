package gosdk

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	priceRun   pawl.Workflow[pawl.None, pawl.None] = "prices"
	priceChild pawl.Workflow[priceJob, pawl.None]  = "price child"
)

var errPriceWithdrawn = errors.New("the price is withdrawn")

func init() { pawl.RegisterError("price_withdrawn", errPriceWithdrawn) }

// priceJob is the work of one firing.
type priceJob struct {
	Way    string // selects its code in priceShop.do
	Minute int    // at which the firing was due
}

func (j priceJob) by(way string) priceJob { return priceJob{way, j.Minute} }

func (j priceJob) id() string { return j.Way + (time.Duration(j.Minute) * time.Minute).String() }

// priceShop is the world outside of a schedule that fires each minute.
type priceShop struct {
	*pawltest.World
	began time.Time

	mu                    sync.Mutex
	isDown                bool
	begun, tried, written []int // by the minutes of the firings
}

type priceClerk struct{ shop *priceShop }

func (c *priceClerk) Do(ctx context.Context, j priceJob) (pawl.None, error) { return c.shop.do(ctx, j) }

func inPriceShop(t *testing.T, way string, when pawl.Periodic, test func(*priceShop)) {
	t.Run(way, func(t *testing.T) {
		pawltest.Run(t, func(w *pawltest.World) {
			s := &priceShop{World: w, began: pawl.Now(w.Context()), isDown: true}
			w.Host(func(app *pawl.App) {
				pawl.RegisterFunc(app, func(string) *priceClerk { return &priceClerk{s} })
				pawl.RegisterWorkflow(app, priceChild, s.do)
				pawl.RegisterWorkflow(app, priceRun, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
					j := priceJob{way, int(pawl.Due(ctx).Sub(s.began).Round(time.Minute).Minutes())}
					if _, err := pawl.ActOn(ctx, "begin", s.begin, j.Minute); err != nil {
						return pawl.None{}, err
					}
					return s.do(ctx, j)
				})
			})
			s.set(when)
			test(s)
		})
	})
}

func (s *priceShop) set(when pawl.Periodic) {
	s.must(pawl.Schedule(s.Context(), priceRun.Ref("acme"), "s", priceRun.Run, pawl.None{}, when))
}

func (s *priceShop) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *priceShop) begin(_ context.Context, minute int) (pawl.None, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun = append(s.begun, minute)
	return pawl.None{}, nil
}

func (s *priceShop) write(_ context.Context, minute int) (pawl.None, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.tried, minute) {
		s.tried = append(s.tried, minute)
	}
	if s.isDown {
		return pawl.None{}, errors.New("the shop is down")
	}
	s.written = append(s.written, minute)
	return pawl.None{}, nil
}

// do writes the price, or waits, in the way that the job names.
func (s *priceShop) do(ctx context.Context, j priceJob) (none pawl.None, err error) {
	clerk := pawl.Actor[*priceClerk](j.id())
	switch j.Way {
	case "action":
		return pawl.ActOn(ctx, "write", s.write, j.Minute)
	case "call":
		return pawl.Call(ctx, clerk, (*priceClerk).Do, j.by("action"))
	case "delegate":
		return pawl.Delegate(ctx, "write", clerk, (*priceClerk).Do, j.by("action")).Wait(ctx)
	case "child":
		return priceChild.Delegate(ctx, j.id(), j.by("action")).Wait(ctx)
	case "grandchild":
		return priceChild.Delegate(ctx, j.id(), j.by("child")).Wait(ctx)
	case "child beside an event":
		_, err = pawl.Any(ctx, priceChild.Delegate(ctx, j.id(), j.by("action")), pawl.Ask[string](ctx, "never", nil))
	case "action beside an event":
		both := pawl.Branches[pawl.None](ctx, 2)
		both.Go(func(ctx context.Context) (pawl.None, error) { return s.do(ctx, j.by("action")) })
		both.Go(func(ctx context.Context) (pawl.None, error) { return s.do(ctx, j.by("event")) })
		_, err = both.Wait()
	case "undo":
		_, _ = pawl.Act(ctx, "offer", func(context.Context) (pawl.None, error) { return none, nil }, pawl.Undo(clerk, (*priceClerk).Do, j.by("action")))
		err = errPriceWithdrawn
	case "action after a timer":
		if err = pawl.Sleep(ctx, "nap", 90*time.Second); err == nil {
			return s.do(ctx, j.by("action"))
		}
	case "child after a timer":
		return priceChild.Delegate(ctx, j.id(), j.by("action after a timer")).Wait(ctx)

	case "event":
		_, err = pawl.Receive[string](ctx, "never")
	case "timer":
		err = pawl.Sleep(ctx, "nap", 24*time.Hour)
	case "short timers":
		for err == nil {
			err = pawl.Sleep(ctx, "nap", 7*time.Second)
		}
	case "bug":
		panic("a bug")
	case "waiting child":
		return priceChild.Delegate(ctx, j.id(), j.by("event")).Wait(ctx)
	case "parked child":
		return priceChild.Delegate(ctx, j.id(), j.by("bug")).Wait(ctx)
	case "parked undo":
		_, _ = pawl.Act(ctx, "offer", func(context.Context) (pawl.None, error) { return none, nil }, pawl.Undo(priceChild.Ref(j.id()), priceChild.Run, j.by("bug")))
		err = errPriceWithdrawn
	}
	return none, err
}

// has checks that one of the shop's lists has the minutes from 1 to last, in order.
func (s *priceShop) has(what string, list *[]int, last int) {
	s.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	var want []int
	for minute := range last {
		want = append(want, minute+1)
	}
	if !slices.Equal(*list, want) {
		s.Fatalf("these firings have %s: %v, want the first %d in order", what, *list, last)
	}
}

// comesBack ends the outage and the firings, and lets the open runs end.
func (s *priceShop) comesBack() {
	s.must(s.Admin().PauseSchedule(s.Context(), "prices", "acme", "s"))
	s.mu.Lock()
	s.isDown = false
	s.mu.Unlock()
	s.Advance(3 * time.Hour)
}

var everyMinute = pawl.Every(time.Minute)

func TestFiringsWaitWhileAnEarlierRunWorks(t *testing.T) {
	for _, way := range []string{"action", "call", "delegate", "child", "grandchild", "child beside an event", "action beside an event", "undo"} {
		inPriceShop(t, way, everyMinute, func(s *priceShop) {
			s.Advance(330 * time.Second)
			s.Crash()
			s.Advance(15 * time.Minute)
			s.has("begun", &s.begun, 1)
			s.comesBack()
			s.has("written their prices", &s.written, 20)
		})
	}
}

func TestFiringsPassARunThatOnlyWaits(t *testing.T) {
	for _, way := range []string{"event", "timer", "short timers", "bug", "waiting child", "parked child", "parked undo"} {
		inPriceShop(t, way, everyMinute, func(s *priceShop) {
			s.Advance(210 * time.Second)
			s.has("begun", &s.begun, 3)
			s.Crash()
			s.Advance(2 * time.Minute)
			s.has("begun", &s.begun, 5)
		})
	}
}

func TestARunThatWakesHoldsUpLaterFirings(t *testing.T) {
	for _, way := range []string{"action after a timer", "child after a timer"} {
		inPriceShop(t, way, everyMinute, func(s *priceShop) {
			s.Advance(630 * time.Second)
			s.has("begun", &s.begun, 2)
			s.comesBack()
			s.has("begun", &s.begun, 10)
		})
	}
}

func TestTriggersAndBackfillsWaitLikeFirings(t *testing.T) {
	inPriceShop(t, "action", everyMinute, func(s *priceShop) {
		s.Advance(70 * time.Second)
		s.must(s.Admin().PauseSchedule(s.Context(), "prices", "acme", "s"))
		s.Advance(4 * time.Minute)
		_, _, err := s.Admin().BackfillSchedule(s.Context(), "prices", "acme", "s", s.began.Add(time.Minute), s.began.Add(5*time.Minute))
		s.must(err)
		_, err = s.Admin().TriggerSchedule(s.Context(), "prices", "acme", "s", "now")
		s.must(err)
		s.Advance(time.Minute)
		s.has("begun", &s.begun, 1)
		s.comesBack()
		s.has("written their prices", &s.written, 5)
	})
}

func TestAllowingOverlapKeepsTheTimes(t *testing.T) {
	inPriceShop(t, "action", everyMinute, func(s *priceShop) {
		s.Advance(40 * time.Second)
		s.set(everyMinute.Overlap(pawl.OverlapAllow))
		s.Advance(150 * time.Second)
		s.has("tried to write", &s.tried, 3)
	})
}

func TestAParkedRunHoldsUpNoFiringOnceTheOptionIsGone(t *testing.T) {
	cron := pawl.Cron("* * * * *", "")
	inPriceShop(t, "bug", cron.Overlap(pawl.OverlapSkip), func(s *priceShop) {
		s.Advance(90 * time.Second)
		s.set(cron)
		s.Advance(2 * time.Minute)
		s.has("begun", &s.begun, 3)
		s.set(cron.Overlap(pawl.OverlapSkip))
		s.Advance(2 * time.Minute)
		s.has("begun", &s.begun, 3)
	})
}
