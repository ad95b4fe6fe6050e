package ledger

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// KeepAnswersFor is the time for which a repeated answer is recognised.
const KeepAnswersFor = 24 * time.Hour

// Questions owns the open questions and the digests of recent answers. A join is stored as a question without a name.
type Questions struct {
	set, create setter
	due         *Due
	named       int // counts the open questions that have a name
	joins       int // counts the open joins
}

// Named returns the number of open questions, without the joins.
func (q *Questions) Named() int { return q.named }

// All returns the number of open questions and joins.
func (q *Questions) All() int { return q.named + q.joins }

// Open stores the question of an op ask.
func (q *Questions) Open(x *record.ProgressOp) {
	w := record.NewValue()
	w.ProgressBody(x)
	a := x.Ask()
	q.count(&a, 1)
	q.create(mapOpen, idKey(a.ID), w.Value())
	q.create(mapByActor, byActorKey(&a), []byte(idKey(a.ID)))
	if !a.Expires.IsZero() {
		q.due.addNew(a.Expires, a.ID, withType(a.Actor.Type, mapOpen))
	}
}

// Close removes an open question.
func (q *Questions) Close(a *engine.Ask) {
	q.count(a, -1)
	q.set(mapOpen, idKey(a.ID), nil)
	q.set(mapByActor, byActorKey(a), nil)
	if !a.Expires.IsZero() {
		q.due.Remove(a.Expires, a.ID)
	}
}

// RememberAnswer keeps the digest of an answer for KeepAnswersFor.
func (q *Questions) RememberAnswer(question engine.ID, answer []byte, when time.Time) {
	q.set(mapAnswered, idKey(question), digest(answer))
	q.due.add(when.Add(KeepAnswersFor), question, mapAnswered)
}

// ForgetAnswer removes the digest of an answer, if there is one, and the entry of Due with this id and time.
func (q *Questions) ForgetAnswer(question engine.ID, due time.Time) {
	q.set(mapAnswered, idKey(question), nil)
	q.due.Remove(due, question)
}

func (q *Questions) count(a *engine.Ask, by int) {
	if a.Name == "" {
		q.joins += by
	} else {
		q.named += by
	}
}

func byActorKey(a *engine.Ask) string { return SlotOf(a).prefix() + idKey(a.ID) }

func digest(answer []byte) []byte {
	sum := sha256.Sum256(answer)
	return sum[:16]
}

// Question returns an open question, or nil.
func (r Reader) Question(id engine.ID) (*engine.Ask, error) {
	b, err := r.state.Lookup(mapOpen, idKey(id))
	if b == nil {
		return nil, err
	}
	x, err := record.DecodeProgress(b)
	if err != nil {
		return nil, err
	}
	return new(x.Ask()), nil
}

// QuestionsIn yields the open questions of a slot. It yields nil for a question that was closed meanwhile.
func (r Reader) QuestionsIn(s Slot) iter.Seq2[*engine.Ask, error] {
	return each(context.Background(), r, mapByActor, s.prefix(), "", smallPage, func(c engine.Field) (*engine.Ask, error) {
		return r.Question(firstID(string(c.Value)))
	})
}

// ListQuestions returns a page of the open questions that a query selects, and the query's From for the next page.
func (r Reader) ListQuestions(ctx context.Context, q *engine.AskQuery) (page []engine.Ask, next string, _ error) {
	read := func(c engine.Field) (*engine.Ask, error) {
		next = c.Entry
		return r.Question(firstID(string(c.Value)))
	}
	size := 0
	for a, err := range each(ctx, r, mapByActor, partsKey(q.Type, q.ID, q.Name), q.From, smallPage, read) {
		switch {
		case err != nil:
			return nil, "", err
		case a == nil || !q.Selects(a):
		case len(page) >= cmp.Or(q.Limit, 100) || len(page) > 1 && size > PageBytes:
			return page, next, nil
		default:
			page, size = append(page, *a), size+len(a.Subject)
		}
	}
	return page, "", nil
}

// Answered reports whether the answer to a question is still remembered, and whether it equals the given answer.
func (r Reader) Answered(question engine.ID, answer []byte) (known, same bool, err error) {
	first, err := r.state.Lookup(mapAnswered, idKey(question))
	return first != nil, bytes.Equal(first, digest(answer)), err
}
