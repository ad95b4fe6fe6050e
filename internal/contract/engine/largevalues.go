package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// This file has what the types of the contract know of the values that are stored apart (package large).

// CheckValue is CheckSize for an input, a result, an event or a durable field. Its error says what to do.
func CheckValue[T any](what T, size, limit int) error {
	if size <= limit {
		return nil
	}
	advice := "keep"
	if size <= large.Limit {
		advice = "raise the limit of payloads, or keep"
	}
	return &Error{Code: ErrTooLarge, Err: fmt.Errorf("%v has %d bytes, the limit is %d: %s the data in a file or an object store and pass its name", what, size, limit, advice)}
}

// Fetch returns the value for which a reference stands, and any other value as it is.
type Fetch func(value []byte) ([]byte, error)

// FetchFrom returns the Fetch for a place.
func FetchFrom(ctx context.Context, p large.Place) Fetch {
	return func(value []byte) ([]byte, error) { return large.Fetch(ctx, p, value) }
}

// WhileKept returns a Fetch for those who only show values. It leaves the reference of a value that has more than most bytes, or that
// the history no longer keeps.
func (fetch Fetch) WhileKept(most int) Fetch {
	return func(value []byte) ([]byte, error) {
		if large.Size(value) > most {
			return value, nil
		}
		whole, err := fetch(value)
		if errors.Is(err, ErrNotFound) {
			return value, nil
		}
		return whole, err
	}
}

// Info gives an invocation its input and its result.
func (fetch Fetch) Info(in *Info) error {
	r, err := fetch.Request(in.Request)
	if err != nil {
		return err
	}
	o, err := fetch.Outcome(in.Outcome)
	if err == nil {
		in.Request, in.Outcome = r, o
	}
	return err
}

// Outcome returns an outcome, which may be nil, with its value. It does not change its argument, nor do the methods that follow.
func (fetch Fetch) Outcome(o *Outcome) (*Outcome, error) {
	if o == nil || !large.Is(o.Value) {
		return o, nil
	}
	value, err := fetch(o.Value)
	if err != nil {
		return nil, err
	}
	return &Outcome{Value: value}, nil
}

// Answers is fetch for a value that may be an EncodeAnswers, whose answers then have their values too.
func (fetch Fetch) Answers(value []byte) ([]byte, error) {
	if large.Is(value) || !large.MayBeIn(value) {
		return fetch(value)
	}
	all, _ := DecodeAnswers(value) // any other value has none
	if !slices.ContainsFunc(all, func(a Answered) bool { return large.Is(a.Value) }) {
		return value, nil
	}
	for i := range all {
		var err error
		if all[i].Value, err = fetch(all[i].Value); err != nil {
			return nil, err
		}
	}
	return EncodeAnswers(all), nil
}

// Fields returns some fields with their values.
func (fetch Fetch) Fields(fields []Field) (_ []Field, err error) {
	if !slices.ContainsFunc(fields, func(f Field) bool { return large.Is(f.Value) }) {
		return fields, nil
	}
	fields = slices.Clone(fields)
	for i := range fields {
		if fields[i].Value, err = fetch(fields[i].Value); err != nil {
			return nil, err
		}
	}
	return fields, nil
}

// HasReferences reports whether Fetch.Request has something to fetch.
func (r *Request) HasReferences() bool {
	return large.Is(r.Payload) || r.Undo != nil && large.Is(r.Undo.Result) || r.hasAnswers() && large.MayBeIn(r.Payload)
}

func (r *Request) hasAnswers() bool { return r.After != nil && r.After.Join != nil && r.After.Join.All }

// Request returns a request with its input, and with the result that it takes back.
func (fetch Fetch) Request(r *Request) (_ *Request, err error) {
	if !r.HasReferences() {
		return r, nil
	}
	if r = new(*r); r.hasAnswers() {
		r.Payload, err = fetch.Answers(r.Payload)
	} else {
		r.Payload, err = fetch(r.Payload)
	}
	if err == nil && r.Undo != nil {
		r.Undo = new(*r.Undo)
		r.Undo.Result, err = fetch(r.Undo.Result)
	}
	return r, err
}

// SaveRun returns the file of a run. Unlike the report SubjectSaved it has all values, so it can be replayed without its engine.
func SaveRun(ctx context.Context, s Session, id ID) ([]byte, error) {
	file, err := s.Operator().Report(ctx, Inquiry{Subject: SubjectSaved, Invocation: id})
	if err != nil {
		return nil, err
	}
	saved, err := ParseSavedRun(file)
	if err == nil {
		saved, err = FetchFrom(ctx, SessionOf(s, saved.Actor())).savedRun(saved)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(saved)
}

func (fetch Fetch) savedRun(s *SavedRun) (*SavedRun, error) {
	r, err := fetch.Request(&Request{Payload: s.Payload, Undo: s.Undo})
	if err != nil {
		return nil, err
	}
	s = new(*s)
	s.Payload, s.Undo, s.Made, s.Calls = r.Payload, r.Undo, slices.Clone(s.Made), slices.Clone(s.Calls)
	for _, list := range [][]Made{s.Made, s.Calls} {
		for i := range list {
			if err := fetch.made(&list[i]); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

func (fetch Fetch) made(m *Made) (err error) {
	if m.Saved, err = fetch(m.Saved); err != nil || m.Result == nil || !large.MayBeIn(m.Result.Value) {
		return err
	}
	m.Result = new(*m.Result)
	line, finding := ReadSettlement(m.Result.Value)
	if finding == nil || m.Note == 0 {
		m.Result.Value, err = fetch.Answers(m.Result.Value)
		return err
	}
	finding.Outcome.Value, err = fetch(finding.Outcome.Value)
	m.Result.Value = finding.Note(line)
	return err
}
