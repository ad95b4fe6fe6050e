package local

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// This file has the few places in which the engine needs more of a large value than its reference.

// checkAnswer is Ask.Check for an answer that may be a reference. The misfit is nil above large.Inspected, and for a damaged value, so
// the code that waits gets such an answer and decides. mu is not held.
func (e *Engine) checkAnswer(a *engine.Ask, answer []byte) (whole []byte, misfit, err error) {
	if large.Is(answer) && (a.Example == nil || large.Size(answer) > large.Inspected) {
		return nil, nil, nil
	}
	whole, err = large.Fetch(e.lease.patience, e, answer)
	switch {
	case errors.Is(err, engine.ErrUnavailable) || err != nil && e.hurried():
		return nil, nil, err
	case err != nil:
		return nil, nil, nil //nolint:nilerr // the value is damaged
	}
	return whole, a.Check(whole), nil
}

// misfit is Ask.Misfit in the same way.
func (e *Engine) misfit(a *engine.Ask, answer []byte) (reason string, _ error) {
	whole, misfit, err := e.checkAnswer(a, answer)
	if misfit == nil {
		return "", err
	}
	return a.Misfit(whole), nil
}

// showsValue reports whether an input is JSON, as far as a reference tells. Other bytes may be those of a codec that hides the value.
func showsValue(input []byte) bool {
	r, isLarge := large.Parse(input)
	if !isLarge {
		return len(input) == 0 || json.Valid(input)
	}
	_, err := jsontext.NewDecoder(bytes.NewReader(r.Head), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)).ReadValue()
	return err == nil && len(r.Head) == r.Size || errors.Is(err, io.ErrUnexpectedEOF)
}

// withWholeInputs returns effects whose keyed requests have their inputs in place of references, or nil if that changes nothing. Format 47
// has stored fingerprints that can only be compared with the bytes of an input.
func (e *Engine) withWholeInputs(ef *engine.Effects) *engine.Effects {
	var whole *engine.Effects
	for i, r := range ef.Requests {
		if !r.Keyed || !large.Is(r.Payload) || large.Size(r.Payload) > large.Inspected {
			continue
		}
		input, err := large.Fetch(e.lease.patience, e, r.Payload)
		if err != nil {
			return nil
		}
		if whole == nil {
			whole = new(*ef)
			whole.Requests = slices.Clone(ef.Requests)
		}
		whole.Requests[i] = new(*r)
		whole.Requests[i].Payload = input
	}
	return whole
}
