package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// century is longer than golden data are kept.
const century = 100 * 365 * 24 * time.Hour

// Estate is the actor of the golden data. Its names are on record, and must stay.
type Estate struct {
	worth pawl.Value[int] `pawl:"worth,index"`
	rooms pawl.Map[string, int]
	heir  bool // the code runs on data of an earlier release
}

func (e *Estate) Add(ctx context.Context, n int) (int, error) {
	e.rooms.Set(ctx, "hall", 7)
	return e.worth.Update(ctx, func(worth int) int { return worth + n }), nil
}

// Sell leaves an undo, a reminder and an open question.
func (e *Estate) Sell(ctx context.Context, _ pawl.None) (int, error) {
	self := pawl.Self(ctx, e)
	_, err := pawl.Act(ctx, "list", func(context.Context) (int, error) { return 0, nil }, pawl.Undo(self, (*Estate).Add, 20))
	if err = errors.Join(err, pawl.Schedule(ctx, self, "jubilee", (*Estate).Add, 0, pawl.Every(century))); err != nil {
		return 0, err
	}
	return pawl.TailCall(ctx, pawl.Actor[*Estate](self.ID+notary), (*Estate).Consult, pawl.None{})
}

// notary ends the id of the actor that waits for the consent to a sale.
const notary = ":notary"

func (e *Estate) Consult(ctx context.Context, _ pawl.None) (int, error) {
	_, err := pawl.Receive[bool](ctx, "consent", pawl.Within(century))
	return 0, cmp.Or(err, errors.New("not for sale"))
}

// Refuse is a stored continuation.
func (e *Estate) Refuse(context.Context, pawl.Result[bool]) (int, error) {
	return 0, errors.New("not for sale")
}

// Repair fails until the heir resumes it.
func (e *Estate) Repair(ctx context.Context, _ pawl.None) (int, error) {
	if !e.heir {
		return 0, errors.New("no money")
	}
	return e.Add(ctx, 300)
}

// hostEstates returns a worker, and a function that repeats a command line until it prints a text.
func hostEstates(t *testing.T, engineURL string, heir bool) (*pawl.App, func(text, line string)) {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Component: "estates", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.RegisterFunc(app, func(string) *Estate { return &Estate{heir: heir} })
	succeeds(t, app.Start(t.Context()))
	return app, func(text, line string) {
		t.Helper()
		eventually(t, func() error {
			if out, exit := command(t, append(strings.Fields(line), "--engine", engineURL, "--app", "orders")...); exit != v1.ExitDone || !strings.Contains(out, text) {
				return fmt.Errorf("pawl %s: exit %d, want %q:\n%s", line, exit, text, out)
			}
			return nil
		})
	}
}

// hasVoyages reports whether the release in the name of a test has the features of voyages. Every later release has them.
func hasVoyages(t *testing.T) bool { return !strings.Contains(t.Name(), "7d67aab") }

// hasCharters is hasVoyages for charters.
func hasCharters(t *testing.T) bool {
	return hasVoyages(t) && !regexp.MustCompile("624c154e|a6e1fcd9|ae02bb2f").MatchString(t.Name())
}

// hasFerries is hasVoyages for ferries.
func hasFerries(t *testing.T) bool { return hasCharters(t) && !strings.Contains(t.Name(), "e06e65ad") }

// hasTankers is hasVoyages for tankers.
func hasTankers(t *testing.T) bool { return hasFerries(t) && !strings.Contains(t.Name(), "ab6a1a8b") }

// hasLiners is hasVoyages for liners.
func hasLiners(t *testing.T) bool { return hasTankers(t) && !strings.Contains(t.Name(), "cda0bb5d") }

// hasContinuations reports whether the release in the name of a test has stored continuations. No later release can.
func hasContinuations(t *testing.T) bool {
	return !hasLiners(t) || regexp.MustCompile("c8eb7493|eccc8fce").MatchString(t.Name())
}

// bequeath leaves unfinished work of every kind that the test's release has.
func bequeath(t *testing.T, engineURL, id string) {
	bequeathEstate(t, engineURL, id)
	if hasVoyages(t) {
		bequeathVoyages(t, engineURL, id)
	}
	if hasCharters(t) {
		bequeathCharters(t, engineURL, id)
	}
	if hasFerries(t) {
		bequeathFerries(t, engineURL, id)
	}
	if hasTankers(t) {
		bequeathTankers(t, engineURL, id)
	}
	if hasLiners(t) {
		bequeathLiners(t, engineURL, id)
	}
}

// bequeathEstate leaves an actor with state and unfinished work. Each kind of work adds one digit to its worth.
func bequeathEstate(t *testing.T, engineURL, id string) {
	app, shows := hostEstates(t, engineURL, false)
	defer app.Close()
	e := "Estate/" + id
	shows("1", "call "+e+" Add 1 --key first")
	shows("", "tell "+e+" Sell")
	shows("", "tell "+e+" Repair")
	shows("", "tell "+e+" Add 0 --delay "+century.String())
	shows("consent", "questions "+e+notary)
	shows("Repair", "invocations ls --status parked --type Estate --id "+id)
	shows("", "schedules pause "+e+" jubilee")
	shows(id, "actors ls Estate --where worth=1")
	shows("", "actors pause "+e)
	shows("", "tell "+e+" Add 4000")
}

// inherit finishes the work that bequeath has left.
func inherit(t *testing.T, engineURL string, ids ...string) {
	inheritEstates(t, engineURL, ids...)
	if hasVoyages(t) {
		inheritVoyages(t, engineURL, ids...)
	}
	if hasCharters(t) {
		inheritCharters(t, engineURL, ids...)
	}
	if hasFerries(t) {
		inheritFerries(t, engineURL, ids...)
	}
	if hasTankers(t) {
		inheritTankers(t, engineURL, ids...)
	}
	if hasLiners(t) {
		inheritLiners(t, engineURL, ids...)
	}
}

func inheritEstates(t *testing.T, engineURL string, ids ...string) {
	app, shows := hostEstates(t, engineURL, true)
	defer app.Close()
	for _, id := range ids {
		e := "Estate/" + id
		shows(id, "actors ls Estate --where worth=1")
		shows("7", "state get "+e+" rooms hall")
		shows("paused", "schedules ls "+e)
		shows("Add", "invocations ls --status scheduled --type Estate --id "+id)
		shows("is paused", "invocations ls --type Estate --id "+id)
		shows("", "actors unpause "+e)
		shows("1", "call "+e+" Add 1 --key first") // it must not count again
		shows("", "invocations resume --yes --status parked --type Estate --id "+id)
		asker := e + notary
		if hasContinuations(t) {
			asker = e
		}
		shows("", "answer "+asker+" consent false")
		shows("4321", "state get "+e+" worth")
	}
}
