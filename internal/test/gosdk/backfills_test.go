package gosdk

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// runAt returns the id of the run that is due some hours after the beginning.
func (m *mailRoom) runAt(hour int) string {
	return "acme@s@" + m.began.Add(time.Duration(hour)*time.Hour).UTC().Format(time.RFC3339Nano)
}

func (m *mailRoom) cancel(hours ...int) {
	m.Helper()
	for _, hour := range hours {
		_, err := digestMail.Cancel(m.Context(), m.runAt(hour), "wrong input")
		m.must(err)
	}
	m.Settle()
}

func TestOneFiringWaitsBehindABackfill(t *testing.T) {
	for _, overlap := range []pawl.Overlap{pawl.OverlapSkip, pawl.OverlapWait} {
		inMailRoom(t, func(m *mailRoom) {
			m.set(pawl.Every(time.Hour).Overlap(overlap), 50*time.Minute)
			m.backfills(-4*time.Hour, 0, 4, 0)
			m.Advance(90 * time.Minute)
			if reports := parkedNow(m.World); reports != nil {
				m.Fatalf("no firing was skipped, and these are parked: %+v", reports)
			}
			m.Crash()
			m.Advance(2 * time.Hour)
			m.pause()
			m.hasSent(-4, -3, -2, -1, 1)

			reports := parkedNow(m.World)
			if len(reports) != 1 || !strings.Contains(reports[0].Why, "skipped_firing") {
				m.Fatalf("two firings were skipped, and these are parked: %+v", reports)
			}
			m.backfills(2*time.Hour, 4*time.Hour, 2, 0)
			m.hasSent(-4, -3, -2, -1, 1, 2, 3)
			m.must(m.Admin().Skip(m.Context(), reports[0].ID))
		})
	}
}

func TestAFiringWaitsForTheLastRunOfABackfill(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		m.set(pawl.Every(time.Hour).Overlap(pawl.OverlapSkip), 80*time.Minute)
		m.backfills(-time.Hour, 0, 1, 0)
		m.Advance(3*time.Hour + time.Minute)
		m.pause()
		m.hasSent(-1, 1, 3)
		if reports := parkedNow(m.World); reports != nil {
			m.Fatalf("a firing was skipped for a regular run, and these are parked: %+v", reports)
		}
	})
}

func TestACanceledBackfillCanBeRepeated(t *testing.T) {
	for name, overlap := range map[string]pawl.Overlap{"schedule": pawl.OverlapSkip, "limit": pawl.OverlapAllow} {
		t.Run("waiting for the "+name, func(t *testing.T) {
			inMailRoom(t, func(m *mailRoom) {
				m.set(pawl.Every(time.Hour).Overlap(overlap), time.Hour)
				m.pause()
				m.backfills(-5*time.Hour, 0, 5, 0)
				m.Advance(90 * time.Minute)
				m.Crash()
				m.cancel(-1, -2, -3, -4)
				m.hasSent(-5)
				m.backfills(-5*time.Hour, 0, 3, 2) // the code of -4 has begun
				m.hasSent(-5, -3, -2, -1)
			}, pawl.LimitRuns(pawl.Limit{Name: "mails", AtOnce: 1}))
		})
	}
}

func TestACanceledStartWithATimeKeepsItsID(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		start := func() { m.must(digestMail.Start(m.Context(), "acme", 0, pawl.At(m.began.Add(time.Hour))).Err()) }
		start()
		_, err := digestMail.Cancel(m.Context(), "acme", "not wanted")
		m.must(err)
		m.Settle()
		start()
		m.hasSent()
	})
}

func TestABackfillLeavesACanceledRedoAlone(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		m.set(pawl.Every(time.Hour).Overlap(pawl.OverlapSkip), time.Hour)
		m.pause()
		m.backfills(-2*time.Hour, 0, 2, 0)
		m.Advance(90 * time.Minute)
		id := digestMail.Attach(m.Context(), m.runAt(-2)).ID()
		plan, err := m.Admin().PlanRedoWith(m.Context(), id, "work", pawl.RedoChoices{Repeat: []string{"send"}})
		m.must(err)
		m.must(m.Admin().Redo(m.Context(), id, "work", plan))
		m.Settle()
		m.cancel(-2) // while it waits for its place again
		m.backfills(-2*time.Hour, 0, 0, 2)
		m.hasSent(-2, -1)
	})
}

// refusesBackfill checks that a backfill starts nothing, since some of its firings may have run.
func (m *mailRoom) refusesBackfill(from, until time.Duration, want string) {
	m.Helper()
	started, _, err := m.Admin().BackfillSchedule(m.Context(), "digest", "acme", "s", m.began.Add(from), m.began.Add(until))
	if len(started) > 0 || !errors.Is(err, pawl.ErrBadPayload) || !strings.Contains(err.Error(), want) {
		m.Fatalf("started %d runs: %v, want %q", len(started), err, want)
	}
}

func TestABackfillRefusesTimesThatMayHaveRun(t *testing.T) {
	const day = 24 * time.Hour
	inMailRoom(t, func(m *mailRoom) {
		m.set(pawl.Every(day), 0)
		m.Advance(6*day + time.Hour)
		m.pause()
		m.Advance(9 * day)
		m.refusesBackfill(day, 8*day, "6 firing(s) may have run")
		m.hasSent(24, 48, 72, 96, 120, 144)
		m.backfills(7*day, 8*day, 1, 0)
		m.backfills(6*day, 8*day, 1, 1, pawl.RepeatFirings())
	})
}

func TestABackfillRefusesTimesThatTheFormerTimesCovered(t *testing.T) {
	const day = 24 * time.Hour
	inMailRoom(t, func(m *mailRoom) {
		m.set(pawl.Cron("0 2 * * *", ""), 0)
		m.Advance(day + 10*time.Hour)
		m.set(pawl.Cron("0 3 * * *", ""), 0)
		m.pause()
		m.Advance(2 * day)
		m.set(pawl.Cron("0 3 * * *", ""), time.Second) // another input leaves the times as they are
		m.Crash()
		m.refusesBackfill(0, 3*day, "2 firing(s) may have run")
		m.backfills(2*day, 3*day, 1, 0)
		m.hasSent(2, 26, 51)
	})
}
