package replay

import (
	"slices"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// The trail has what the code said of a step when it last came to it. A correction may have added an undo or a declaration since. So the
// engine asks a worker for a dry pass before it plans a redo.

// ReviewQuestion is the name of that engine.Question. Its body is an engine.SavedRun, and its answer a Review, both as JSON.
const ReviewQuestion = "review"

// Review is what the deployed code says of the recorded steps of a run.
type Review struct {
	// Steps has the steps that the code has come to, by their numbers.
	Steps map[int]ReviewedStep `json:"steps"`
	// Complete is true if the code comes to no other recorded step.
	Complete bool `json:"complete,omitempty"`
}

// ReviewedStep is a step of a Review.
type ReviewedStep struct {
	Declared rewind.Choice `json:"declared,omitempty"`
	Undo     *ReviewedUndo `json:"undo,omitempty"`
}

// ReviewedUndo is the undo that the code gives a step. Its texts are bytes, since they need not be UTF-8.
type ReviewedUndo struct {
	Undo    *engine.Undo `json:"undo"`
	Type    string       `json:"type"`
	Actor   []byte       `json:"actor"`
	Method  string       `json:"method"`
	Payload []byte       `json:"payload,omitempty"`
	Marks   []byte       `json:"marks,omitempty"` // those at the end of the payload, if that is a reference
	Labels  []byte       `json:"labels,omitempty"`
	Release string       `json:"release,omitempty"`
	// Input is the digest of the input that the code now gives the step, and Target the id of the step's actor, if it has one.
	Input  uint64 `json:"input,omitempty"`
	Target []byte `json:"target,omitempty"`
}

// ReviewUndo describes the undo of a step with an input, which is nil for a closure.
func ReviewUndo(u *engine.Request, kind Kind, input []byte, target string) *ReviewedUndo {
	return &ReviewedUndo{
		Undo: u.Undo, Type: u.Actor.Type, Actor: []byte(u.Actor.ID), Method: u.Method, Payload: u.Payload, Labels: []byte(u.Labels), Release: u.Release,
		Input: digestWithoutUndo(kind, input, target), Target: []byte(target),
	}
}

// digestWithoutUndo returns the digest of the input of a step.
func digestWithoutUndo(kind Kind, input []byte, target string) uint64 {
	switch kind {
	case Action:
		return 0
	case ActionWithInput:
		return Input{}.With(input).Digest
	}
	return Input{}.With(input).To(target).Digest
}

// For returns the request that takes back a step which was recorded without an undo, or nil. An undo function gets the recorded input. The
// argument of any other undo comes from the present code, and so fits only a step that still has its input.
func (u *ReviewedUndo) For(s *Step) *engine.Request {
	if u == nil || u.Undo == nil {
		return nil
	}
	r := &engine.Request{
		Frame: engine.Frame{ID: UndoID(u.Undo.Of), Actor: engine.Actor{Type: u.Type, ID: string(u.Actor)}},
		Step:  1, Method: u.Method, Payload: u.Payload, Labels: engine.Labels(u.Labels), Release: u.Release, Undo: u.Undo,
	}
	isFunction := u.Method == engine.UndoMethod
	if s.Input.Digest == u.Input && (isFunction || s.Kind != Action) {
		return r
	}
	recorded := s.Input.value
	if recorded == nil {
		recorded = []byte(s.Input.Excerpt)
	}
	if !isFunction || digestWithoutUndo(s.Kind, recorded, string(u.Target)) != s.Input.Digest { // the trail has only a part of a large input
		return nil
	}
	r.Payload = slices.Concat(recorded, u.marks())
	return r
}

func (u *ReviewedUndo) marks() []byte {
	if large.Is(u.Payload) {
		return u.Marks
	}
	present, _ := args.CutMarks(u.Payload)
	return u.Payload[len(present):]
}

// SetReference replaces the payload by its reference.
func (u *ReviewedUndo) SetReference(reference []byte) { u.Marks, u.Payload = u.marks(), reference }

// Review returns the steps that a dry pass has come to. Undos has their undos, by their numbers.
func (r *Run) Review(undos map[int]*ReviewedUndo) map[int]ReviewedStep {
	steps := map[int]ReviewedStep{}
	for _, s := range r.steps {
		if s.begin == nil || s.begin.done {
			steps[s.number] = ReviewedStep{Declared: s.Entry().Declared, Undo: undos[s.number]}
		}
	}
	return steps
}
