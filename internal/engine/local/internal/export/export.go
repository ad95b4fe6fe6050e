// Package export turns the data of an engine into the records of a backup. It needs no mutex of the engine, since it builds its own flow.
//
// A backup consists of records, since a copy of the files would neither
// be of one moment nor fit other engines. The records come in this order, which an import relies on:
//
//	imported{begin}, opened     the application, its epoch and its lost times
//	request, outcome            an ended invocation that is still kept, the oldest first
//	writes                      entries of the ledger for runs, in the order of time
//	writes                      durable fields of an actor, in the order of the store
//	purged, writes              what has changed since the last checkpoint
//	booked                      a chunk of a large value, the oldest first
//	imported{reminder}          with its generation: its firings keep their ids
//	paused, indexed, joined
//	imported{row}               an invocation that has not ended
//	imported{end}               with the newest place, and any losses
package export

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/packs"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/queue"
)

// Moment is all that the engine keeps as of one record: the flow, and the store below the changes that the flow has.
type Moment struct {
	f    *flow.Flow
	snap *pebble.Snapshot
}

// Last returns the last record of the moment.
func (m *Moment) Last() engine.Position { return m.f.Last }

// Close releases the snapshot.
func (m *Moment) Close() error { return m.snap.Close() }

// At reads the checkpoint in a snapshot of the store, and replays the journal up to a record. It owns the snapshot.
func At(last queue.Index, snap *pebble.Snapshot, tail func(from queue.Index) views.Tailer) (_ *Moment, err error) {
	m := &Moment{f: flow.New(completed.NewIndex(nil, "", func() {})), snap: snap}
	defer func() {
		if err != nil {
			err = errors.Join(err, snap.Close())
		}
	}()
	if _, err := store.RestoreFlow(m.f, snap, &store.RowFields{}); err != nil {
		return nil, err
	}
	from := queue.Index(m.f.Last)
	if from != 0 {
		from++
	}
	t := tail(from)
	defer t.Close()
	for {
		i, b, ok, err := t.TryNext()
		if err != nil {
			return nil, fmt.Errorf("read journal: %w", err)
		}
		if !ok || i > last {
			return m, nil
		}
		if err := m.f.ReplayRecord(b, engine.Position(i)); err != nil {
			return nil, err
		}
	}
}

// Write gives the records of the backup. It reads the ended invocations from the engine's index and views. Describe
// puts the losses of the backup into words, if there are any.
func (m *Moment) Write(done *completed.Index, v *views.Views, p *packs.Packs, describe func(Losses) string, give func(record []byte) error) error {
	x := &exporter{w: &record.Encoder{}, packs: p, mentioned: map[large.ID]bool{}, describe: describe, give: give}
	defer x.w.Free()
	x.begin(m.f)
	x.ended(done, v, m.f.Last)
	m.f.RemoveLooseParts()
	x.state(m)
	x.changes(m.f)
	x.chunks(m)
	x.flow(m.f)
	return x.err
}

// exporter makes the records of a copy. After an error it makes no more.
type exporter struct {
	w    *record.Encoder
	give func([]byte) error
	err  error

	packs *packs.Packs // nil if the engine has none
	// mentioned has the chunks to which the records refer, apart from those that copy the checkpoint. The store knows the chunks of these.
	mentioned map[large.ID]bool

	losses   Losses
	describe func(Losses) string
}

func (x *exporter) fail(err error) { x.err = errors.Join(x.err, err) }

// next hands over the record in w, and begins another one.
func (x *exporter) next() {
	if x.err == nil && !x.w.Empty() {
		x.err = x.give(x.w.Buf)
	}
	x.w.Reset()
}

func (x *exporter) begin(f *flow.Flow) {
	writer := flow.ThisWriter
	if f.Shard != nil {
		writer.Shard, writer.Shards = f.Shard.Index, len(f.Shard.Peers)
	}
	x.w.Imported(flow.ImportBegin, writer.Encode())
	x.w.Opened(f.SameEpoch())
	x.next()
}

// ended copies the invocations that ended up to a record and are still kept.
func (x *exporter) ended(done *completed.Index, v *views.Views, upto engine.Position) {
	for c, err := range done.OldestFirst() {
		if err != nil || x.err != nil {
			x.err = errors.Join(x.err, err)
			return
		}
		if c.At > upto {
			return
		}
		f, err := v.ReadOutcome(c.ID, c.At)
		if err != nil {
			x.err = err
			return
		}
		if f.At == 0 || f.Flags&record.FlagKept != 0 && !mutant.Is(mutant.ImportedUnnamed) {
			continue // its record was deleted meanwhile, or is a failed tell, which has a row or a later outcome
		}
		r, err := v.RequestOf(c.ID, f)
		if err != nil {
			x.err = err
			return
		}
		f.ID, f.Flags = c.ID, f.Flags&^(record.FlagKept|record.FlagForced)
		x.w.Request(r, engine.ID{}, false)
		x.w.Outcome(record.OpOutcome, &f.Ending)
		x.noteMentions(x.w.Buf)
		x.next()
	}
}

// changes copies the changes that the store does not have yet.
func (x *exporter) changes(f *flow.Flow) {
	for a := range f.Actors.All {
		if a.Changes == nil {
			continue
		}
		if a.Changes.Wiped {
			x.w.Purged(a.Actor())
		}
		ws := slices.DeleteFunc(a.Changes.Writes(), func(w engine.Write) bool { return ledger.IsLeftOutOfCopies(a.Actor(), w.Field) })
		for len(ws) > 0 { // all changes of the ledger could have the size of many checkpoints
			n := 0
			for size := 0; n < len(ws) && size < mostWrites; n++ {
				size += len(ws[n].Entry) + len(ws[n].Value)
			}
			x.w.Writes(engine.ID{}, a.Actor(), ws[:n])
			x.noteMentions(x.w.Buf)
			ws = ws[n:]
			x.next()
		}
		x.next()
	}
}

// flow copies reminders, pauses, the workers on record, and the invocations that
// have not ended.
func (x *exporter) flow(f *flow.Flow) {
	for _, of := range f.Reminders.ByActor {
		for _, r := range of {
			x.w.Imported(flow.ImportReminder, r.Encode())
			x.next()
		}
	}
	for _, a := range slices.SortedFunc(maps.Keys(f.Paused), flow.CompareActors) {
		x.w.Paused(a, true)
		x.next()
	}
	flow.WriteIndexed(x.w, record.OpIndexed, f.Indexes.Declared())
	x.next()
	for _, s := range f.Sessions {
		x.w.Joined(record.OpJoined, &record.JoinedOp{Number: s.Number, Name: s.Name, Types: s.Types}) // no session continues on a copy
		x.next()
	}
	if counts := f.EncodeLedger(); counts != nil {
		x.w.Imported(flow.ImportQuestions, counts)
		x.next()
	}
	if counts := f.Ledger.Backlog.Encode(f.Places); counts != nil {
		x.w.Imported(flow.ImportBacklog, counts)
		x.next()
	}
	for _, p := range slices.SortedFunc(maps.Values(f.Requests), flow.ByPlace) {
		row := p.Taken()
		x.w.Imported(flow.ImportRow, row.Encode())
		x.next()
	}
	for _, r := range f.Releases {
		x.w.Progress(record.OpWorkflow, r.Op())
	}
	for _, op := range f.FieldSetOps() {
		x.w.Progress(record.OpWorkflow, op)
	}
	x.w.Overrides(f.Limits.Overrides)
	x.w.Imported(flow.ImportEnd, x.endRow(f))
	x.next()
}
