package program

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the locks of programs, which a Finally frees, and their undo functions. Each violation begins with "a Finally:".

// Hold is the verb of an action that takes a lock. Its Finally is an undo function.
const Hold Verb = "hold"

// holdInput begins the input of such an action.
const holdInput = "hold "

// hold is what the world knows of the key of a Hold. world.mu guards it.
type hold struct {
	key, input string
	by         *invocation
	// inside has the locks that the same run has taken later, and has held together with this one.
	inside []*hold
	got    bool      // the code has received the action's value
	freed  time.Time // zero while it is held
}

// WithFinallys lets the scripts of a program with a bank take locks, and gives some of their undos to a function. It returns the program.
func WithFinallys(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xf1a1))
	for n := range p.Scripts {
		s := &p.Scripts[n]
		share := 12
		if p.inWorkflow(n) {
			share = 3
		}
		var acts []Act
		for _, a := range s.Acts {
			if r.IntN(share) == 0 {
				acts = append(acts, Act{Verb: Hold, Undo: true, Pass: true, CleanUp: a.CleanUp})
			}
			a.Function = a.Undo && r.IntN(3) == 0
			acts = append(acts, a)
		}
		s.Acts = acts
	}
	return p
}

// undoFunction returns the undo that is a function.
func (r *run) undoFunction(finally bool) *dispatch.Call {
	return &dispatch.Call{To: engine.Actor{Type: r.w.p.Types[0].Name}, Method: engine.UndoMethod, Finally: finally}
}

// hold does the act Hold.
func (r *run) hold(index int, a Act) *dispatch.Result {
	name := fmt.Sprintf("hold%d.%d", r.stamp.Script, index)
	action, err := r.attempt.NewAction(name, []byte(holdInput+r.counted(name)), r.undoFunction(true))
	if err == nil {
		err = action.Begin(r.scope(a))
	}
	if err == nil && action.Kept == nil {
		r.w.actionAttemptBegins(r, action, a)
		r.w.takeHold(r, action.Key(), holdInput+r.counted(name))
		if err = r.inst.c.pass(r.attempt); err == nil {
			err = action.End(&engine.Outcome{Value: []byte(action.Key())})
		}
		action.Close()
	}
	if err != nil {
		f, res := r.interrupted(err)
		if res != nil {
			return res
		}
		return r.caught(a, f)
	}
	r.w.seals(r)
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	if l := r.w.holds[action.Key()]; l != nil && r.counts() {
		l.got, r.held = true, append(r.held, l)
	}
	return nil
}

// takeHold notes a lock, and checks that the run has freed the locks of its earlier steps.
func (w *world) takeHold(r *run, key, input string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.holds[key] != nil {
		return
	}
	l := &hold{key: key, input: input, by: r.invocation}
	w.holds[key] = l
	w.res.Holds++
	if r.attempt.Run() != nil && r.counts() {
		for _, outer := range r.held {
			outer.inside = append(outer.inside, l)
		}
	}
}

// checkHolds checks that a run which begins an action has the locks of its present round, and none of an earlier round. mu is held.
func (w *world) checkHolds(r *run) {
	if r.attempt.Run() == nil {
		return
	}
	for _, l := range r.held {
		if !l.freed.IsZero() {
			w.failLocked("a Finally: %s acts without its lock %s", r.text(), l.input)
		}
	}
	for _, l := range r.released {
		if l.freed.IsZero() && !r.invocation.isCanceled() && !r.invocation.overruled {
			w.failLocked("a Finally: %s acts behind DropUndos, before its lock %s is freed", r.text(), l.input)
		}
	}
}

// checkChildFreed checks that a run gets the value of a child only when that child's locks are freed.
func (w *world) checkChildFreed(r *run, child engine.ID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r.invocation.isCanceled() || !r.counts() {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(w.holds)) {
		if l := w.holds[key]; l.got && l.by.id == child.String() && l.freed.IsZero() {
			w.failLocked("a Finally: %s gets the value of %s, which still holds %s", r.text(), l.by.name, l.input)
		}
	}
}

// freeHold is the undo function of a Hold.
func (w *world) freeHold(req *engine.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	key := req.Undo.Of.String()
	if w.holds[key] == nil { // the action has not begun, and a late one finds its key closed
		w.holds[key] = &hold{key: key, input: string(req.Payload)}
	}
	l := w.holds[key]
	if !l.freed.IsZero() {
		return
	}
	l.freed = time.Now()
	w.note("the lock %s is freed", key)
	switch result := string(req.Undo.Result); {
	case l.input != string(req.Payload), req.Undo.HasResult && result != key:
		w.failLocked("a Finally: the undo of %s (%s) gets the input %s and the result %s", l.input, key, req.Payload, result)
	case l.got && !req.Undo.HasResult && !l.by.cut && !l.by.forced:
		w.failLocked("a Finally: the undo of %s (%s) gets no result", l.input, key)
	}
	for _, inner := range l.inside {
		if inner.freed.IsZero() && time.Since(req.Created) < engine.UndoPatience && !w.exempt(redoneLockInDoubt, l.by.id, l.by.redone && !inner.got) {
			w.failLocked("a Finally: %s is freed before %s, which its run has taken later", l.input, inner.input)
		}
	}
}

// takeBack does the work of an undo.
func (w *world) takeBack(req *engine.Request, of string) {
	if req.Method == engine.UndoMethod && strings.HasPrefix(string(req.Payload), holdInput) {
		w.freeHold(req)
	} else {
		w.refund(of)
	}
}

// checkFreed checks that no invocation that has ended holds a lock.
func (c *checker) checkFreed() {
	for _, key := range slices.Sorted(maps.Keys(c.holds)) {
		if l := c.holds[key]; l.freed.IsZero() && (c.done[l.by.id] || c.failed[l.by.id]) {
			c.wrong("a Finally: %s has ended, and still holds %s (%s)", l.by.name, l.input, key)
		}
	}
}
