package program

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// calm returns a calm program in which a client tells each root, and each script has an actor of its own.
func calm(roots []Request, moments []Moment, scripts ...Script) *Program {
	p := &Program{Bank: true, Calm: true, Ordered: true, Types: []Type{{Name: "A"}}, Workers: [][]int{{0}}, Scripts: scripts, Moments: moments}
	for i := range scripts {
		p.Scripts[i].Actor, p.Actors = i, append(p.Actors, engine.Actor{Type: "A", ID: string(rune('a' + i))})
	}
	for _, r := range roots {
		p.Clients = append(p.Clients, []Request{r})
	}
	return p
}

// A method has caught a cancel, and waits in a first call of its clean-up. After a restore its second call still runs,
// and the list names all that was pending.
func TestCleanUpAfterARestore(t *testing.T) {
	p := calm([]Request{{Verb: Tell, Key: "k"}},
		[]Moment{{At: 0, Trouble: PauseLimit}, {At: time.Minute, Trouble: StopActor}, {At: 2 * time.Minute, Trouble: Restore}},
		Script{Acts: []Act{{Verb: Tell, Script: 3}, {Verb: Charge, Limit: true}, {Verb: Once, Script: 1}, {Verb: Once, Script: 2}}, End: Value},
		Script{End: Value}, Script{End: Value}, Script{End: Fail})
	p.Types = append(p.Types, Type{Name: "B", Limit: true})
	p.Workers[0], p.Actors[1].Type = []int{0, 1}, "B"
	r := RunTwins(t, p)
	if r.Err != nil || !slices.Contains(r.seen, "listed: A/c.run, script 2, done") {
		t.Errorf("%v\n%s", r.Err, strings.Join(r.seen, "\n"))
	}
}

// The deadlines of delayed and retrying tells pass while the process is down, and the sweep is slow after the restart.
func TestDeadlinesWhileDown(t *testing.T) {
	p := calm([]Request{{Verb: Tell, Key: "k"}, {Verb: Tell, Key: "l", Script: 2, Within: 10 * time.Minute}},
		[]Moment{{At: time.Minute, Trouble: Restart, Down: longWait}},
		Script{Acts: []Act{{Verb: Tell, Script: 1, After: 5 * time.Minute, Within: 5 * time.Minute}}, End: Value},
		Script{Acts: []Act{{Verb: Charge}}, End: Value},
		Script{Again: 1, After: 5 * time.Minute, End: Value})
	p.Calm = false
	r := Run(t, p)
	for _, want := range []string{"listed: A/b.run, script 1, canceled, error canceled", "listed: A/c.run, script 2, canceled, error canceled"} {
		if r.Err != nil || !slices.Contains(r.seen, want) {
			t.Errorf("%v\n%s", r.Err, strings.Join(r.seen, "\n"))
		}
	}
}

// The last timer that goes to disk fires, although nothing else wakes the engine.
func TestStoredTimersFire(t *testing.T) {
	late := func(script int) Act { return Act{Verb: Tell, Script: script, After: time.Duration(script) * longWait} }
	p := calm([]Request{{Verb: Tell}}, nil, Script{Acts: []Act{late(1), late(2)}, End: Value}, Script{End: Value}, Script{End: Value})
	p.Pages = true
	if r := Run(t, p); r.Err != nil {
		t.Error(r.Err)
	}
}

// A question expires while its method waits for something else, and the method asks for a retry. The question is
// not asked anew, with or without a restart.
func TestUnseenExpiry(t *testing.T) {
	p := calm([]Request{{Verb: Tell, Key: "k"}}, []Moment{{At: 30 * time.Minute, Trouble: Restart}},
		Script{Acts: []Act{{Verb: Ask, Within: time.Minute}, {Verb: Await, Within: 2 * time.Minute}}, Again: 1, After: longWait, End: Release, Next: 1},
		Script{End: Value})
	p.Scripts[1].Actor = 0
	if r := RunTwins(t, p); r.Err != nil {
		t.Error(r.Err)
	}
}

// An operator cancels a method that waits for the next attempt of an action. Its clean-up call runs, also if the method
// rests, and also after a restart.
func TestOperatorCancelsARest(t *testing.T) {
	for _, events := range [][]Moment{nil, {{At: time.Minute, Trouble: Restart}}} {
		p := calm([]Request{{Verb: Tell}}, append(events, Moment{At: 2 * time.Minute, Trouble: Cancel}),
			Script{Acts: []Act{{Verb: Charge, Pass: true, Catch: Retry, After: time.Second}, {Verb: Charge, Undo: true, After: longWait}, {Verb: Once, Script: 1}}, End: Value},
			Script{End: Value})
		p.Rests = true
		woken := 0
		for p.Seed = range uint64(24) { // the seed decides whether the bank makes the second action wait
			r := RunTwins(t, p)
			if r.Err != nil {
				t.Fatalf("seed %d: %v", p.Seed, r.Err)
			}
			if strings.Contains(strings.Join(r.seen, "\n"), "A/a.run, script 0, canceled") && slices.Contains(r.seen, "listed: A/b.run, script 1, done") {
				woken++
			}
		}
		if woken == 0 {
			t.Error("no canceled method has made its clean-up call")
		}
	}
}

// An operator cancels a call by force while it waits for the next attempt, and its caller repeats the call. In memory the
// fenced code continues to its end, and after a rest it does not. Nothing shows that difference.
func TestForcedCancelOfARest(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, []Moment{{At: 2 * time.Minute, Trouble: Force}},
		Script{Acts: []Act{{Verb: Once, Script: 1, Catch: Retry}}, End: Value},
		Script{Acts: []Act{{Verb: Charge, After: longWait}}, Again: 3, After: longWait, End: Value})
	p.Rests = true
	for p.Seed = range uint64(24) {
		if r := RunTwins(t, p); r.Err != nil {
			t.Fatalf("seed %d: %v", p.Seed, r.Err)
		}
	}
}

// A call made once charges, or has both cards declined, and is parked. Its caller repeats it before or after an operator's
// resume, and restores come in between. One charge stands at most.
func TestResumeOfARepeatedCall(t *testing.T) {
	for _, catch := range []Reaction{Retry, ""} {
		p := calm([]Request{{Verb: Tell}}, []Moment{{At: time.Minute, Trouble: Restore}, {At: 2 * time.Minute, Trouble: Resume}, {At: 3 * time.Minute, Trouble: Restore}},
			Script{Acts: []Act{{Verb: Once, Script: 1, Catch: catch}}, Again: 1, After: longWait, End: Value},
			Script{Acts: []Act{{Verb: Charge, Undo: true, Catch: SecondCard}, {Verb: Charge}}, End: Stumble})
		for p.Seed = range uint64(24) {
			if r := RunTwins(t, p); r.Err != nil {
				t.Fatalf("seed %d, catch %q: %v", p.Seed, catch, r.Err)
			}
		}
	}
}

// A restart cuts a method off while it waits for a call made once, and then an operator cancels the method or its callee.
// The method still makes its clean-up call.
func TestOperatorCancelsAfterARestart(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, []Moment{{At: time.Minute, Trouble: Restart}, {At: 2 * time.Minute, Trouble: Cancel}},
		Script{Acts: []Act{{Verb: Once, Script: 1}, {Verb: Once, Script: 2}}, End: Value},
		Script{Again: 1, After: longWait, End: Value}, Script{End: Value})
	for p.Seed = range uint64(8) {
		if r := RunTwins(t, p); r.Err != nil {
			t.Fatalf("seed %d: %v", p.Seed, r.Err)
		}
	}
}

// withRuns makes some scripts of a calm program the steps of runs, which are suspended at every wait.
func withRuns(p *Program, scripts ...int) *Program {
	p.Workers[0], p.Linger = append(p.Workers[0], len(p.Types)), dispatch.LingerInTests
	p.Types = append(p.Types, Type{Name: workflowType, Workflow: true})
	for _, n := range scripts {
		p.Actors[n].Type = workflowType
	}
	return p
}

// A run fails after a suspension, and an operator resumes it. Its next attempt has a new number.
func TestResumeAfterASuspension(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, nil, Script{Acts: []Act{{Verb: Sleep, After: time.Minute}}, End: Fail})
	if r := Run(t, withRuns(p, 0)); r.Err != nil {
		t.Error(r.Err)
	}
}

// A schedule fires on the actor of a suspended run, which has left the actor's line.
func TestFiringBesideASuspendedRun(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, nil,
		Script{Acts: []Act{{Verb: Remind, Script: 1, After: time.Second}, {Verb: Remind, Script: 1, After: time.Minute}}, End: Value},
		Script{Acts: []Act{{Verb: Sleep, After: longWait}}, End: Value})
	if r := RunTwins(t, withRuns(p, 1)); r.Err != nil {
		t.Error(r.Err)
	}
}

// The call of a run is parked, and an operator resumes it while the run is suspended. The run's repetition of the call
// finds the charge of the resumed call.
func TestResumedCallOfASuspendedRun(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, []Moment{{At: 10 * time.Minute, Trouble: Resume}, {At: 15 * time.Minute, Trouble: Restore}},
		Script{Acts: []Act{{Verb: Once, Script: 1}, {Verb: Charge, After: longWait}}, Again: 1, After: time.Second, End: Value},
		Script{Acts: []Act{{Verb: Charge, Undo: true, After: time.Second}}, End: Stumble})
	withRuns(p, 0)
	for p.Seed = range uint64(40) { // the seed decides whether the bank charges the callee, and makes the run wait
		if r := RunTwins(t, p); r.Err != nil {
			t.Fatalf("seed %d: %v", p.Seed, r.Err)
		}
	}
}

// A cancel ends a run's wait for a timer and a delegate that has succeeded, and the run continues. The delegate is undone or reported.
func TestCancelHidesADelegate(t *testing.T) {
	for _, undo := range []bool{false, true} {
		p := calm([]Request{{Verb: Tell}}, []Moment{{At: time.Minute, Trouble: Stop}},
			Script{Acts: []Act{{Verb: Delegate, Script: 1, Undo: undo}, {Verb: Timer, After: longWait}, {Verb: AwaitAll}}, End: Value},
			Script{End: Value})
		if r := RunTwins(t, withRuns(p, 0)); r.Err != nil {
			t.Errorf("undo %v: %v", undo, r.Err)
		}
	}
}

// An operator ends a sleep of a run that has two. The other sleep continues.
func TestWakeEndsOneSleep(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, []Moment{{At: time.Minute, Trouble: TryNow}},
		Script{Acts: []Act{{Verb: Timer, After: longWait}, {Verb: Timer, After: 2 * longWait}, {Verb: AwaitAll}}, End: Value})
	p.Calm = false
	if r := Run(t, withRuns(p, 0)); r.Err != nil {
		t.Error(r.Err)
	}
}

// An action in a branch of a run is refused after the run's last wait has ended. So a retry renews that refusal.
func TestRetryRenewsALateRefusal(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, nil,
		Script{Acts: []Act{{Verb: Charge, Beside: true, After: longWait}, {Verb: Sleep, After: time.Minute}}, Again: 1, After: time.Second, End: Value})
	withRuns(p, 0).Linger = never
	refusedLate := 0
	for p.Seed = range uint64(24) { // the seed decides whether the bank refuses a later attempt
		r := Record(t, p)
		requests := slices.DeleteFunc(r.Points, func(s string) bool { return !strings.Contains(s, "the bank gets") })
		if len(requests) > 1 && strings.HasSuffix(requests[1], "refuses") && !strings.HasSuffix(requests[0], "refuses") {
			if refusedLate++; len(requests) == 2 || r.Err != nil {
				t.Errorf("seed %d: %v: the retry has not renewed the refusal: %q", p.Seed, r.Err, requests)
			}
		}
	}
	if refusedLate == 0 {
		t.Error("no seed has the case")
	}
}

// The leader dies while a run waits in memory for a delegate. The next leader does not answer that wait with an offer.
func TestOfferBesideADelegateAtATakeOver(t *testing.T) {
	p := calm([]Request{{Verb: Tell, Key: "k"}}, nil,
		Script{Acts: []Act{{Verb: Ask, Offered: true, Within: time.Second}, {Verb: Delegate, Script: 1}, {Verb: AwaitAll}}, End: Value},
		Script{Acts: []Act{{Verb: Sleep, After: time.Second}}, Loops: 20, End: Value})
	p.Calm, p.Leaders, p.Failures = false, true, []Failure{{Step: 20, Trouble: Crash}}
	withRuns(p, 0, 1).Linger = never
	if r := Run(t, p); r.Err != nil || r.Lives < 2 {
		t.Errorf("%v, in %d lives", r.Err, r.Lives)
	}
}

// A firing panics while a second firing keeps its actor busy, so the other worker gets it only at the engine's next look for an
// idle moment. The program has not drained before that.
func TestFailedFiringAwaitsAnIdleActor(t *testing.T) {
	p := calm([]Request{{Verb: Tell}}, nil,
		Script{Acts: []Act{{Verb: Remind, Script: 1, After: time.Second}, {Verb: Remind, Script: 2, After: time.Second}}, End: Value},
		Script{End: Panic}, Script{End: Value})
	p.Bank, p.Workers = false, [][]int{{0}, {0}}
	p.Scripts[1].Actor, p.Scripts[2].Actor = 0, 0
	r := Record(t, p)
	if run := strings.Join(r.Points, "\n"); r.Err != nil || !strings.Contains(run, "attempt 2") {
		t.Errorf("%v\n%s", r.Err, run)
	}
}

// Each worker without a version counts as a release, so the second worker also tries a firing that has panicked. Seed 527 of TestReads has such a firing.
func TestFailedFiringInACluster(t *testing.T) {
	for _, verb := range []Verb{Once, Call} {
		p := calm([]Request{{Verb: Tell}}, nil,
			Script{Acts: []Act{{Verb: Remind, Script: 1, After: time.Second}}, End: Value},
			Script{Acts: []Act{{Verb: verb, Script: 2}}, End: Panic}, Script{End: Value})
		p.Bank, p.Calm, p.Leaders, p.Workers = false, false, true, [][]int{{0}, {0}}
		r := Record(t, p)
		resumes := slices.DeleteFunc(r.Trace, func(e trace.Event) bool { return e.Kind != trace.Resume })
		if r.Err != nil || len(resumes) != 1 {
			t.Errorf("with the verb %q the firing is resumed %d times, want 1: %v", verb, len(resumes), r.Err)
		}
	}
}

// A release removes a step that the bank has refused, and a redo drops the sleep behind it. The new sleep then stands before a record that
// the code has not reached, as if the release had added it. That replay differs, so a cancel does not skip the sleep.
func TestCancelSkipsNoSleep(t *testing.T) {
	first, second := Line{Name: "e0.1", Debt: "e0.1"}, Line{Name: "e0.2", Debt: "e0.2"}
	p := calm([]Request{{Verb: Tell}},
		[]Moment{{At: time.Minute, Trouble: Deploy}, {At: 2 * time.Minute, Trouble: Redo}, {At: 3 * time.Minute, Trouble: Stop}},
		Script{Acts: []Act{{Verb: Stretch, Lines: &[builds][]Line{{first, second}, {first}, {first}}}, {Verb: Sleep, After: longWait}, {Verb: Charge}}, End: Value})
	withRuns(p, 0)
	p.Walk, p.Calm = []int{0, 1}, false
	for p.Seed = range uint64(24) { // the seed decides on the bank's answer, and on the step of the redo
		if r := Record(t, p); r.Err != nil {
			t.Fatalf("seed %d: %v", p.Seed, r.Err)
		}
	}
}
