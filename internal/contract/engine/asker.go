package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
)

// InquiryAnswer names the Question by which a worker is asked whether it can decode an answer.
// The body is the JSON of a [ProposedAnswer], and a refusal is ErrBadPayload.
const InquiryAnswer = "answer"

// DecoderKeyword is the field of a shape that names a type with a decoder of its own. Only the
// asker's code knows the texts that this takes.
const DecoderKeyword = "decoder"

// ProposedAnswer is an answer, with the shape of its question.
type ProposedAnswer struct{ Shape, Answer []byte }

// askerPatience bounds the wait for the hosts of an asker. An answer is taken without them.
const askerPatience = 2 * time.Second

// Answering returns the operator of a session. If the shape of a question has a DecoderKeyword,
// its Reply first lets a worker that hosts the asker decode the answer.
func Answering(s Session) Operator { return answering{s.Operator(), s} }

type answering struct {
	Operator
	s Session
}

func (o answering) Reply(ctx context.Context, id ID, answer []byte) error {
	if open, _, _ := o.Questions(ctx, AskQuery{Question: id, Limit: 1}); len(open) == 1 && open[0].ID == id { // else Reply has the error
		if err := o.tryOnAsker(ctx, &open[0], answer); err != nil {
			return err
		}
	}
	return o.Operator.Reply(ctx, id, answer)
}

func (o answering) tryOnAsker(ctx context.Context, a *Ask, answer []byte) error {
	_, schema := a.Expected()
	var keywords map[string]json.RawMessage
	if _ = json.Unmarshal(schema, &keywords); keywords[DecoderKeyword] == nil {
		return nil
	}
	if err := a.Check(answer); err != nil {
		return err
	}
	body, _ := json.Marshal(ProposedAnswer{schema, answer}) // bytes always encode
	ctx, cancel := context.WithTimeout(ctx, askerPatience)
	defer cancel()
	for _, m := range o.s.Members().All() {
		if !slices.ContainsFunc(m.Types, func(t Type) bool { return t.Name == a.Actor.Type }) {
			continue
		}
		_, err := o.s.Ask(ctx, &Question{Worker: m.Name, Name: InquiryAnswer, Body: body})
		if errors.Is(err, ErrBadPayload) {
			return fmt.Errorf("the answer to %q: %w", a.Name, err)
		}
		if err == nil {
			break
		}
	}
	return nil
}
