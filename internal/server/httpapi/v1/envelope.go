package v1

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"

	"github.com/pawl-go/pawl/internal/codec/jsonstream"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// An envelope is a body that has values as its members input and value. It can have large ones if its path names their actor.

// lifting returns the handler of a route that reads a large envelope in advance. It stores the large values, and leaves a small body
// for the audit trail and the route, in which a random text stands for each of them: see lifted.
func (h *Handler) lifting(d *described) serve {
	do, values, as := d.serve, 1, asInput
	switch d.in.(type) {
	case StartingOffer:
		values, as = 2, asOffer
	case Answer, Settlement, SetReminder:
	default:
		return do
	}
	return func(w http.ResponseWriter, r *http.Request) error {
		if p := passageOf(r); p.payload > large.Inspected && (r.ContentLength < 0 || r.ContentLength > int64(p.most)) {
			small, rest, err := p.open(values*p.payload+bodySlack, p.valueTooLarge)
			if rest != nil && err == nil {
				small, err = h.lift(r, jsonstream.NewReader(human.TextReader(rest)), values*large.Inspected+bodySlack, as)
			}
			if p.kept = small; err != nil {
				return err
			}
		}
		return do(w, r)
	}
}

var beforeValue = regexp.MustCompile(`"(input|value)"\s*:\s*$`)

// lift returns an envelope without its large values, in at most some bytes. The use is that of the member value.
func (h *Handler) lift(r *http.Request, source *jsonstream.Reader, most int, as use) ([]byte, error) {
	p := passageOf(r)
	p.lifted, source.Members = map[string][]byte{}, true
	var envelope, part []byte
	for err := error(nil); !source.IsAtEnd(); envelope = append(envelope, part...) {
		switch name := beforeValue.FindSubmatch(part[max(0, len(part)-100):]); {
		case name == nil || !source.InMember():
			source.Compact = false
			part, err = io.ReadAll(io.LimitReader(source, int64(most)+1))
		case string(name[1]) == "value":
			part, err = h.streamJSON(r, source, as, h.targetOfPath(r))
		default:
			part, err = h.streamJSON(r, source, asInput, h.targetOfPath(r))
		}
		if large.Is(part) {
			text := `"` + rand.Text() + `"`
			p.lifted[text], part = part, []byte(text)
		}
		switch {
		case errors.Is(err, jsonstream.ErrInvalid):
			return nil, problem(CodeBadRequest, "the body is %s", err)
		case err != nil:
			return nil, err
		case len(envelope)+len(part) > most || len(envelope) == 0 && len(part) > p.most:
			return nil, p.refuse(p.documentTooLarge(fmt.Sprint("larger than ", p.most)))
		}
	}
	return envelope, nil
}

// lifted returns the value of an envelope's member, or the reference of a large one.
func lifted(r *http.Request, member json.RawMessage) []byte {
	if reference := passageOf(r).lifted[string(member)]; reference != nil {
		return reference
	}
	return member
}

// targetOfPath finds the actor that a path names, also by one of its invocations or questions.
func (h *Handler) targetOfPath(r *http.Request) target {
	return func(ctx context.Context) (engine.Actor, error) {
		op := engine.Answering(h.rt.Session())
		if text := r.PathValue("question"); text != "" {
			q, err := openQuestion(ctx, op, text)
			if errors.Is(err, engine.ErrNotFound) { // a repeated answer is only compared, so any shard will do
				return engine.Actor{}, nil
			}
			return cmp.Or(q, &engine.Ask{}).Actor, err
		}
		if r.PathValue("inv") == "" {
			return actorOf(r), nil
		}
		id, err := h.idOf(r)
		if err != nil {
			return engine.Actor{}, err
		}
		in, err := op.Invocation(ctx, id)
		if err != nil {
			return engine.Actor{}, h.gone(r.PathValue("inv"), id, err)
		}
		return in.Request.Actor, nil
	}
}
