package local

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
	"github.com/pawl-go/pawl/queue"
)

// Export implements engine.Archive. A backup consists of records, since a copy of the files would neither
// be of one moment nor fit other engines. The records come in this order, which Import relies on:
//
//	imported{begin}, opened         the application and its epoch
//	request, outcome            an ended invocation that is still kept, the oldest first
//	writes                      cells of an actor
//	purged, writes              what has changed since the last checkpoint
//	imported{reminder}              with its generation: its firings keep their ids
//	paused, indexed, joined
//	imported{row}                   an invocation that has not ended
//	imported{end}                   with the newest place
func (e *Engine) Export(ctx context.Context, give func(record []byte) error) error {
	if e.border != nil {
		return errors.New("export: a shard cannot be copied alone: run pawl backup with the URL of the engine")
	}
	return e.export(ctx, nil, give)
}

// export is Export. The meeting is nil unless the copy is a part of that of all shards.
func (e *Engine) export(ctx context.Context, meet Meeting, give func(record []byte) error) (err error) {
	if err := e.enterRead(); err != nil {
		return err
	}
	defer e.reads.Done()
	m, err := e.moment(ctx, meet)
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer func() { err = errors.Join(err, m.snap.Close()) }()
	if err := e.awaitCommit(ctx, m.f.Last); err != nil {
		return fmt.Errorf("export: %w", err)
	}
	if meet != nil {
		if err := meet(ctx); err != nil {
			return fmt.Errorf("export: %w", err)
		}
	}
	x := &exporter{w: &record.Encoder{}, give: func(b []byte) error {
		select {
		case <-e.quit:
			return unavailable(errClosed)
		case <-ctx.Done():
			return context.Cause(ctx)
		default:
			return give(b)
		}
	}}
	defer x.w.Free()
	x.begin(m.f)
	x.ended(e, m.f.Last)
	x.state(m.snap)
	m.f.RemoveLooseParts()
	x.changes(m.f)
	x.flow(m.f)
	if x.err != nil {
		return fmt.Errorf("export: %w", x.err)
	}
	return nil
}

// moment is all that the engine keeps as of one record, while the engine goes on: the
// flow, and the state in the store below the changes that the flow has.
type moment struct {
	f    *flow.Flow
	snap *pebble.Snapshot
}

// moment looks at the newest checkpoint and replays the journal behind it, as an
// opening would.
func (e *Engine) moment(ctx context.Context, meet Meeting) (m *moment, err error) {
	end, err := e.excludeCheckpoints(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	last := queue.Index(e.last.Load())
	if meet != nil {
		if last, err = e.agreeOnMoment(ctx, meet); err != nil {
			return nil, err
		}
	}
	m = &moment{f: flow.New(completed.NewIndex(nil, "", func() {})), snap: e.st.DB.NewSnapshot()}
	defer func() {
		if err != nil {
			err = errors.Join(err, m.snap.Close())
		}
	}()
	if _, err := store.RestoreFlow(m.f, m.snap); err != nil {
		return nil, err
	}
	from := queue.Index(m.f.Last)
	if from != 0 {
		from++
	}
	t := e.log.NewTailer(from)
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

// exporter makes the records of a copy. After an error it makes no more.
type exporter struct {
	w    *record.Encoder
	give func([]byte) error
	err  error
}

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
	x.w.Opened(&record.OpenedOp{Epoch: f.Epoch, App: f.App, Tokens: f.Tokens, Origin: f.Origin})
	x.next()
}

// ended copies the invocations that ended up to a record and are still kept.
func (x *exporter) ended(e *Engine, upto engine.Position) {
	for c, err := range e.done.OldestFirst() {
		if err != nil || x.err != nil {
			x.err = errors.Join(x.err, err)
			return
		}
		if c.At > upto {
			return
		}
		f, err := e.views.ReadOutcome(c.ID, c.At)
		if err != nil {
			x.err = err
			return
		}
		if f.At == 0 || f.Flags&record.FlagKept != 0 && !mutant.Is(mutant.ImportedUnnamed) {
			continue // it was let go of meanwhile, or is a failed tell, which has a row or a later outcome
		}
		r, err := e.views.RequestOf(c.ID, f)
		if err != nil {
			x.err = err
			return
		}
		f.ID, f.Flags = c.ID, f.Flags&^(record.FlagKept|record.FlagForced)
		x.w.Request(r, engine.ID{}, false)
		x.w.Outcome(record.OpOutcome, &f.Ending)
		x.next()
	}
}

// cutMask and mostWrites bound a record of state. Where it ends depends on the keys in it
// and not on those before, so that copies of state that has hardly changed are hardly
// different.
const (
	cutMask    = 1<<6 - 1
	mostWrites = 64 << 10
)

// state copies the stored state of all actors.
func (x *exporter) state(snap *pebble.Snapshot) {
	it, err := snap.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.State}, UpperBound: []byte{keys.State + 1}})
	if err != nil {
		x.err = errors.Join(x.err, store.ReadFailed(err))
		return
	}
	var actor engine.Actor
	var ws []engine.Write
	size := 0
	flush := func() {
		x.w.Writes(engine.ID{}, actor, ws)
		x.next()
		ws, size = ws[:0], 0
	}
	for ok := it.First(); ok && x.err == nil; ok = it.Next() {
		a, key, whole := keys.CutState(it.Key())
		if !whole {
			x.err = store.ReadFailed(record.ErrBad)
			break
		}
		if ledger.IsLeftOutOfCopies(a, key.Cell) {
			continue
		}
		if a != actor {
			flush()
			actor = a
		}
		ws = append(ws, engine.Write{Op: engine.Put, Key: key, Value: append([]byte{}, it.Value()...)})
		size += len(it.Key()) + len(it.Value())
		if size >= mostWrites || crc32.Checksum(it.Key(), castagnoli)&cutMask == 0 {
			flush()
		}
	}
	flush()
	x.err = errors.Join(x.err, store.ReadFailed(it.Error()), it.Close())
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
		x.w.Writes(engine.ID{}, a.Actor(), slices.DeleteFunc(a.Changes.Writes(), func(w engine.Write) bool { return ledger.IsLeftOutOfCopies(a.Actor(), w.Cell) }))
		x.next()
	}
}

// flow copies reminders, pauses, the components on record, and the invocations that
// have not ended.
func (x *exporter) flow(f *flow.Flow) {
	for _, of := range f.Reminders.ByActor {
		for _, r := range of {
			x.w.Imported(flow.ImportReminder, r.Encode())
			x.next()
		}
	}
	for _, a := range slices.SortedFunc(maps.Keys(f.Paused), compareActors) {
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
	x.w.Overrides(f.Limits.Overrides)
	x.w.Imported(flow.ImportEnd, binary.AppendUvarint(nil, f.Places))
	x.next()
}
