package gosdk

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const digestMail pawl.Workflow[time.Duration, pawl.None] = "digest"

// mailRoom hosts a workflow whose runs take as long as their input says.
type mailRoom struct {
	*pawltest.World
	began time.Time
	mu    sync.Mutex
	sent  []time.Duration // the due times of the runs that have done their work, from began
}

func inMailRoom(t *testing.T, test func(*mailRoom), opts ...pawl.TypeOption) {
	pawltest.Run(t, func(w *pawltest.World) {
		m := &mailRoom{World: w, began: pawl.Now(w.Context())}
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, digestMail, m.send, opts...)
		})
		test(m)
	})
}

func (m *mailRoom) send(ctx context.Context, takes time.Duration) (pawl.None, error) {
	if err := pawl.Sleep(ctx, "work", takes); err != nil {
		return pawl.None{}, err
	}
	return pawl.ActOn(ctx, "send", func(_ context.Context, due time.Time) (pawl.None, error) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.sent = append(m.sent, due.Sub(m.began))
		return pawl.None{}, nil
	}, pawl.Due(ctx))
}

func (m *mailRoom) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m *mailRoom) set(when pawl.When, takes time.Duration) {
	m.must(pawl.Schedule(m.Context(), digestMail.Ref("acme"), "s", digestMail.Run, takes, when))
}

func (m *mailRoom) pause() { m.must(m.Admin().PauseSchedule(m.Context(), "digest", "acme", "s")) }

func (m *mailRoom) backfills(from, until time.Duration, started, found int, opts ...pawl.BackfillOption) {
	m.Helper()
	s, f, err := m.Admin().BackfillSchedule(m.Context(), "digest", "acme", "s", m.began.Add(from), m.began.Add(until), opts...)
	if err != nil || len(s) != started || len(f) != found {
		m.Fatalf("started %v and found %v, want %d and %d: %v", s, f, started, found, err)
	}
}

// hasSent compares the due times in hours, a day later.
func (m *mailRoom) hasSent(hours ...int) {
	m.Helper()
	m.Advance(24 * time.Hour)
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.EqualFunc(m.sent, hours, func(d time.Duration, h int) bool { return d.Round(time.Minute) == time.Duration(h)*time.Hour }) {
		m.Fatalf("sent %v, want the hours %v", m.sent, hours)
	}
}

func TestBackfillMakesUpForSkippedFiringsInOrder(t *testing.T) {
	for _, when := range []pawl.Periodic{pawl.Every(time.Hour), pawl.Cron("@hourly", "Europe/Vienna")} {
		inMailRoom(t, func(m *mailRoom) {
			m.set(when.Overlap(pawl.OverlapSkip).Within(3*time.Hour), 150*time.Minute)
			m.Advance(4*time.Hour + time.Minute)
			m.pause()
			m.hasSent(1, 4)
			m.backfills(-time.Hour, 3*time.Hour, 3, 1)
			m.Crash()
			m.backfills(-time.Hour, 6*time.Hour, 2, 5)
			m.hasSent(1, 4, -1, 0, 2, 3, 5)
			m.backfills(-time.Hour, 6*time.Hour, 0, 7)
			m.Advance(8 * 24 * time.Hour)
			m.backfills(time.Hour, 2*time.Hour, 1, 0, pawl.RepeatFirings()) // its Keep is over
		})
	}
}

func TestBackfillFindsAFirstMonthWithAFraction(t *testing.T) {
	const day, signedUp = 24 * time.Hour, time.Hour + 123*time.Millisecond
	inMailRoom(t, func(m *mailRoom) {
		m.set(pawl.Months(1, "Europe/Vienna").From(m.began.Add(signedUp)), time.Second)
		m.Advance(35 * day)
		m.backfills(signedUp, 35*day, 0, 2)
		m.backfills(-70*day, signedUp, 2, 0)
	}, pawl.Keep(100*day))
}

func TestBackfillObeysTheLimitOfItsTenant(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		m.must(pawl.Schedule(pawl.WithLabel(m.Context(), "tenant", "acme"), digestMail.Ref("acme"), "s", digestMail.Run, 10*time.Hour, pawl.Every(time.Hour)))
		m.pause()
		m.backfills(-3*time.Hour, 0, 3, 0)
		m.hasSent(-3, -2)
	}, pawl.LimitRuns(pawl.Limit{Name: "mails", Share: "tenant", Each: 1}))
}

func TestBackfillRefusals(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		refuses := func(from, until time.Duration, want string) {
			started, _, err := m.Admin().BackfillSchedule(m.Context(), "digest", "acme", "s", m.began.Add(from), m.began.Add(until))
			if len(started) > 0 || !errors.Is(err, pawl.ErrBadPayload) || !strings.Contains(err.Error(), want) {
				m.Errorf("started %v: %v, want %q", started, err, want)
			}
		}
		m.set(pawl.Every(time.Hour), 0)
		refuses(-time.Hour, 2*time.Hour, "is in the future")
		refuses(time.Minute, 2*time.Minute, "begins in the future")
		refuses(0, -time.Hour, "before its beginning")
		refuses(-1001*time.Hour, 0, "more than 1000 firings")
		m.set(pawl.After(time.Hour), 0)
		refuses(-time.Hour, 0, "only a repeating schedule")
	})
}

func TestDeadlineOfAFiringFreesItsSchedule(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		when := pawl.Every(time.Hour).Overlap(pawl.OverlapSkip).Within(30 * time.Minute)
		m.set(when, 5*time.Hour)
		m.Crash()
		m.Advance(time.Hour)
		m.set(when, time.Minute)
		m.Advance(90 * time.Minute)
		m.pause()
		m.hasSent(2)
	})
}

func TestTriggersWithOneKeyFireOnce(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		for i, key := range []string{"a@", "skipped", "a@", "skipped", "", "", ""} {
			m.set(pawl.Every(time.Hour).Overlap(pawl.OverlapSkip), 90*time.Minute+time.Duration(i)) // another input changes nothing
			m.pause()
			_, err := m.Admin().TriggerSchedule(m.Context(), "digest", "acme", "s", key)
			m.must(err)
			m.Advance(time.Hour)
		}
		m.hasSent(0, 4, 6)
	})
}

func TestWorkflowTendsSchedulesInAnAction(t *testing.T) {
	const office pawl.Workflow[pawl.None, int] = "office"
	inMailRoom(t, func(m *mailRoom) {
		m.set(pawl.Every(time.Hour), 0)
		admin := m.Admin()
		tend := func(ctx context.Context) (refused int, _ error) {
			_, list := pawl.Schedules(ctx, digestMail.Ref("acme"))
			_, trigger := admin.TriggerSchedule(ctx, "digest", "acme", "s", "k")
			errs := []error{list, trigger, admin.PauseSchedule(ctx, "digest", "acme", "s")}
			return len(slices.DeleteFunc(errs, func(err error) bool { return err == nil })), nil
		}
		m.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, office, func(ctx context.Context, _ pawl.None) (int, error) {
				if refused, _ := tend(ctx); refused != 3 {
					m.Errorf("%d of 3 calls of the workflow are refused", refused)
				}
				return pawl.Act(ctx, "tend", tend)
			})
		})
		if refused, err := office.Start(m.Context(), "1", pawl.None{}).Wait(m.Context()); refused != 0 || err != nil {
			m.Fatalf("%d calls of the action are refused: %v", refused, err)
		}
		m.hasSent(0)
	})
}
