package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// SavedRunFormat is the SavedRun.Format that this release writes, and the newest that it reads.
const SavedRunFormat = 1

// SavedRun has all that the next attempt of a workflow's run would get. Users keep its JSON in files, so the names of
// its members, and of those of [Made] and [Outcome], must not change.
type SavedRun struct {
	Format   int    `json:"pawl_run"`
	Workflow string `json:"workflow"`
	ID       []byte `json:"id"`
	// Origin is a secret, since the ids of all questions are derived from it.
	Origin Origin `json:"origin"`
	// Parked is true if the run waits for an operator. Made is then as a resume would leave it.
	Parked bool `json:"parked,omitempty"`
	// Releases lists the versions that have hosted the workflow, the oldest first.
	Releases []string `json:"releases,omitempty"`

	// These fields are those of the Request.

	Step       uint32    `json:"step"`
	Generation uint64    `json:"generation,omitempty"`
	Payload    []byte    `json:"input,omitempty"`
	Created    time.Time `json:"created"`
	NotBefore  time.Time `json:"not_before,omitzero"`
	Labels     []byte    `json:"labels,omitempty"`
	Undo       *Undo     `json:"undo,omitempty"`
	Release    string    `json:"release,omitempty"`

	// These fields are those of the Delivery.

	Attempts uint32 `json:"attempts,omitempty"`
	Rests    uint32 `json:"rests,omitempty"`
	Undos    bool   `json:"undos,omitempty"`
	Mark     *Mark  `json:"cancel,omitempty"`
	Made     []Made `json:"made"`
	Cut      bool   `json:"cut,omitempty"`

	// Calls has the ID and the Result of each call that has ended.
	Calls []Made `json:"calls,omitempty"`
}

// ParseSavedRun reads the JSON of a saved run. Its error is ErrBadPayload.
func ParseSavedRun(b []byte) (*SavedRun, error) {
	var s SavedRun
	err := json.Unmarshal(b, &s)
	if s.Format > SavedRunFormat {
		return nil, &Error{Code: ErrBadPayload, Err: fmt.Errorf("the saved run has the format %d, and this release reads %d: upgrade Pawl", s.Format, SavedRunFormat)}
	}
	if err == nil {
		err = s.check()
	}
	if err != nil {
		return nil, &Error{Code: ErrBadPayload, Err: fmt.Errorf("the file is not one of pawl invocations save: %w", err)}
	}
	return &s, nil
}

func (s *SavedRun) check() error {
	if s.Format < 1 || s.Step == 0 || s.Actor().Check() != nil {
		return errors.New("it names no run")
	}
	for _, m := range s.Made {
		if m.Result == nil && (m.Join || m.Renewed || m.Note != 0 && m.Note != NoteSleep) || m.Result.hasNilCause() {
			return errors.New("a result is incomplete")
		}
	}
	for _, m := range s.Calls {
		if m.Result == nil || m.Result.hasNilCause() {
			return errors.New("the result of a call is incomplete")
		}
	}
	return nil
}

// hasNilCause reports whether a decoded outcome, which may be nil, has a null among its causes.
func (o *Outcome) hasNilCause() bool {
	if o == nil || o.Failure == nil {
		return false
	}
	for _, cause := range o.Failure.Causes {
		if cause == nil || (&Outcome{Failure: cause}).hasNilCause() {
			return true
		}
	}
	return false
}

// Actor returns the workflow and the id of the run.
func (s *SavedRun) Actor() Actor { return Actor{Type: s.Workflow, ID: string(s.ID)} }

// Delivery returns a delivery of the run whose attempt begins at once.
func (s *SavedRun) Delivery() Delivery {
	return Delivery{Attempts: s.Attempts, Rests: s.Rests, Undos: s.Undos, Mark: s.Mark, Made: s.Made, Cut: s.Cut, Request: &Request{
		Frame: Frame{ID: s.Origin.RunID(s.Actor()), Actor: s.Actor()}, Method: WorkflowMethod, Keyed: true,
		Step: s.Step, Generation: s.Generation, Payload: s.Payload, Created: s.Created, NotBefore: s.NotBefore, Labels: Labels(s.Labels), Undo: s.Undo, Release: s.Release,
	}}
}
