// Package enginetest is the conformance suite of engines, which every engine must pass:
// see [Run]. It drives an engine through the real dispatcher, with scripted actors, and
// makes workers fail and processes die at chosen moments.
//
// Each test names the rule or the timeline of the semantics that it checks. Timelines
// are those of a nested call with failures:
//
//	(1) no failure                  (2) the caller fails before the call
//	(3) the callee fails            (4) the caller fails, the callee runs on
//	(5) the callee is preempted: only the loss of an unflushed tail does that
//	(6) both fail, the caller is retried and calls again
//	(7) both fail, the callee is retried first
//	(8) the caller fails after placing the call, before it begins
//
// Tests wait for events, not for time: a script announces its steps ([World.Say]), and
// stops at gates that the test opens. The trace of each test is checked against the
// semantics too ([World.Allowed]).
package enginetest

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Harness opens an engine and makes it fail. One Harness serves one test.
type Harness interface {
	// Open opens an engine on new data, with the options of the test.
	Open(t *testing.T, o engine.Options) engine.Engine
	// Fail declares a worker failed, as if its process had died or hung,
	// while the engine continues.
	Fail(t *testing.T, s engine.Session)
	// Crash ends all processes at once, without warning, and opens the engine again on
	// the recorded data. The trace in Open's options is a *trace.Life: Crash ends it
	// with Kill at the moment of the crash, and opens the engine with the next one.
	Crash(t *testing.T) engine.Engine
}

// Run runs the whole suite, with a new harness for each test. Its groups of tests run in parallel,
// after the function of t has returned.
func Run(t *testing.T, newHarness func(t *testing.T) Harness) {
	suites := []struct {
		name  string
		tests []test
	}{
		{"Timelines", timelines},
		{"Locks", locks},
		{"Once", once},
		{"Tries", attempts},
		{"Effects", effects},
		{"Identity", identity},
		{"Retries", retries},
		{"Suspects", suspects},
		{"Operator", operators},
		{"Audit", audits},
		{"Indexes", indexes},
		{"CompoundIndexes", compoundIndexes},
		{"Fields", fields},
		{"Views", views},
		{"Windows", windows},
		{"Reminders", reminders},
		{"Schedules", schedules},
		{"Limits", limits},
		{"Events", events},
		{"Versions", versions},
		{"Actions", actions},
		{"Undos", undos},
		{"Doubts", doubts},
		{"Callees", callees},
		{"Rests", rests},
		{"Drains", drains},
		{"Workflows", workflows},
		{"Bundles", bundles},
		{"Questions", questions},
		{"Offers", offers},
		{"Joins", joins},
		{"Live", lives},
		{"Stops", stops},
		{"Defers", defers},
		{"Restores", restores},
		{"LargeValues", largeValues},
	}
	for _, s := range suites {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			for _, tc := range s.tests {
				t.Run(tc.name, func(t *testing.T) {
					var w *World
					t.Cleanup(func() { w.Allowed() }) // when all has ended
					w = NewWorld(t, newHarness(t))
					w.newHarness = newHarness
					tc.run(w)
				})
			}
		})
	}
}

type test struct {
	name string
	run  func(w *World)
}
