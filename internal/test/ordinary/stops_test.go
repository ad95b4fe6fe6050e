//go:build packages

package ordinary_test

import (
	"context"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// A run may be stopped only while no release that fits is up. The code under which a run has last continued fits that run.

// codesUp returns the code of a life in each release that is up.
func (o *operator) codesUp(l *lives.Life) (codes []string) {
	for release := range maps.Keys(o.players) {
		codes = append(codes, l.CodeOf(release).String())
	}
	return codes
}

// checkStops waits until the runs have come to rest, and fails the test for each that is parked beside code that fits.
func (o *operator) checkStops() {
	var outcomes map[*lives.Life]lives.Outcome
	isNeedless := func(l *lives.Life) bool {
		up, fitted := o.codesUp(l), o.fitted[l.Name]
		return outcomes[l].Status == string(engine.StatusParked) && !slices.ContainsFunc(fitted, func(code string) bool { return !slices.Contains(up, code) })
	}
	o.settle(func(ctx context.Context) bool { // Pawl may still try a parked run on the release that has joined last
		outcomes = map[*lives.Life]lives.Outcome{}
		for _, l := range o.lives {
			if l.Unaided {
				outcomes[l] = o.outcome(ctx, l)
			}
		}
		return !slices.ContainsFunc(o.lives, isNeedless)
	})
	if o.fitted == nil {
		o.fitted = map[string][]string{}
	}
	for l, outcome := range outcomes {
		o.note(l.Name, "the run is %s: %s", outcome.Status, outcome.Why)
		if isNeedless(l) {
			o.t.Errorf("%s %v, %s, is stopped under release %d, which fits: %s\n%s", l.Name, l.Kinds, l.Style, o.release, outcome.Why, o.worldLog(l))
		}
		if outcome.Status != string(engine.StatusParked) {
			o.fitted[l.Name] = o.codesUp(l)
		}
	}
}
