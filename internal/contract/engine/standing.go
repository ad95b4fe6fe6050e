package engine

import (
	"encoding/json"
	"slices"
)

// This file has what a worker and an engine tell each other so that a method is whole, or stops (docs/internals/books.md, rule 6).

// Residue is what an action or an ended call has left behind. Of two residues the lower one counts, and an unknown one is the zero value.
type Residue uint8

// The residues.
const (
	LeftStanding Residue = iota // a write, a tell, a reminder, or an action that nothing takes back
	LeftHarmless                // only steps that are marked as safe to repeat or to keep
	LeftNothing
)

// StepFacts describes an action or a call of a method to the method's later attempts.
type StepFacts struct {
	Name   string // of the action, or of the called method; [ReadName] for a recorded read
	Callee Actor  `cbor:",omitzero"`  // zero unless the step is a call
	Input  uint64 `cbor:",omitempty"` // see Request.Input
	// Residue is that of a call. For an action it is LeftNothing if the action only reads.
	Residue Residue `cbor:",omitempty"`
	Lasts   bool    `cbor:",omitempty"` // see Request.Lasts
	HasUndo bool    `cbor:",omitempty"`
	Unnamed bool    `cbor:",omitempty"` // see Request.Unnamed
	// IsUndone is true if Progress.TakeBack has sent the step's undo, and IsUndo is true for the call of that undo.
	IsUndone, IsUndo bool `cbor:",omitempty"`
}

// InputOfRead is Result.Input for an action that only reads. Such an action may have any input, so the field is free to say that.
const InputOfRead = 1

// ActionFacts returns what the name and the Result.Input of an action say of it.
func ActionFacts(name string, input uint64) *StepFacts {
	if input == InputOfRead {
		return &StepFacts{Name: name, Residue: LeftNothing}
	}
	return &StepFacts{Name: name, Input: input}
}

// IsFinal reports whether no retry renews the step. The facts may be nil.
func (s *StepFacts) IsFinal() bool { return s != nil && (s.IsUndone || s.IsUndo) }

// ReadName is the name of the note with the result of a method's call that has had no effect.
const ReadName = "@read"

// AcceptanceNote is the first half of the id of a method's note with an operator's [Acceptance]. The newest note counts.
var AcceptanceNote = Derive("acceptance of a method").Hi

// Hold says why a parked method keeps its actor and its caller.
type Hold struct {
	// Effects describes the effects that stand.
	Effects []string `json:"effects,omitempty"`
	// Writes names the durable fields, the tells and the reminders that the last attempt has not recorded.
	Writes []string `json:"writes,omitempty"`
	// HasUndos is true if an end with an error sends undos.
	HasUndos bool `json:"has_undos,omitempty"`
	// Differs is true if the last attempt has not come to a recorded effect, or had another input for it. Only then do
	// AcceptRecorded and AcceptNew change anything.
	Differs bool `json:"differs,omitempty"`
	// AwaitsFix is true if an action cannot continue before its code changes. The method then need not have effects.
	AwaitsFix bool `json:"awaits_fix,omitempty"`
	// BeginsAnew is true, beside Differs, if a chain of tail calls would record the changes of its earlier steps again. Only AcceptNew lets it.
	BeginsAnew bool `json:"begins_anew,omitempty"`
	// IsUnreadable is true if the code cannot read a value. The method then need not have effects.
	IsUnreadable bool `json:"unreadable,omitempty"`
	// Lost names the fields that such code lacks, and that AcceptLoss gives up.
	Lost []string `json:"lost,omitempty"`
}

// Holding returns a copy of f with which Session.Park holds the method.
func (f *Failure) Holding(h *Hold) *Failure {
	cause := &Failure{Message: "the method holds its actor", Reason: ReasonHeld}
	cause.Detail, _ = json.Marshal(h) // texts always encode
	held := *f
	held.Causes = append(slices.Clip(f.Causes), cause)
	return &held
}

// Holds reports whether f, which may be nil, is the reason for which a method is held.
func (f *Failure) Holds() bool { return f != nil && f.CauseFor(ReasonHeld) != nil }

// Hold returns what Holding has added to f, or nil.
func (f *Failure) Hold() *Hold {
	if !f.Holds() {
		return nil
	}
	h := &Hold{}
	_ = json.Unmarshal(f.CauseFor(ReasonHeld).Detail, h) // a failure that was shortened or redacted has no details
	return h
}
