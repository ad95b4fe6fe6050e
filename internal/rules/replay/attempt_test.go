package replay

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// This file drives the attempts of a scenario, as the dispatcher would. A step is "NAME=INPUT>RESULT (WORDS)", of which only the name is needed.
// It is an action with an input unless a word is a key of kindWords. Further words are declarations, "cleanup", "undo", and how a first action attempt
// ends: "refused", "doubt", "unbegun" for an error of Pawl, or "open". The step "fails" ends the code with an error, and "waits" leaves it there.
//
// A result is the name of the record that a step takes, after a word that says how, unless the record is simply the step's own.

var kindWords = map[string]Kind{"closure": Action, "call": Call, "tell": Tell, "child": Delegate, "sleep": Sleep, "question": Question, "read": Read}

var declarationWords = map[string]rewind.Choice{"ReadStep": rewind.Read, "RepeatStep": rewind.Repeat, "KeepStep": rewind.Keep}

var endWords = map[string]How{"refused": Refused, "doubt": RefusedInDoubt, "unbegun": Failed}

var reasonWords = map[Reason]string{
	InputDiffers: "InputDiffers", OwnerCameLate: "OwnerCameLate", NotReached: "NotReached", UndoDiffers: "UndoDiffers", Renamed: "Renamed",
	OwnerUnknown: "OwnerUnknown", Overtaken: "Overtaken", AskedEarlier: "AskedEarlier",
}

var errorWords = map[error]string{
	ErrUnproven: "needs a dry pass", ErrMayReplace: "needs a dry pass for kept steps", ErrOwnerUnjudged: "needs a dry pass for owners",
	ErrHeld: "is held", ErrAmbiguous: "is ambiguous", ErrAgain: "begins again",
}

// codeStep is a step in the code of a scenario.
type codeStep struct {
	name, result string
	kind         Kind
	input        Input
	declared     rewind.Choice
	how          How
	words        []string
}

func (x *scene) parseStep(text string) codeStep {
	text, words, _ := strings.Cut(strings.TrimSuffix(text, ")"), " (")
	text, result, _ := strings.Cut(text, ">")
	name, input, _ := strings.Cut(text, "=")
	c := codeStep{name: name, result: result, kind: ActionWithInput, words: strings.Fields(words)}
	for _, word := range c.words {
		kind, isKind := kindWords[word]
		if isKind {
			c.kind = kind
		}
		c.declared, c.how = cmp.Or(declarationWords[word], c.declared), cmp.Or(endWords[word], c.how)
		if !isKind && declarationWords[word] == 0 && endWords[word] == 0 && !slices.Contains([]string{"cleanup", "undo", "open"}, word) {
			x.t.Fatalf("%q is no word for a step", word)
		}
	}
	if !slices.Contains([]Kind{Action, Sleep, Question, Read}, c.kind) {
		c.input = Input{}.With([]byte(cmp.Or(input, "0")))
	}
	return c
}

func (c codeStep) has(word string) bool { return slices.Contains(c.words, word) }

func (x *scene) show(format string, args ...any) {
	x.shown = append(x.shown, fmt.Sprintf(format, args...))
}

func (x *scene) load() *Run {
	r := x.pages.load(x.t)
	r.Version = x.version
	r.Renew(func(engine.ID) bool { return false })
	if !r.Fresh() {
		r.Proven, r.OwnerOf = func(Kind, string) bool { return false }, func(int) Owner { return unjudgedOwner }
	}
	r.Prepare(func() bool { return x.isCanceled })
	r.NoteUnbegun(func(s *Step) bool { return !x.unbegun[s.Name] })
	r.Describe = func(s *Step) rewind.Entry {
		e := s.Entry()
		e.HasUndo = e.Stands() && x.undos[s.Name]
		return e
	}
	for _, set := range x.facts {
		set(r)
	}
	return r
}

// replay makes attempts until one does not begin again.
func (x *scene) replay(steps string, prepare func(*Run)) {
	for range 5 {
		r := x.load()
		prepare(r)
		err := x.attempt(r, strings.Split(steps, ", "))
		x.showFindings(r, err)
		if r.ReturnRenewed(); !x.isDry || errors.Is(err, ErrAgain) {
			x.save(r)
		}
		if !errors.Is(err, ErrAgain) {
			return
		}
	}
	x.t.Fatalf("%s begins again without end", steps)
}

func (x *scene) attempt(r *Run, steps []string) error {
	hasCleanedUp := r.HasCleanedUp()
	for _, text := range steps {
		if text == "fails" {
			r.MarkUnwound()
		}
		if text == "fails" || text == "waits" {
			return nil
		}
		c := x.parseStep(text)
		if hasCleanedUp {
			if err := x.goBack(r, c); err != nil {
				return err
			}
		}
		if err := x.step(r, c); err != nil {
			if word := errorWords[err]; word != "" {
				x.show("%s %s", c.name, word)
			}
			return err
		}
	}
	return r.Finish()
}

func (x *scene) goBack(r *Run, c codeStep) error {
	x.checkPurity(r, c, atCleanUps)
	err := r.GoBack(c.kind, c.name, c.input, x.isCanceled, x.isDry)
	if errors.Is(err, ErrAgain) {
		x.show("%s goes back", c.name)
	}
	return err
}

func (x *scene) step(r *Run, c codeStep) error {
	x.checkPurity(r, c, atOwnRecord, atFreeRecords, atNewStep, atProof)
	s, err := r.Begin(c.kind, c.name, c.input)
	if err == nil && c.kind == Question {
		err = x.checkAnswer(r, s)
	}
	if err != nil {
		return err
	}
	x.show("%s%s", howTaken(s), s.Unique)
	if x.isDry && s.IsNew() && r.QuestionBehindRound(s) != nil {
		x.show("a further round")
	}
	r.Declare(s, c.declared, c.has("cleanup"))
	x.undos[c.name], x.unbegun[c.name] = x.undos[c.name] || c.has("undo"), c.has("unbegun")
	if x.results[s.Unique] == "" {
		x.results[s.Unique] = c.result
	}
	if kinds[c.kind].wait {
		r.Await(s)
	}
	if c.kind == Tell {
		return nil
	}
	return x.await(r, s, c)
}

func howTaken(s *Step) string {
	switch {
	case s.IsNew() && s.WasRedone():
		return "kept "
	case s.isEarly:
		return "early "
	case s.IsNew() && s.Added():
		return "late "
	case s.IsNew():
		return "new "
	case s.isLent:
		return "borrows "
	case s.isRenewed:
		return "renews "
	}
	return ""
}

func (x *scene) resultOf(s *Step) *engine.Outcome {
	return &engine.Outcome{Value: []byte(x.results[s.Unique])}
}

func (x *scene) checkAnswer(r *Run, question *Step) error {
	var err error
	if question.IsToBeAskedAgain() {
		err = ErrAsksAgain
	} else if late := NewResult(r.LateResults(question, x.resultOf), nil); late != nil {
		err = r.RefuseAnswer(question, late)
	}
	if errors.Is(err, ErrAsksAgain) {
		r.AskAgain(question)
		return ErrAgain
	}
	return err
}

// await returns when the code has the end of a step. Behind an open step the code continues as another branch.
func (x *scene) await(r *Run, s *Step, c codeStep) error {
	w := &Wait{}
	if r.Open(w, s); c.has("open") {
		if w.stage != Held {
			r.Move(w, Working)
		}
		return nil
	}
	end := End{How: c.how, Refusal: engine.Derive(s.Unique), Failure: &engine.Failure{}, Result: x.resultOf(s)}
	for w.stage != Over {
		if w.stage != Held {
			r.End(w, end)
		}
		next, err := r.Next(Idle, func() time.Time { return time.Unix(1, 0) })
		if err != nil {
			return err
		} else if next == nil {
			x.t.Fatalf("%v does not end", s)
		} else if next != w {
			r.Move(next, Working)
		}
	}
	return nil
}

// showFindings shows why an attempt has stopped, and what the driver would learn from it.
func (x *scene) showFindings(r *Run, err error) {
	if errors.Is(err, ErrHeld) && r.LacksOnlyUnwinding() {
		x.show("lacks only its unwinding")
	} else if errors.Is(err, ErrHeld) {
		err = r.LackedRecord()
	}
	if c, ok := errors.AsType[*Conflict](err); ok {
		x.show("differs: %s %s", reasonWords[c.Reason], c.Step.Unique)
	}
	if c, ok := errors.AsType[*CleanedUp](cmp.Or(err, r.WouldAsk())); ok {
		x.show("%s %s after %s%s", map[bool]string{false: "asks about", true: "would ask about"}[err == nil], strings.Join(c.Steps, " and "), c.CleanUp.Unique, remedyIn(c.Error()))
	}
	if c := r.TakeReport(); c != nil {
		x.show("reports: %s %s", reasonWords[c.Reason], c.Step.Unique)
	}
	for _, c := range r.Accepted() {
		x.show("accepted: %s %s", reasonWords[c.Reason], c.Step.Unique)
	}
	if r.Renames != nil && r.Renames.First != nil {
		x.show("renamed: %s", r.Renames.First.Step.Unique)
	}
	if r.found != nil {
		owners := r.FoundOwners()
		for _, s := range r.steps {
			if owners[s.number] > NoLaterOwner {
				x.show("later owner of %s: %s", s.Unique, ownerWords[owners[s.number]])
			}
		}
	}
}

func remedyIn(question string) string {
	switch {
	case strings.Contains(question, "Or declare"):
		return " or a declaration"
	case strings.Contains(question, "under a patch"):
		return " or a patch"
	}
	return ""
}
