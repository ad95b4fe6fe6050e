package explore

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A lost answer turns the value of an attempt into a time-out, on its way to the engine. A refusal answers the
// next attempt in place of the action's code. The application needs no code for either: it follows the
// engine's answer to its acted, which allows another attempt or has an error.

// refused is the error of an attempt that explore refuses.
var refused = lines.Problem{Code: dispatch.ExploredRefusal, Message: "explore rejects the attempt after a lost answer"}

// answers is the state of the lost answers of a run.
type answers struct {
	points     []int             // at which an answer can be lost
	refusable  []int             // those of them that a refusal can follow
	keys       map[action]string // the idempotency keys of the present attempts, for an acted without a key
	doomed     map[string]bool   // the keys whose next attempt is refused
	atMostOnce map[string]bool   // the keys that have no next attempt
	refused    map[int64]bool    // the requests whose answers become refusals
}

// action is an action of a run of a method.
type action struct {
	run  int64
	name string
}

func newAnswers() answers {
	return answers{keys: map[action]string{}, doomed: map[string]bool{}, atMostOnce: map[string]bool{}, refused: map[int64]bool{}}
}

// loseAtPoint returns the message that the engine gets for a message of the application, whose point
// has just been counted.
func (w *world) loseAtPoint(m *lines.Message) *lines.Message {
	if m.Op != "acted" || m.Error != nil {
		return m
	}
	a := &w.answers
	key := cmp.Or(m.Key, a.keys[action{m.Run, m.Name}])
	a.points = append(a.points, w.points)
	if r := w.story.runs[m.Run]; r != nil && r.Key == "" && !r.Deferred && !a.atMostOnce[key] { // a refused undo is parked, whatever its code does
		a.refusable = append(a.refusable, w.points)
	}
	if w.schedule.has(refusal, w.points) {
		a.doomed[key] = true
	} else if !w.schedule.has(loss, w.points) {
		return m
	}
	w.story.lost(m, a.atMostOnce[key])
	lost := *m
	lost.Value, lost.Unused, lost.Error = nil, "", &lines.Problem{Message: "the attempt timed out: explore dropped its answer"}
	lost.Ending = &lines.Ending{Kind: fate.Retry, TimedOut: true}
	return &lost
}

// refuseAttempt returns the message that the application gets for a message of the engine. If that allows
// an attempt which is to be refused, refuseAttempt reports the refusal to the engine, and returns nil.
func (w *world) refuseAttempt(m *lines.Message) *lines.Message {
	a, request := &w.answers, w.story.asked[m.N]
	m.Quiet = false // the application must wait for the answer to each acted, which may be lost
	switch {
	case m.Op != "done" || request == nil:
	case a.refused[m.N]:
		if delete(a.refused, m.N); m.Error == nil {
			m.Error = new(refused)
			m.Error.Unknown = m.Unknown
		}
	case a.doomed[m.Key]:
		delete(a.doomed, m.Key)
		a.refused[m.N] = true
		w.story.event(fmt.Sprintf("the next attempt of the action %q fails with a declared error", request.Name))
		acted := &lines.Message{Op: "acted", N: m.N, Run: request.Run, Key: m.Key}
		acted.Name, acted.Error = request.Name, new(refused)
		w.life.give(acted)
		return nil
	case m.Key != "":
		a.keys[action{request.Run, request.Name}] = m.Key
		a.atMostOnce[m.Key] = a.atMostOnce[m.Key] || request.AtMostOnce
	}
	return m
}
