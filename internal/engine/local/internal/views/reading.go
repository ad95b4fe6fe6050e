package views

import (
	"context"
	"errors"
	"slices"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// reading reads the events of one history from the journal. The engine keeps it, so that the next
// inquiry reads only the records that are new.
type reading struct {
	sync.Mutex
	subject any             // a treeOf, a castOf or an engine.Actor
	reader  any             // a treeReader, a cast or a report.Diary; nil: not begun
	from    engine.Position // is the first record that was read
	next    engine.Position // is the first record that was not read
	told    Teller
	events  []engine.Event // are the events of the last record
}

const mostReadings = 128

// readings are the readings that were used last, the newest last.
type readings struct {
	sync.Mutex
	list    []*reading
	catalog catalog
}

// of returns the reading of a subject.
func (rs *readings) of(subject any) *reading {
	rs.Lock()
	defer rs.Unlock()
	r := &reading{subject: subject}
	if i := slices.IndexFunc(rs.list, func(r *reading) bool { return r.subject == subject }); i >= 0 {
		r = rs.list[i]
		rs.list = slices.Delete(rs.list, i, i+1)
	}
	rs.list = append(rs.list[max(0, len(rs.list)+1-mostReadings):], r)
	return r
}

// begin starts r at a record. It decodes only the ops of invocations that the reader follows, and
// those for which also returns true.
func (r *reading) begin(v *Views, from engine.Position, to *report.Diary, also func(protowire.Number, []byte) bool) {
	r.reader, r.from, r.next, r.told = to, from, from, makeTeller(v, &engine.EventFilter{})
	r.told.wants = func(op protowire.Number, b []byte) bool {
		return op == record.OpLost || also(op, b) || to.Follows(idIn(b, 1))
	}
}

// idIn returns the id in the fields n and n+1 of an op.
func idIn(op []byte, n protowire.Number) (id engine.ID) {
	for d := (record.Decoder{Rest: op}); id.Lo == 0 && d.Next() && d.Field <= n+1; {
		if d.Field >= n {
			d.ID(&id, d.Field-n)
		}
	}
	return id
}

// readTo gives the reader the events up to a record.
func (r *reading) readTo(ctx context.Context, last engine.Position) error {
	if r.next > last {
		return nil
	}
	t := r.told.v.src.NewTailer(queue.Index(r.next))
	defer t.Close()
	for r.next <= last && ctx.Err() == nil {
		i, b, ok, err := t.TryNext()
		if err != nil {
			if _, lost := errors.AsType[*queue.LostError](err); lost {
				continue
			}
			return unavailable(err)
		}
		if !ok {
			break
		}
		if err := r.read(r.told.v.erased.Strip(b, engine.Position(i)), engine.Position(i)); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// read gives the reader the events of one record.
func (r *reading) read(b []byte, at engine.Position) (err error) {
	if r.events, err = r.told.record(r.events[:0], b, at); err != nil {
		return unavailable(err)
	}
	for k := range r.events {
		r.reader.(*report.Diary).Add(&r.events[k])
	}
	r.next = at + 1
	return nil
}

// Back returns the oldest of the newest n records.
func (v *Views) Back(n int) engine.Position {
	first := v.src.First()
	for _, c := range slices.Backward(v.src.Cycles()) {
		if n <= int(c.Entries) {
			return engine.Position(max(first, c.Last-queue.Index(n-1)))
		}
		n -= int(c.Entries)
	}
	return engine.Position(first)
}

// recordedStep is the request of a step, and its record.
type recordedStep struct {
	*engine.Request
	at     engine.Position
	loaded bool // the record has loaded the request from the ledger, and an older one has made it
}

// stepsOf returns the steps of an invocation as far as they are kept, the newest first and at
// most mostListed.
func (v *Views) stepsOf(id engine.ID) (steps []recordedStep, err error) {
	var newest recordedStep
	newest.Request, newest.at, err = v.src.OpenStep(id)
	if err != nil {
		return nil, err
	}
	if newest.Request == nil {
		end, err := v.FindEnded(id)
		if end == 0 || err != nil {
			return nil, err
		}
		newest.at = v.askedOf(id, end)
	}
	for at := newest.at; at != 0 && len(steps) < mostListed; at = v.askedOf(id, at) {
		r, err := v.readRequest(id, at)
		if errors.Is(err, queue.ErrNotFound) { // a restored row names a record of the old journal
			break
		}
		if err != nil {
			return nil, err
		}
		if r == nil {
			break
		}
		if n := len(steps); n > 0 && steps[n-1].Step == r.Step { // it was loaded from the ledger
			newest, steps = steps[n-1], steps[:n-1]
		}
		if len(r.Payload) == 0 && newest.Request != nil && newest.Step == r.Step { // see flow.LoadedRequest
			r.Payload = newest.Payload
		}
		step := recordedStep{r, at, v.loads(id, at)}
		if steps = append(steps, step); r.Step == 1 && !step.loaded {
			break
		}
	}
	if steps == nil && newest.Request != nil {
		steps = append(steps, recordedStep{Request: newest.Request})
	}
	return steps, nil
}

// loads reports whether the record at a position loads an invocation from the ledger.
func (v *Views) loads(id engine.ID, at engine.Position) bool {
	b, _ := v.readAbout(id, at) // its request has just been read
	for d := (record.Decoder{Rest: b}); d.Next(); {
		if d.Field == record.OpLoaded && idIn(d.Body, 1) == id {
			return true
		}
	}
	return false
}

// askedOf returns the record with the request of the step that the record at a position ends or loads, or 0.
func (v *Views) askedOf(id engine.ID, at engine.Position) engine.Position {
	b, _ := v.readAbout(id, at) // a history is partial without it
	for d := (record.Decoder{Rest: b}); d.Next(); {
		var x record.OutcomeOp
		if d.Field == record.OpOutcome && x.Peek(d.Body) == nil && x.ID == id {
			return x.Asked
		}
		if d.Field != record.OpLoaded || idIn(d.Body, 1) != id {
			continue
		}
		if loaded, err := record.DecodeProgress(d.Body); err == nil {
			if p, _ := flow.DecodeStored(loaded.Body); p != nil && p.Asked < at { // else it is a position of the journal before a restore
				return p.Asked
			}
		}
	}
	return 0
}
