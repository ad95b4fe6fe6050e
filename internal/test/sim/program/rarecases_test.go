package program

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// rareCases has a program for each deliberate fault that a thousand random programs miss: its case is rare, or another
// rule makes up for it so that the books still balance. Each function returns an error if it sees the fault.
var rareCases = map[mutant.Fault]func(t *testing.T, seed uint64) error{
	mutant.AnyRetryRenews:  timeOutKeepsARefusal,
	mutant.UndoneKeyStays:  undoneKeyIsSpent,
	mutant.ForcedUndoLast:  deferredMethodGoesFirst,
	mutant.PlacesForgotten: callAfterACancelAndARestore,
}

// firstError runs a case with the seeds that let the bank and the operator make each of their choices.
func firstError(t *testing.T, run func(*testing.T, uint64) error) error {
	for seed := range uint64(12) {
		if err := run(t, seed); err != nil {
			return fmt.Errorf("seed %d: %w", seed, err)
		}
	}
	return nil
}

func TestRareCases(t *testing.T) {
	for fault, run := range rareCases {
		if err := firstError(t, run); err != nil {
			t.Errorf("the case of %v: %v", fault, err)
		}
	}
}

// firstCardKey matches the request for the first action of a script in a timeline.
var firstCardKey = regexp.MustCompile(`the bank gets \S+\.0 with the key (\w+)`)

// A card is declined, and then the method times out in a plain call, which does not make the refusal final. The next attempt does not
// ask that card again.
func timeOutKeepsARefusal(t *testing.T, seed uint64) error {
	p := calm([]Request{{Verb: Tell}}, nil,
		Script{Acts: []Act{{Verb: Charge}, {Verb: Call, Script: 1}}, End: Value},
		Script{Again: 1, After: longWait, End: Value})
	p.Seed, p.Types[0].Timeout = seed, time.Minute
	r := Record(t, p)
	beforeResume, _, _ := strings.Cut(strings.Join(r.Points, "\n"), "an operator resumes")
	requests := firstCardKey.FindAllStringSubmatch(beforeResume, -1)
	if slices.ContainsFunc(requests, func(m []string) bool { return m[1] != requests[0][1] }) {
		return errors.New("the card is asked with a second key")
	}
	return r.Err
}

// A call made once charges and fails, so the charge is undone. The repetition of the call has a new key.
func undoneKeyIsSpent(t *testing.T, seed uint64) error {
	p := calm([]Request{{Verb: Tell}}, nil,
		Script{Acts: []Act{{Verb: Once, Script: 1, Catch: Retry}}, End: Value},
		Script{Acts: []Act{{Verb: Charge, Undo: true}}, End: Stumble})
	p.Seed = seed
	r := Record(t, p)
	for i, point := range r.Points {
		if m := firstCardKey.FindStringSubmatch(point); m != nil && strings.Contains(strings.Join(r.Points[:i], "\n"), "the bank cancels "+m[1]) {
			return errors.New("a key is sent after its undo")
		}
	}
	return r.Err
}

// A method with a deferred method is canceled by force. The deferred method runs before the actor's next request.
func deferredMethodGoesFirst(t *testing.T, seed uint64) error {
	p := calm([]Request{{Verb: Tell}}, []Moment{{At: time.Minute, Trouble: Force}},
		Script{Acts: []Act{{Verb: Tell, Script: 1}, {Verb: Tell, Script: 2}}, End: Value},
		Script{Acts: []Act{{Verb: Defer}, {Verb: Await, Within: longWait}}, End: Value},
		Script{End: Value})
	p.Seed, p.Scripts[2].Actor = seed, 1
	r := Record(t, p)
	_, afterCancel, _ := strings.Cut(strings.Join(r.Points, "\n"), "an operator cancels")
	next, deferred := strings.Index(afterCancel, "start A/b.run"), strings.Index(afterCancel, "start A/b."+methodEnded)
	if next >= 0 && next < deferred {
		return errors.New("the next request begins before the deferred method")
	}
	return r.Err
}

// A later step is canceled while it waits for a limit, and the data are restored. The step's call still runs: it is
// made after the cancel, although the requests that came in between are not in the backup.
func callAfterACancelAndARestore(t *testing.T, seed uint64) error {
	between := Act{Verb: Tell, Script: 3, After: time.Second}
	p := calm([]Request{{Verb: Tell, Key: "k"}},
		[]Moment{{At: 0, Trouble: PauseLimit}, {At: time.Minute, Trouble: Stop}, {At: 2 * time.Minute, Trouble: Restore}},
		Script{Acts: []Act{between, {Verb: Tell, Script: 4, After: between.After}}, End: Tail, Next: 1},
		Script{Acts: []Act{{Verb: Call, Script: 2}}, End: Value},
		Script{End: Value}, Script{End: Value}, Script{End: Value})
	p.Types = append(p.Types, Type{Name: "B", Limit: true})
	p.Seed, p.Workers[0], p.Actors[1].Type = seed, []int{0, 1}, "B"
	r := RunTwins(t, p)
	if r.Err != nil || !slices.Contains(r.seen, "listed: A/c.run, script 2, done") {
		return errors.Join(r.Err, errors.New(strings.Join(r.seen, "\n")))
	}
	return nil
}
