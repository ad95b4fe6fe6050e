package explore

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Options select the runs of an exploration.
type Options struct {
	Failures    int   // deaths in one run, at most
	Cancels     int   // cancels in one run, at most
	LostAnswers int   // lost answers of actions in one run, at most
	Rests       bool  // a method rests whenever its action waits
	Runs        int   // runs, at most; schedules with fewer deaths come first
	Schedule    []int // if not nil, the only run, as a report names it

	// Unbounded lets a run take any number of steps, and lets the application be silent for any time, as at a breakpoint.
	Unbounded bool

	Outbox *sql.DB // if not nil, the runs relay its outbox
	// OpenOutbox opens the database of the rows that the application announces. It is used without Outbox, and may be nil.
	OpenOutbox func(url string) (*sql.DB, error)

	patience time.Duration // for tests
}

// Run explores the scenario of the application on conn, and sends it the report. It needs t
// only to make bubbles.
func Run(t *testing.T, conn lines.Conn, o Options) {
	app := newApplication(conn, cmp.Or(o.patience, patience))
	app.unbounded = o.Unbounded
	defer conn.Close()
	outbox := newOutbox(o)
	start := time.Now().UTC().Truncate(time.Second).Add(time.Millisecond) // never a time of a cron expression
	report := &lines.Message{Op: "report"}
	var warning sync.Once
	runs, todo := 0, []schedule{o.Schedule}
	for ; len(todo) > 0 && runs < o.Runs && report.Error == nil; runs, todo = runs+1, todo[1:] {
		w := &world{app: app, schedule: todo[0], start: start, rests: o.Rests, outbox: outbox, keyPrefix: dispatch.NewKeyPrefix()}
		var err error
		synctest.Test(t, func(*testing.T) { err = w.run() })
		if err != nil {
			report.Error = &lines.Problem{Message: w.explain(err, runs+1)}
		} else if text := w.mistakes.skipped.Load(); text != nil {
			warning.Do(func() { fmt.Fprintf(os.Stderr, "pawl: warning: in the schedule %s, %s\n", w.scheduleText(), *text) })
		}
		if errors.Is(err, errBlocked) { // it may never read the report
			fmt.Fprintln(os.Stderr, report.Error.Message)
		}
		if o.Schedule == nil {
			todo = append(todo, w.successors(o)...)
		}
		if runs == 0 && err == nil && o.Schedule == nil {
			report.Error = w.idleOption(o)
		}
	}
	report.Value = fmt.Appendf(nil, `{"runs":%d,"complete":%t}`, runs, len(todo) == 0)
	conn.Send(report)
}

// idleOption returns an error for an option that has no effect on the first run, or nil.
func (w *world) idleOption(o Options) *lines.Problem {
	switch {
	case o.Cancels > 0 && len(w.cancelPoints) == 0:
		return &lines.Problem{Message: "the option cancels has nothing to cancel: begin an invocation with start in the scenario"}
	case o.LostAnswers > 0 && len(w.answers.points) == 0:
		return &lines.Problem{Message: "the option for lost answers has nothing to lose: no action of the scenario returns a value"}
	}
	return nil
}

// explain returns the report of a run that has failed.
func (w *world) explain(err error, n int) string {
	var b strings.Builder
	deaths := map[int]string{0: "without any death", 1: "with one death"}[w.deaths]
	if deaths == "" {
		deaths = fmt.Sprintf("with %d deaths", w.deaths)
	}
	fmt.Fprintf(&b, "run %d, %s of the process: %v\n\ntimeline:\n", n, deaths, err)
	w.story.write(&b, err)
	if text := w.mistakes.skipped.Load(); text != nil {
		fmt.Fprintf(&b, "\nhint: %s\n", *text)
	}
	return b.String() + "\nto repeat only this run, give explore the schedule " + w.scheduleText()
}

func (w *world) scheduleText() string {
	points := make([]string, len(w.schedule))
	for i, p := range w.schedule {
		points[i] = strconv.Itoa(p)
	}
	return "[" + strings.Join(points, ", ") + "]"
}
