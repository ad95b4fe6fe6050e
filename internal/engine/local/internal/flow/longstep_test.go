package flow

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A step with indexes answers as the same step without them, whatever has happened to it.
func TestIndexesOfALongStep(t *testing.T) {
	const names = 4 * longStep
	random := rand.New(rand.NewPCG(1, 2))
	kinds := []record.ResultKind{record.Answered, record.Answered, record.Unanswered, record.AttemptFailed, record.FailedInDoubt}
	f, p := New(nil), &Pending{Request: &engine.Request{}}
	withIndexes := 0
	for round := range 5000 {
		id := engine.ID{Hi: 1 + random.Uint64N(names)}
		switch n := random.IntN(1000); {
		case n < 2:
			p.replaceKeeps(nil)
		case n < 20:
			p.renew(func(*Kept) bool { return random.IntN(2) == 0 })
		case n < 400:
			if p.undoOf(id) == nil {
				p.addUndo(&engine.Request{Undo: &engine.Undo{Of: id}, Payload: make([]byte, random.IntN(100))})
			}
		default:
			x := &record.ProgressOp{ID: id, Kind: kinds[random.IntN(len(kinds))], Attempts: 1, Due: time.Unix(random.Int64N(20), 0)}
			if x.Kind != record.Answered || random.IntN(8) == 0 {
				x.Out.Failure = engine.Fail(engine.ErrCanceled, "no")
			}
			f.result(p, x, 1)
		}
		if p.owed == nil || p.owed.index == nil || p.indexed() == nil {
			continue
		}
		withIndexes++
		plain := &Pending{Request: p.Request, Keeps: p.Keeps, owed: &owed{undos: p.Undos()}}
		for name := range uint64(names + 2) {
			if id := (engine.ID{Hi: name}); p.keptAs(id) != plain.keptAs(id) || p.undoOf(id) != plain.undoOf(id) {
				t.Fatalf("round %d: the indexes differ for name %d", round, name)
			}
		}
		if p.nextAttempt() != plain.nextAttempt() {
			t.Fatalf("round %d: the next try differs", round)
		}
		tooLarge := &engine.Request{Payload: oversized}
		if got, want := p.RoomForUndos(tooLarge), plain.RoomForUndos(tooLarge); !errors.Is(got, engine.ErrTooLarge) || got.Error() != want.Error() {
			t.Fatalf("round %d: got %v, want %v", round, got, want)
		}
	}
	if withIndexes < 1000 {
		t.Fatalf("only %d rounds had both indexes", withIndexes)
	}
}

// oversized is a payload for which no list of undos has room, so that the error names the size of the list.
var oversized = make([]byte, engine.UndoLimit)
