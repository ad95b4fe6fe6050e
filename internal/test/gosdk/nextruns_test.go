package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const unlockDigest pawl.UndoFunc[pawl.None, pawl.None] = "unlock"

// lockedDigest mails one note in each run, under a lock. The unlock takes an hour, and so does the mail. The note 13 fails its run.
type lockedDigest struct {
	outside
	jammed atomic.Bool // the unlock is refused
}

func (d *lockedDigest) host(w *pawltest.World, opts ...pawl.TypeOption) {
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, d.run, opts...)
		var due atomic.Bool
		pawl.RegisterUndo(app, unlockDigest, func(ctx context.Context, _ pawl.None, _ string, _ *pawl.None) error {
			if d.jammed.Load() {
				return pawl.Final(errors.New("jammed"))
			}
			if !due.Swap(!due.Load()) {
				return pawl.RetryAfter(errBusy, time.Hour)
			}
			_, err := d.pay(ctx, "unlock")
			return err
		})
	})
}

func (d *lockedDigest) run(ctx context.Context, _ int) (string, error) {
	n, err := pawl.Receive[int](ctx, "note")
	if err == nil {
		err = d.act(ctx, "lock", unlockDigest.Finally())
	}
	if err == nil {
		err = pawl.Sleep(ctx, "writing", time.Hour)
	}
	switch {
	case err != nil:
		return "", err
	case n == 13:
		return "", pawl.Final(errors.New("no such address"))
	}
	return "", d.act(ctx, fmt.Sprint("mail ", n), pawl.KeepStep)
}

func sendNotes(w *pawltest.World, notes ...int) {
	w.Helper()
	for _, n := range notes {
		sendNote(w, n)
	}
}

func TestNextRunWaitsForTheUndosOfTheLastRun(t *testing.T) {
	t.Parallel()
	for _, keep := range []time.Duration{day, time.Second} {
		pawltest.Run(t, func(w *pawltest.World) {
			var d lockedDigest
			d.host(w, pawl.Keep(keep))
			sendNotes(w, 1, 2)
			w.Advance(day / 2)
			d.want(w, "lock", "mail 1", "unlock", "lock", "mail 2", "unlock")
		})
	}
}

func TestRunKeepsItsIDUntilItsParkedUndoHasEnded(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var d lockedDigest
		d.jammed.Store(true)
		d.host(w, pawl.Keep(time.Second))
		sendNote(w, 1)
		w.Advance(day)
		sendNote(w, 2)
		w.Crash()
		w.Advance(day)
		d.want(w, "lock", "mail 1")
		d.jammed.Store(false)
		wantNoError(w, w.Admin().Resume(w.Context(), w.Pending()[0].ID))
		w.Advance(day)
		d.want(w, "lock", "mail 1", "unlock", "lock", "mail 2", "unlock")
		if _, err := aFlow.Start(w.Context(), "a", 0, pawl.Within(time.Minute)).Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) {
			w.Errorf("the id is still taken after the undos: a start gives %v", err)
		}
	})
}

func TestOffersFromBeforeACancelStartNoRun(t *testing.T) {
	t.Parallel()
	byOperator := func(w *pawltest.World) {
		wantNoError(w, w.Admin().Cancel(w.Context(), aFlow.Attach(w.Context(), "a").ID(), ""))
	}
	for name, c := range map[string]struct {
		after  time.Duration
		cancel func(*pawltest.World)
		first  []string
	}{
		"an open run":         {time.Minute, func(w *pawltest.World) { wantCancel(w, true) }, []string{"lock", "unlock"}},
		"by an operator":      {time.Minute, byOperator, []string{"lock", "unlock"}},
		"between two runs":    {90 * time.Minute, func(w *pawltest.World) { wantCancel(w, true) }, []string{"lock", "mail 1", "unlock"}},
		"a cancel that waits": {90 * time.Minute, func(w *pawltest.World) { wantCancel(w, true, pawl.OrWait()) }, []string{"lock", "mail 1", "unlock"}},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				var d lockedDigest
				d.host(w)
				sendNotes(w, 1, 2, 3)
				w.Advance(c.after)
				c.cancel(w)
				sendNote(w, 4) // the customer subscribes again
				w.Advance(day)
				d.want(w, append(c.first, "lock", "mail 4", "unlock")...)
				wantEventReports(w, "2", "3")
			})
		})
	}
}

func TestOffersStartTheNextRunAfterADeadline(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var d lockedDigest
		d.host(w)
		aFlow.Start(w.Context(), "a", 0, pawl.Within(30*time.Minute))
		sendNotes(w, 1, 2)
		w.Advance(day)
		d.want(w, "lock", "unlock", "lock", "mail 2", "unlock")
		wantEventReports(w)
	})
}

func TestNextRunReportsTheFailedRunThatItReplaces(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var d lockedDigest
		d.host(w)
		sendNotes(w, 13, 2, 3)
		w.Advance(day)
		d.want(w, "lock", "unlock", "lock", "mail 2", "unlock", "lock", "mail 3", "unlock")
		reports := w.Pending()
		if len(reports) != 1 || !strings.Contains(reports[0].Why, "no such address") || string(reports[0].Input) != `{"input":13,"events":[{"name":"note","key":"13","value":13}]}` {
			w.Fatalf("the reports are %+v", reports)
		}
		wantNoError(w, w.Admin().Skip(w.Context(), reports[0].ID))
	})
}
