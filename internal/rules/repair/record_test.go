package repair

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// This file builds the records of scenarios. A record is a list of clauses, each "NAME: WORDS". Unless the name is a key of runFacts,
// the clause is a step: an action, or another of stepKinds, with some stepFacts and declarations.

var stepKinds = map[string]struct {
	step   replay.Kind
	result Kind
}{
	"call": {replay.Call, OfCall}, "question": {replay.Question, OfQuestion}, "sleep": {replay.Sleep, OfSleep}, "child": {replay.Delegate, OfDelegates},
	"tell": {replay.Tell, OfSend}, "read": {replay.Read, OfRead}, "DropUndos": {replay.DropUndos, OfRead}, "closure": {replay.Action, OfAction},
}

var declarations = map[string]rewind.Choice{"ReadStep": rewind.Read, "RepeatStep": rewind.Repeat, "KeepStep": rewind.Keep}

var stepFacts = map[string]func(*builder, *Result){
	"done":       func(_ *builder, k *Result) { k.Outcome, k.Stands = &engine.Outcome{}, k.is(OfAction, OfCall, OfSend) },
	"refused":    func(b *builder, k *Result) { b.fail(k, &engine.Failure{Code: "refused"}) },
	"uncoded":    func(_ *builder, k *Result) { k.Failure().Code = "" },
	"panicked":   func(b *builder, k *Result) { b.fail(k, &engine.Failure{Kind: engine.FailurePanic}) },
	"canceled":   func(b *builder, k *Result) { b.fail(k, engine.Fail(engine.ErrCanceled, "")) },
	"undeclared": func(b *builder, k *Result) { b.fail(k, engine.FlagUndeclared.Put(&engine.Failure{})) },
	"parked": func(b *builder, k *Result) {
		b.fail(k, engine.Parked(&engine.Request{Frame: engine.Frame{ID: k.ID}}, nil))
		b.Calls = append(b.Calls, Call{Key: k.ID, Parked: []ParkedCall{{ID: k.ID}}})
	},
	"plain-link": func(_ *builder, k *Result) {
		k.Outcome.Failure = k.Failure().Because(engine.Fail(engine.CodePlainLink, ""))
	},
	"effect-below": func(b *builder, k *Result) {
		b.Calls = append(b.Calls, Call{Key: k.ID, Entry: rewind.Entry{State: rewind.Stands}})
	},
	"doubt":      func(_ *builder, k *Result) { k.Doubt, k.Stands, k.Failing = true, true, k.Outcome == nil },
	"AtMostOnce": func(b *builder, k *Result) { k.AtMostOnce, b.HoldsAtMostOnce = true, true },
	"undo": func(b *builder, k *Result) {
		b.Undos = append(b.Undos, Undo{Request: &engine.Request{Undo: &engine.Undo{Of: k.ID}}})
	},
	"freed":    func(b *builder, _ *Result) { b.writer.Free(b.writer.Last()) },
	"open":     func(*builder, *Result) {},
	"clean-up": func(*builder, *Result) {},
}

// The reason behind "fails", "parks" and "awaits a release" is the name of the step whose error the run passes on, or any other text.
var runFacts = map[string]func(b *builder, text string){
	"returns": func(b *builder, _ string) { b.Status, b.Ended = Succeeded, true },
	"fails": func(b *builder, reason string) {
		b.stop(Failed, b.failureFor(reason))
		b.Ended, b.MissedDeadline = true, reason == "deadline"
		for i := range b.Undos {
			b.Undos[i].Sent = true
		}
	},
	"parks":            func(b *builder, reason string) { b.stop(Parked, b.failureFor(reason)) },
	"awaits a release": func(b *builder, reason string) { b.stop(Parked, b.failureFor(reason).AwaitingRelease()) },
	"asks about":       func(b *builder, names string) { b.stop(Parked, b.failureFor("").Asking(strings.Split(names, ", "))) },
	"doubts the answer to": func(b *builder, names string) {
		questions := strings.Split(names, ", ")
		for _, name := range questions {
			b.writer.Bypass(b.byName[name].Number())
		}
		b.Status, b.Why = Parked, engine.FlagOldAnswer.Put(b.failureFor("").Asking(questions[:1]))
	},
	"differs": func(b *builder, differences string) {
		var plan engine.AcceptPlan
		b.check(json.Unmarshal([]byte(differences), &plan))
		b.Status, b.Why = Parked, b.failureFor("").Differing("").Planned(&plan)
	},
	"its source": func(b *builder, source string) {
		b.Why.Source = map[string]*engine.Source{"none": {}, "unknown": nil}[source]
	},
	"its message": func(b *builder, text string) { b.Why.Message = text },
	"is canceled": func(b *builder, _ string) { b.IsEnding, b.IsCanceledForGood = true, true },
	"is being":    func(b *builder, _ string) { b.IsEnding = true },
	"follows":     func(b *builder, _ string) { b.Request.Step++ },
	"was redone from": func(b *builder, step string) {
		b.Results = append(b.Results, Result{ID: LastRedo, Name: step, Kind: OfRead, When: 1})
	},
	"a redo has kept all from": func(b *builder, step string) {
		page, _ := b.writer.CutPage()
		b.Results = append(b.Results, Result{ID: page.ID, Kind: OfRead, Outcome: &page.Outcome})
		b.writer = new(*b.Record).Trail()
		b.writer.Redo(b.writer.Steps()[b.byName[step].Number()].Step, func(*replay.Step) bool { return true })
	},
	"the code now": func(b *builder, _ string) { b.outlooks[b.Request.ID] = &replay.Outlook{} },
	"the code now fails": func(b *builder, reason string) {
		f := b.failureFor(reason)
		if reason == "alike" {
			f = b.Why
		}
		b.outlooks[b.Request.ID] = replay.OutlookOfFailure(f, false)
	},
	"the code now keeps": func(b *builder, step string) {
		b.review = &replay.Review{Steps: map[int]replay.ReviewedStep{b.byName[step].Number(): {Declared: rewind.Keep}}}
	},
}

// world is the Source of a scenario.
type world struct {
	t        *testing.T
	texts    map[string]string // the records of the children and callees, by the names of their steps
	records  map[engine.ID]*Record
	review   *replay.Review
	outlooks map[engine.ID]*replay.Outlook
}

func (w *world) Read(id engine.ID) (*Record, error) { return w.records[id], nil }

func (w *world) IsFree(run engine.Actor) (bool, error) { return run.ID == "purged", nil }

func (w *world) Review(*Record) *replay.Review { return w.review }

func (w *world) Outlook(r *Record) *replay.Outlook { return w.outlooks[r.Request.ID] }

func (w *world) check(err error) {
	if err != nil {
		w.t.Fatal(err)
	}
}

type builder struct {
	*world
	*Record
	writer *replay.Run
	byName map[string]Step
}

func (w *world) build(name string, id engine.ID, text string) *Record {
	run := &engine.Request{Frame: engine.Frame{ID: id, Actor: engine.Actor{Type: name, ID: "1"}}, Method: engine.WorkflowMethod, Keyed: true, Step: 1}
	b := &builder{w, &Record{Request: run, HasPatientHost: true}, new(Record).Trail(), map[string]Step{}}
	for clause := range strings.SplitSeq(text, "; ") {
		if name, rest, _ := strings.Cut(clause, ": "); runFacts[name] != nil {
			runFacts[name](b, rest)
		} else {
			b.addStep(name, strings.Fields(rest))
		}
	}
	if page, ok := b.writer.CutPage(); ok {
		b.Results = append(b.Results, Result{ID: page.ID, Kind: OfRead, Outcome: &page.Outcome})
	}
	if b.Status == Parked {
		b.Why = new(*b.Record).Advise(b.Why)
	}
	return b.Record
}

func (b *builder) addStep(name string, words []string) {
	kind, hasKind := stepKinds[words[0]]
	if hasKind {
		words = words[1:]
	} else {
		kind.step, kind.result = replay.ActionWithInput, OfAction
	}
	s, err := b.writer.Begin(kind.step, name, replay.Input{})
	b.check(err)
	k, declared := &Result{ID: s.FirstID(0, b.Request), Name: s.Unique, Kind: kind.result}, rewind.Undeclared
	b.byName[s.Unique] = Step{Recorded: replay.Recorded{Step: s}, ID: k.ID, Result: k}
	for _, word := range words {
		if fact := stepFacts[word]; fact != nil {
			fact(b, k)
		} else if declared = declarations[word]; declared == rewind.Undeclared {
			b.t.Fatalf("%q is no fact", word)
		}
	}
	b.writer.Declare(s, declared, slices.Contains(words, "clean-up"))
	b.writer.SetReceived(k.ID, k.is(OfQuestion) && k.succeeded())
	if text := b.texts[s.Unique]; text != "" {
		b.records[k.ID] = b.build(name, k.ID, text)
	}
	if s.Kind == replay.Delegate {
		b.addJoin(k)
	} else if k.hasEnded() || k.Doubt {
		b.Results = append(b.Results, *k)
		b.end(s, k, k.ID)
	}
}

// addJoin gives a delegate a join of its own, and waits for that join.
func (b *builder) addJoin(delegate *Result) {
	note := engine.Derive("delegates", delegate.ID.String())
	join := replay.JoinID(note)
	b.Results = append(b.Results, Result{ID: note, Kind: OfDelegates, Stands: true, Outcome: &engine.Outcome{Value: fmt.Appendf(nil, "[%q]", delegate.Name)}})
	if r := b.records[delegate.ID]; r != nil && r.Status != Succeeded {
		r.Request.Delegation = &engine.Delegation{Join: join}
	}
	if delegate.hasEnded() {
		answers := engine.EncodeAnswers([]engine.Answered{{Name: delegate.Name, Outcome: *delegate.Outcome}})
		b.Results = append(b.Results, Result{ID: join, Kind: OfJoin, When: 1, Outcome: &engine.Outcome{Value: answers}})
	}
	wait, err := b.writer.Begin(replay.AllDelegates, join.String(), replay.Input{})
	b.check(err)
	b.end(wait, delegate, join)
}

// end hands the outcome of k to the code, if k has one.
func (b *builder) end(s *replay.Step, k *Result, holder engine.ID) {
	end := replay.End{Refusal: holder}
	switch {
	case !k.hasEnded():
		return
	case k.Doubt:
		end.How = replay.RefusedInDoubt
	case k.failed():
		end.How = replay.Refused
	}
	var wait replay.Wait
	b.writer.Open(&wait, s)
	b.writer.End(&wait, end)
	_, err := b.writer.Next(replay.Idle, func() time.Time { return time.Unix(1, 0) })
	b.check(err)
}

func (b *builder) fail(k *Result, f *engine.Failure) {
	f.Message, k.Outcome = "declined", &engine.Outcome{Failure: f}
}

func (b *builder) failureFor(reason string) *engine.Failure {
	switch s := b.byName[reason]; {
	case !s.Result.failed():
		return (&engine.Failure{Message: "declined"}).From()
	case s.Kind == replay.Delegate:
		return s.Result.Failure().From(replay.JoinID(engine.Derive("delegates", s.ID.String())).AnswerOfDelegate(s.Unique))
	default:
		return s.Result.Failure().From(s.ID)
	}
}

func (b *builder) stop(status Status, why *engine.Failure) {
	b.Status, b.Why = status, why
	b.writer.MarkUnwound()
}
