package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// tableLoop migrates two tables, each under a lock, and collects the errors. A bug hits the first table.
type tableLoop struct {
	outsideLog
	asClosure bool // the migration has no input
	asks      bool // a question follows the migration of the first table, so no dry pass comes to the second
}

func (l *tableLoop) run(ctx context.Context, _ string) (string, error) {
	return "done", errors.Join(l.migrate(ctx, "A"), l.migrate(ctx, "B"))
}

func (l *tableLoop) migrate(ctx context.Context, table string) (err error) {
	if _, err := pawl.ActOn(ctx, "lock", l.request, "lock"+table, l.ifDeclared(pawl.RepeatStep)...); err != nil {
		return err
	}
	defer pawl.CleanUp(ctx, func(ctx context.Context) error {
		_, err := pawl.ActOn(ctx, "unlock", l.request, "unlock"+table)
		return err
	})
	var bug bool
	switch l.change(func() { bug = l.bug }); {
	case bug && table == "A":
		return errors.New("a typo")
	case l.asClosure:
		_, err = pawl.Act(ctx, "migrate", func(ctx context.Context) (string, error) { return l.request(ctx, table) }, pawl.KeepStep)
	default:
		_, err = pawl.ActOn(ctx, "migrate", l.request, table, pawl.KeepStep)
	}
	if l.asks && table == "A" && err == nil {
		_, err = pawl.Receive[string](ctx, "checked")
	}
	return err
}

func (l *tableLoop) ifDeclared(d pawl.ActOption) []pawl.ActOption {
	if l.declares {
		return []pawl.ActOption{d}
	}
	return nil
}

// repair lets the run meet the bug, mends the bug, and repeats the locks.
func (l *tableLoop) repair(w *pawltest.World, from string) *pawl.Future[string] {
	l.bug = true
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, scripted, l.run)
	})
	run := scripted.Start(w.Context(), "a", "")
	w.Advance(time.Hour)
	l.change(func() { l.bug, l.effects = false, nil })
	redoRepeating(w, run, from, "lock")
	return run
}

func redoRepeating(w *pawltest.World, run *pawl.Future[string], from, step string) {
	w.Helper()
	plan, err := w.Admin().PlanRedoWith(w.Context(), run.ID(), from, pawl.RedoChoices{Repeat: []string{step}})
	wantNoError(w, err)
	wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), from, plan))
	w.Advance(time.Minute)
}

const eachTableOnce = "lockA A unlockA lockB unlockB"

func TestEachTableIsMigratedOnce(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"", "unlock", "lock#2"} {
		for variant := range 4 {
			l := &tableLoop{outsideLog: outsideLog{declares: variant&1 != 0}, asClosure: variant&2 != 0}
			t.Run(fmt.Sprintf("from %q declared %v closure %v", from, l.declares, l.asClosure), func(t *testing.T) {
				pawltest.Run(t, func(w *pawltest.World) {
					l.repair(w, from)
					l.want(w, eachTableOnce, 0)
					wantScriptDone(w)
				})
			})
		}
	}
}

func TestARecordOfALaterRoundOutlastsAnAcceptance(t *testing.T) {
	t.Parallel()
	for from, reports := range map[string]int{"": 1, "unlock": 0} { // an acceptance reports each record in the trail that it passes over
		pawltest.Run(t, func(w *pawltest.World) {
			l := &tableLoop{asks: true}
			run := l.repair(w, from)
			wantParkedFor(w, run, "If the record belongs to a later round of a loop, leave it to that round:\npawl runs resume scripted/a --accept new")
			wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
			w.Advance(time.Hour)
			wantNoError(w, pawl.Offer(w.Context(), scripted.Ref("a"), "checked", "yes"))
			w.Advance(time.Hour)
			l.want(w, eachTableOnce, reports)
			wantScriptDone(w)
		})
	}
}

func TestAKeptStepDiffersByARepeatedResult(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o, price := &outsideLog{}, 0
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, scripted, func(ctx context.Context, _ string) (string, error) {
				n, err := pawl.Act(ctx, "price", func(context.Context) (int, error) { price++; return price, nil })
				if err == nil {
					_, err = pawl.ActOn(ctx, "mail", o.request, fmt.Sprint("mail", n), pawl.KeepStep)
				}
				return "done", err
			})
		})
		run := scripted.Start(w.Context(), "a", "")
		w.Advance(time.Hour)
		redoRepeating(w, run, "price", "price")
		wantParkedFor(w, run, "redo the run from this step")
		if why := parkedNow(w)[0].Why; strings.Contains(strings.Replace(why, "nondeterministic replay: ", "", 1), "deterministic") {
			w.Errorf("the error blames the code: %s", why)
		}
		redoRepeating(w, run, "mail", "mail")
		o.want(w, "mail1 mail2", 0)
		wantScriptDone(w)
	})
}
