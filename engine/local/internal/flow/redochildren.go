package flow

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// A redo starts a delegate anew only if that has succeeded. An open delegate goes on, and the run renews a failed one (reopen.go).
// If these are runs, the redo applies to them too.

// delegated is a delegate that has left.
type delegated struct {
	joins  []engine.ID
	answer *Kept // of its last join; nil while that is open
	child  *Copy // nil if it has ended, and has left no row
	redo   *Redo // of the child, or nil
}

// closedByEnd reports whether the failure of the run has canceled the delegate.
func (d *delegated) closedByEnd() bool {
	return d.answer != nil && d.answer.failed() && d.answer.when == 0
}

func (k *Kept) delegateNames() (names []string) {
	if k.kind == keptDelegates {
		_ = json.Unmarshal(k.Outcome.Value, &names) // the dispatcher has encoded them
	}
	return names
}

func (x *Redo) readDelegates() error {
	x.delegates = map[string]*delegated{}
	for i := range x.Keeps {
		for _, name := range x.Keeps[i].delegateNames() {
			if x.delegates[name] == nil {
				x.delegates[name] = &delegated{}
			}
			d, join := x.delegates[name], replay.JoinID(x.Keeps[i].ID)
			d.joins, d.answer = append(d.joins, join), x.KeptOf(join)
		}
	}
	for _, s := range x.steps {
		d := x.delegates[s.Unique]
		if s.Kind != replay.Delegate || d == nil {
			continue
		}
		switch child, err := x.Read(s.ID); {
		case err != nil:
			return err
		case child == nil || !slices.ContainsFunc(d.joins, child.DelegateOf):
		case d.answer != nil && !child.Ended:
			return fmt.Errorf("%v is being canceled: try again when it has ended", s.Step)
		case child.Ended && !child.Request.IsRun():
			d.child = child
			if err := x.LearnCalls(child.Pending); err != nil {
				return err
			}
		default:
			d.child = child
		}
	}
	return nil
}

// planChild plans the redo of a delegate that has a step, or that has stopped. It reports whether the delegate has that step.
func (x *Redo) planChild(s Step, from string) (reached bool, err error) {
	d := x.delegates[s.Unique]
	if s.Kind != replay.Delegate || d == nil || d.child == nil || !d.child.Request.IsRun() {
		return false, nil
	}
	d.redo, err = x.plan(d.child, from)
	if reached = from != "" && err == nil; errors.Is(err, ErrNoStep) {
		d.redo, err = x.plan(d.child, "")
	}
	switch {
	case errors.Is(err, ErrCanceledRun): // a renewal has its own rules for that
	case err != nil:
		return false, fmt.Errorf("its child %v: %w", d.child.Request.Actor, err)
	case reached && d.child.Ended && d.answer == nil:
		return false, fmt.Errorf("its child %v has failed, and the run still waits for other children: try again when these have ended", d.child.Request.Actor)
	case !reached && !d.child.Stopped() && d.redo.Children == nil:
		d.redo = nil
	}
	return reached, nil
}

// addChildren adds the redos of the children that will run: those that are open, and those whose joins are renewed.
func (x *Redo) addChildren() {
	for _, s := range x.steps {
		d := x.delegates[s.Unique]
		if s.Kind == replay.Delegate && d != nil && d.redo != nil && (!d.child.Ended || d.answer != nil && x.renewed[d.answer.ID]) {
			x.Children, x.Plan.Children = append(x.Children, d.redo), append(x.Plan.Children, d.redo.Plan)
		}
	}
}

// hasFailed reports whether the run has got an error of a delegate itself.
func (x *Redo) hasFailed(name string) bool {
	f, _ := x.answerOf(name)
	return f != nil
}

// hasSucceeded reports whether the run has got the value of a delegate.
func (x *Redo) hasSucceeded(name string) bool {
	f, answered := x.answerOf(name)
	return answered && f == nil
}

// answerOf returns the error of a delegate whose join has ended, and whether that join has the result of the delegate.
func (x *Redo) answerOf(name string) (_ *engine.Failure, answered bool) {
	k := x.delegates[name].answer
	if x.answers == nil {
		x.answers = map[engine.ID]map[string]*engine.Failure{}
	}
	if x.answers[k.ID] == nil {
		all, _ := engine.DecodeAnswers(k.Outcome.Value) // a join that has failed has none
		x.answers[k.ID] = map[string]*engine.Failure{}
		for _, a := range all {
			x.answers[k.ID][a.Name] = a.Failure
		}
	}
	f, answered := x.answers[k.ID][name]
	return f, answered
}

// forgetDelegates removes the dropped delegates from the notes of their joins, or they would count as unreached.
func (x *Redo) forgetDelegates() {
	for i := range x.Keeps {
		k := &x.Keeps[i]
		switch names := slices.DeleteFunc(k.delegateNames(), func(name string) bool { return x.delegates[name] == nil }); {
		case k.kind != keptDelegates:
		case len(names) == 0:
			x.dropped[k.ID], x.dropped[replay.JoinID(k.ID)] = true, true
		default:
			list, _ := json.Marshal(names) // they are UTF-8
			k.Outcome = &engine.Outcome{Value: list}
		}
	}
}
