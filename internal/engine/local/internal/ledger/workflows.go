package ledger

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Workflows owns the times at which suspended runs wake, and the outcomes of ended runs. The journal keeps an outcome for
// minutes, and a run keeps its id for days.
type Workflows struct {
	set    setter
	due    *Due
	stored *Stored
}

// The values of the entries of Due. The deadline of a run may be due at the same time as these entries, so each kind
// inverts a half of the run's id in its key.
const (
	dueWake  = "wake"
	dueBegin = "begin" // the wake of a held start
	dueLapse = "lapse"
)

func wakeID(run engine.ID) engine.ID  { return engine.ID{Hi: ^run.Hi, Lo: run.Lo} }
func lapseID(run engine.ID) engine.ID { return engine.ID{Hi: run.Hi, Lo: ^run.Lo} }

// WakeAt has the sweep wake a run at a time. Held is true if the run has not begun.
func (s *Workflows) WakeAt(t time.Time, run *engine.Request, held bool) {
	value := dueWake
	if held {
		value = dueBegin
	}
	s.due.add(t, wakeID(run.ID), withType(run.Actor.Type, value))
}

// HeldEntry returns the entry that WakeAt has made for a held start.
func HeldEntry(typ string, run engine.ID, t time.Time) *DueEntry {
	return &DueEntry{Key: DueKey(dueKey(t, wakeID(run))), Type: typ, When: t, Kind: RunWakes, ID: run, Held: true}
}

// Woken undoes WakeAt.
func (s *Workflows) Woken(t time.Time, run engine.ID) { s.due.Remove(t, wakeID(run)) }

// SetRetrying lists a stored run that waits for the next attempt of an action, or takes it off that list.
func (s *Workflows) SetRetrying(run engine.ID, retrying bool) {
	var value []byte
	if retrying {
		value = []byte(idKey(run))
	}
	s.set(mapRetrying, idKey(run), value)
}

// Retrying yields that list.
func (r Reader) Retrying(ctx context.Context) iter.Seq2[engine.ID, error] {
	return each(ctx, r, mapRetrying, "", "", largePage, valueID)
}

// EndedRun is a run that has ended, and still has its id. A failed delegate of a run is kept in the same way.
type EndedRun struct {
	Request *engine.Request // has no argument
	record.Ending
	Labels  engine.Labels // see engine.Info, as for Release
	Release string
	At      engine.Position // the record of the outcome; 0 in format 42
	// Aftermath lists the invocations that may still have been open at the end: undos and delegates.
	Aftermath []engine.ID
	// Parent is the invocation whose child the run was, by which an erasure finds it. It is zero in format 47.
	Parent engine.ID

	isResultLost bool // see WithoutResult
}

// The fields of these in an entry. They stand inside its request.
const (
	fieldLabels  = 45
	fieldRelease = 46
	fieldAt      = 47

	fieldAftermath  = 51
	fieldResultLost = 120
	fieldParent     = 154
)

// Lapses returns the time at which the id becomes free.
func (x *EndedRun) Lapses() time.Time { return x.Ended.Add(x.Keep) }

// Keep stores an ended run until it lapses.
func (s *Workflows) Keep(x *EndedRun) {
	s.set(mapEndedRuns, idKey(x.ID), x.encode())
	s.due.add(x.Lapses(), lapseID(x.ID), dueLapse)
	s.stored.moves[stripe(x.ID)]++
}

func (x *EndedRun) encode() []byte {
	w := record.NewValue()
	at := w.Open(record.OpRequest)
	w.RequestBody(x.Request, engine.ID{}, false)
	w.Str(fieldLabels, string(x.Labels))
	w.Str(fieldRelease, x.Release)
	w.Uint(fieldAt, uint64(x.At))
	w.Bytes(fieldAftermath, record.PackIDs(x.Aftermath))
	if !x.Parent.IsZero() {
		w.Bytes(fieldParent, record.PackIDs([]engine.ID{x.Parent}))
	}
	w.Flag(fieldResultLost, x.isResultLost)
	w.Shut(at)
	w.Outcome(record.OpOutcome, &x.Ending)
	return w.Value()
}

// Forget frees the id of a run, if it has ended. Its entry of Due stays.
func (s *Workflows) Forget(run engine.ID) {
	s.set(mapEndedRuns, idKey(run), nil)
	s.set(mapEndedRows, idKey(run), nil)
	s.set(mapHeldResults, idKey(run), nil)
	s.stored.moves[stripe(run)]++
}

// EndedRun returns the ended run with an id, or nil.
func (r Reader) EndedRun(id engine.ID) (*EndedRun, error) {
	b, err := r.state.Lookup(mapEndedRuns, idKey(id))
	if b == nil {
		return nil, err
	}
	x, err := decodeEndedRun(id, b)
	if err == nil && x.isResultLost {
		return nil, errResultLost
	}
	return x, err
}

// EndedRunHead is EndedRun for a reader that needs no result. It leaves a large result out, and so reads no blob file.
func (r Reader) EndedRunHead(id engine.ID) (*EndedRun, error) {
	b, err := r.state.Head(mapEndedRuns, idKey(id))
	if b == nil {
		return nil, err
	}
	return decodeEndedRun(id, b)
}

// HeadOfEndedRun returns the entry of an ended run without the value of its result. It returns nil for an entry that does not decode.
func HeadOfEndedRun(entry []byte) []byte {
	x, err := decodeEndedRun(engine.ID{}, entry)
	if err != nil {
		return nil
	}
	x.Request.ID, x.Outcome = x.ID, &engine.Outcome{Failure: x.Outcome.Failure}
	return x.encode()
}

// EndedMaps are the maps that EndedRun and EndedRow read. Their keys are the ids of the runs.
var EndedMaps = [...]string{mapEndedRuns, mapEndedRows}

// AnyEndedRun reports whether an ended run keeps its id.
func (r Reader) AnyEndedRun() (bool, error) {
	first, err := r.scan(mapEndedRuns, "", "", 1)
	return len(first) > 0, err
}

func decodeEndedRun(id engine.ID, b []byte) (*EndedRun, error) {
	x := &EndedRun{}
	var request record.RequestOp
	var outcome record.OutcomeOp
	d := record.Decoder{Rest: b}
	for d.Next() {
		if d.Field == record.OpRequest {
			x.decodeOwnFields(d.Body)
			d.Err = request.Decode(d.Body, nil)
		} else {
			d.Err = outcome.Decode(d.Body)
		}
	}
	if d.Err != nil || request.Request == nil || outcome.Outcome == nil {
		return nil, record.ErrBad
	}
	x.Request, x.Ending = request.LooseRequest(id), outcome.Ending
	if x.isResultLost { // only a run that has succeeded has a value to lose
		x.Outcome = &engine.Outcome{}
	}
	return x, nil
}

func (x *EndedRun) decodeOwnFields(request []byte) {
	for d := (record.Decoder{Rest: request}); d.Next(); {
		switch d.Field {
		case fieldLabels:
			x.Labels = engine.Labels(d.Body)
		case fieldRelease:
			x.Release = string(d.Body)
		case fieldAftermath:
			x.Aftermath = record.UnpackIDs(d.Body)
		case fieldParent:
			if ids := record.UnpackIDs(d.Body); len(ids) == 1 {
				x.Parent = ids[0]
			}
		case fieldResultLost:
			x.isResultLost = true
		case fieldAt:
			x.At = engine.Position(d.Num)
		}
	}
}

// RemoveRunEntry removes an entry of Due of the kind RunWakes or RunLapses.
func (x *Changes) RemoveRunEntry(e *DueEntry) {
	id := lapseID(e.ID)
	if e.Kind == RunWakes {
		id = wakeID(e.ID)
	}
	x.Set(mapDue, dueKey(e.When, id), nil)
}

// LetLapse adds the entry of Due again at which an ended run lapses.
func (x *Changes) LetLapse(run *EndedRun) {
	x.Set(mapDue, dueKey(run.Lapses(), lapseID(run.ID)), []byte(dueLapse))
}

// RemoveEndedRun frees the id of an ended run.
func (x *Changes) RemoveEndedRun(run engine.ID) {
	x.Set(mapEndedRuns, idKey(run), nil)
	x.Set(mapEndedRows, idKey(run), nil)
}

// KeepRow stores the last row of an invocation that Keep has stored, for the same time.
func (s *Workflows) KeepRow(id engine.ID, row []byte) { s.set(mapEndedRows, idKey(id), row) }

// EndedRow returns the row that KeepRow has stored, or nil.
func (r Reader) EndedRow(id engine.ID) ([]byte, error) {
	return r.state.Lookup(mapEndedRows, idKey(id))
}

// EndedRuns yields all entries that Keep has stored, as EndedRunHead returns them.
func (r Reader) EndedRuns(ctx context.Context) iter.Seq2[*EndedRun, error] {
	return each(ctx, r, mapEndedRuns, "", "", smallPage, func(c engine.Field) (*EndedRun, error) { return decodeEndedRun(firstID(c.Entry), c.Value) })
}
