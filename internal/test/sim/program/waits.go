package program

import (
	"fmt"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// questionName is the name of all questions of a script, and of the offers for them.
func questionName(script, index int, a Act) string {
	if a.Shared {
		return sharedName
	}
	return fmt.Sprintf("q%d.%d", script, index)
}

// ask does the acts Ask and Await.
func (r *run) ask(index int, a Act) *dispatch.Result {
	name := questionName(r.stamp.Script, index, a)
	if a.Offered {
		r.w.offerFrom(r, name)
	}
	ask := r.attempt.Ask
	if a.Verb == Await && len(r.parts) == 0 {
		ask = r.attempt.AskForWait
	}
	if a.Batch.Most > 0 {
		ask = r.askBatch(a)
	}
	q, err := ask(r.scope(a), name, nil, nil, a.Within)
	if err != nil {
		return r.broken(err)
	}
	if a.Verb == Ask || r.attempt.Run() != nil {
		r.parts = append(r.parts, q)
		return nil
	}
	if len(r.attempt.Held()) > 0 { // the wait would be refused
		return nil
	}
	o, err := q.Wait(r.attempt)
	if stop := r.inst.c.pass(r.attempt); stop != nil {
		err = stop
	}
	if err != nil {
		f, res := r.interrupted(err)
		if res != nil {
			return res
		}
		o = &engine.Outcome{Failure: f}
	}
	if err == nil {
		r.w.seals(r)
	}
	r.heard(engine.Answered{Name: name, Outcome: *o})
	return r.caught(a, o.Failure)
}

// delegate does the act Delegate.
func (r *run) delegate(a Act) *dispatch.Result {
	q, err := r.attempt.Delegate(r.scope(a), strconv.Itoa(a.Script), r.request(a))
	if err != nil {
		return r.broken(err)
	}
	r.w.seals(r)
	r.w.mu.Lock()
	r.invocation.delegatedAt[q.ID().String()] = r.attempt.Step()
	r.w.mu.Unlock()
	r.parts, r.stamp.Delegates = append(r.parts, q), append(r.stamp.Delegates, told{q.ID().String(), a.Script})
	return nil
}

// tail returns the tail call with which the script ends.
func (r *run) tail() *dispatch.Tail {
	s := r.script
	return &dispatch.Tail{To: r.w.actorOf(s.Next), Method: r.w.p.methodOf(s.Next), Payload: payload(s.Next, ""), Release: s.End == Release}
}

// heard notes the answer of a question or a delegate.
func (r *run) heard(a engine.Answered) {
	r.testForDoubt(a.Failure)
	text := a.Name + ": value"
	if f := a.Failure; f != nil {
		text = a.Name + ": " + describe(f)
	} else if _, err := strconv.Atoi(a.Name); err == nil {
		r.stamp.Won = append(r.stamp.Won, string(a.Value))
	} else if r.attempt.Run() != nil && len(a.Value) > 0 {
		text += " " + string(a.Value)
		r.receives(a)
	}
	r.stamp.Heard = append(r.stamp.Heard, text)
	r.w.answerSeen(r, a)
}

// describe returns what twins must agree on about a failure.
func describe(f *engine.Failure) string {
	if f.InDoubt() {
		return "error " + f.Code + " in doubt"
	}
	return "error " + f.Code
}
