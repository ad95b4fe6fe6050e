package dispatch

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A call made once that fails keeps what it has done. Its actions keep their keys (flow/keys.go). Its own calls made once have
// no key that a provider could recognize, so the failing attempt lists their results in a note, which the next repetition gets.

// standingCall is an element of the note engine.StandingCalls: a call made once that has succeeded with an effect, and has no undo.
type standingCall struct {
	Name  uint64 `json:"name"` // the first half of its id
	Input uint64 `json:"input"`
	// Payload is the encoded input if the type has SameValue, and the note has room.
	Payload []byte `json:"payload,omitempty"`
	// Value is the result, unless TooLarge is true.
	Value    []byte `json:"value,omitempty"`
	TooLarge bool   `json:"too_large,omitempty"`
	// Apart takes the place of Value for a reference, which the engine must be able to find.
	Apart string `json:"apart,omitempty"`
	// Stays is true if the repetition begins behind the call.
	Stays bool `json:"stays,omitempty"`
}

// standingValues bounds the bytes of the results in the note, which each caller above keeps in its row. The inputs have as many.
const standingValues = 256 << 10

func digestOf(r *engine.Request) uint64 {
	return replay.Input{}.With(r.Payload).To(nameOf(r.Actor, r.Method)).Digest
}

// hasInputOf reports whether a request repeats the call. SameValue is Type.SameValue, so no mutex may be held.
func (c *standingCall) hasInputOf(r engine.Request, sameValue func(x, y []byte) bool) bool {
	if sameValue != nil && c.Payload != nil && sameValue(c.Payload, r.Payload) {
		r.Payload = c.Payload
	}
	return c.Input == digestOf(&r)
}

// earlierCalls returns the list that an earlier repetition has left. Worker.mu is held.
func (attempt *Attempt) earlierCalls() (calls []standingCall) {
	m := attempt.e.history.find(engine.EarlierCalls)
	if m == nil || m.Result == nil {
		return nil
	}
	_ = json.Unmarshal(m.Result.Value, &calls) // noteStandingCalls has encoded them
	for i := range calls {
		calls[i].Stays = calls[i].Stays && !m.Failed
	}
	return calls
}

// earlierCall returns the call of an earlier repetition that p would repeat. A call without a note has neither an input nor a result.
// Worker.mu is held.
func (attempt *Attempt) earlierCall(p *Wait) (_ standingCall, found bool) {
	for _, c := range attempt.earlierCalls() {
		if c.Name == p.id.Hi {
			return c, true
		}
	}
	if m := attempt.e.history.find(engine.EarlierEffects); m != nil && !p.req.Shielded {
		for name := range slices.Chunk(m.Result.Value, 8) {
			found = found || binary.LittleEndian.Uint64(name) == p.id.Hi
		}
	}
	return standingCall{Name: p.id.Hi}, found
}

// noteStandingCalls records the note of a call made once whose code has ended with an error or a tail call.
func (attempt *Attempt) noteStandingCalls(res *Result) {
	if res.Failure == nil && res.Tail == nil || !attempt.req.Once || !attempt.req.Nested() {
		return
	}
	if attempt.listStandingCalls(res.Failure != nil) {
		attempt.noteProgress()
	}
}

// listStandingCalls lets the next record have the note, and reports whether that has changed. The repetition of a call runs its
// ended steps again, so only the calls of a step that has failed can stay.
func (attempt *Attempt) listStandingCalls(failed bool) (changed bool) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	entries, calls := attempt.entries(), attempt.earlierCalls()
	for i, point := range attempt.way {
		if point.hasUndo && entries[i].State != rewind.NoEffect {
			entries[i].State = rewind.Undone
		}
	}
	plan, room := rewind.Rewind(entries, rewind.Cause{Reason: rewind.Repetition}), standingValues
	roomForInputs := standingValues
	for i, point := range attempt.way {
		p := point.call
		if p == nil || !p.req.Once || !p.settled.Load() {
			continue
		}
		if o := p.resp.Outcome; o.Failure == nil && p.resp.Residue != engine.LeftNothing && !point.hasUndo && !p.req.Shielded {
			calls, changed = slices.DeleteFunc(calls, func(c standingCall) bool { return c.Name == p.id.Hi }), true
			c := standingCall{Name: p.id.Hi, Input: digestOf(&p.req), Stays: failed && i < plan.Begin, TooLarge: len(o.Value) > room}
			if large.Is(o.Value) && !c.TooLarge {
				c.Apart, room = string(o.Value), room-len(o.Value)
			} else if !c.TooLarge {
				c.Value, room = o.Value, room-len(o.Value)
			}
			if in := p.req.Payload; attempt.e.actor.typ.SameValue != nil && len(in) <= roomForInputs {
				c.Payload, roomForInputs = in, roomForInputs-len(in)
			}
			calls = append(calls, c)
		}
	}
	if changed {
		note, _ := json.Marshal(calls) // numbers and bytes always encode
		g := attempt.progressing()
		g.unsure = append(g.unsure, engine.Result{ID: engine.ID{Hi: engine.StandingCalls.Hi, Lo: uint64(attempt.n)}, Note: engine.NoteRead, Outcome: engine.Outcome{Value: note}})
	}
	return changed
}

// meetEarlierCall is called before a repetition first sends a call made once. If an earlier repetition has made that call, it either
// records the earlier result, with which the engine then answers, or lets the call happen again. If nothing says that this is right,
// it ends the attempt with an error.
func (attempt *Attempt) meetEarlierCall(p *Wait, call *Call) error {
	attempt.c.mu.Lock()
	earlier, found := attempt.earlierCall(p)
	attempt.c.mu.Unlock()
	if !found {
		return nil
	}
	declared := call.Declared.choice()
	entries := []rewind.Entry{{State: rewind.Stands, Declared: declared}, {Failed: earlier.Stays}}
	s := rewind.Rewind(entries, rewind.Cause{Reason: rewind.Repetition}).Steps[0]
	why := "the failure did not come from the last step of the method, or undid an earlier step"
	switch {
	case s.Fate != rewind.Stay:
	case earlier.Input == 0:
		why, s.Unknown = "its result was lost when its caller was ended from outside", true
	case !p.req.Unnamed && !earlier.hasInputOf(p.req, attempt.e.actor.typ.SameValue):
		why, s.Unknown = "it now has a different input", declared != rewind.Read && declared != rewind.Repeat
	case earlier.TooLarge:
		why, s.Unknown = "its result was too large to keep", declared != rewind.Read && declared != rewind.Repeat
	default: // if this record or the report is refused, so is the call
		if earlier.Apart != "" {
			earlier.Value = []byte(earlier.Apart)
		}
		_ = attempt.note(engine.Progress{Results: []engine.Result{{ID: p.id, Name: call.Method, Note: engine.NoteRead, Outcome: engine.Outcome{Value: earlier.Value}}}})
		return nil
	}
	if !s.Unknown {
		return nil
	}
	attempt.listStandingCalls(true)
	name := ""
	if !p.req.Unnamed {
		name = strconv.Quote(call.Once) + " "
	}
	return attempt.parkAtCall(engine.Fail(engine.CodeUndeclared, fmt.Sprintf("the call %sof %s succeeded, and would happen again because its failed caller is retried: %s. "+
		"Declare the call with %s, or with %s only if it may happen twice. Then deploy, and resume",
		name, nameOf(call.To, call.Method), why, attempt.spelling().KeepStep, attempt.spelling().RepeatStep)))
}

// towardsLastLink returns nil unless the attempt must skip its step: see engine.LastLink. The keys of actions depend on the number of
// their step, so each skipped step is a tail call of its own.
func (attempt *Attempt) towardsLastLink() *Tail {
	r := attempt.req
	if r.KeyScope == 0 {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	m := attempt.e.history.find(engine.LastLink)
	if m == nil {
		return nil
	}
	if link := m.Result.Tail; link.Step == r.Step+1 {
		return &Tail{To: link.Actor, Method: link.Method, Payload: link.Payload}
	}
	return &Tail{To: r.Actor, Method: r.Method, Payload: r.Payload}
}

// codeBeginsAnew is the code of the cause by which a hold knows of engine.EarlierChanges. The cause's message describes the changes.
const codeBeginsAnew engine.Code = "chain_begins_anew"

// wouldRepeatChanges returns the reason to hold a chain of tail calls before its first step, or nil: see engine.EarlierChanges.
func (attempt *Attempt) wouldRepeatChanges() *engine.Failure {
	if attempt.req.KeyScope == 0 {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	m := attempt.e.history.find(engine.EarlierChanges)
	if m == nil || attempt.accepts(engine.AcceptNew) {
		return nil
	}
	f := engine.Fail(engine.ErrBadState, "the caller has retried a failed chain of tail calls, which must begin again at its first step")
	return engine.Hint{
		Fixes: []string{"Do the steps in a workflow, write only in the last step, or take the writes back in an undo that is a method of the same actor."},
		Remedies: []string{
			"To run the steps again, after you have repaired the state or if they may write twice:\n" + command("resume", attempt.req) + " --accept new",
			"To end the call, and keep the earlier writes:\n" + command("skip", attempt.req),
		},
	}.Put(f.Because(engine.Fail(codeBeginsAnew, "the earlier steps have recorded writes or tells on "+string(m.Result.Value))))
}

// standsIn reports whether the attempt must run no code: see engine.StandsIn.
func (attempt *Attempt) standsIn() bool {
	if attempt.req.KeyScope == 0 {
		return false
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	return attempt.e.history.find(engine.StandsIn) != nil
}

func errStandIn(r *engine.Request) *engine.Failure {
	f := engine.Fail(engine.ErrParked, "an operator has resumed this call, which has not succeeded yet: retry or resume the caller when the call has ended")
	f.Invocation, f.Actor, f.Method = r.ID.String(), r.Actor.String(), r.Method
	return f
}
