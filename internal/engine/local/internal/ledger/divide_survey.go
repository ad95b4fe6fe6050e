package ledger

import (
	"bytes"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Surveyor hears of the entries of a copy's ledger that name actors.
type Surveyor interface {
	// Row gets the whole row of a stored invocation, and LastRow that of an ended one.
	Row(row []byte) error
	LastRow(row []byte) error
	// EndedRun gets an ended run or a held result.
	EndedRun(*EndedRun)
	// Awaited gets an open question or join, or a request that waits for a reply or has one.
	Awaited(id engine.ID, on engine.Actor)
	// IfUnused gets the undo or report that is sent if no step takes a result of a join.
	IfUnused(join engine.ID, r *engine.Request)
}

// Survey decodes the entries of a ledger, in which the parts of a run must follow each other, behind its row.
type Survey struct {
	heads map[engine.ID][]byte // of the long runs whose parts are still to come
	parts [][]byte
}

// Add passes the content of an entry on.
func (s *Survey) Add(e record.Entry, to Surveyor) error {
	owner, err := OwnerOf(e)
	if err != nil {
		return err
	}
	switch e.Map {
	case mapStored, mapQueued:
		return s.addRow(RowIn(e), to)
	case mapParts:
		return s.addPart(owner.ID, e, to)
	case mapEndedRows:
		return to.LastRow(e.Value)
	case mapEndedRuns, mapHeldResults:
		x, err := decodeEndedRun(owner.ID, e.Value)
		if err == nil {
			to.EndedRun(x)
		}
		return err
	case mapOpen:
		x, err := record.DecodeProgress(e.Value)
		to.Awaited(owner.ID, x.Actor)
		return err
	case mapUnreplied, mapReplied:
		on, err := actorInKey(e)
		to.Awaited(owner.ID, on.Actor)
		return err
	case mapResults:
		return addResult(owner.ID, e.Value, to)
	}
	return nil
}

// End returns an error if a long run lacks parts.
func (s *Survey) End() error {
	if len(s.heads) > 0 {
		return errPartMissing
	}
	return nil
}

func (s *Survey) addRow(row []byte, to Surveyor) error {
	series, split := SeriesOf(row)
	switch {
	case row == nil:
		return nil
	case !split:
		return to.Row(row)
	case s.heads == nil:
		s.heads = map[engine.ID][]byte{}
	}
	s.heads[series.Run] = bytes.Clone(row)
	return nil
}

func (s *Survey) addPart(run engine.ID, e record.Entry, to Surveyor) error {
	head := s.heads[run]
	series, _ := SeriesOf(head)
	if head == nil || e.Key != series.Key(len(s.parts)) {
		return nil
	}
	if s.parts = append(s.parts, e.Value); len(s.parts) < series.Count {
		return nil
	}
	row, err := series.Join(head, s.parts)
	if err != nil {
		return err
	}
	s.parts = nil
	delete(s.heads, run)
	return to.Row(row)
}

func addResult(join engine.ID, result []byte, to Surveyor) error {
	x, err := record.DecodeProgress(result)
	if err != nil || x.Body == nil {
		return err
	}
	r, err := record.DecodeUndo(x.Body)
	if err == nil {
		to.IfUnused(join, r)
	}
	return err
}
