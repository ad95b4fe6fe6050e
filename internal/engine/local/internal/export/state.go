package export

import (
	"encoding/binary"
	"hash/crc32"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

// A record of state has about usualWrites bytes, and ends at mostWrites. Its end depends only on its last entry, so
// two backups of nearly the same state have nearly the same records.
const usualWrites, mostWrites = 16 << 10, 64 << 10

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// endsRecord picks entries by their keys, a larger entry more often.
func endsRecord(e store.Entry) bool {
	return int(crc32.Checksum(e.Key, castagnoli)%usualWrites) < len(e.Key)+len(e.Value)
}

// state copies the stored state of all actors.
func (x *exporter) state(m *Moment) {
	c := store.NewCopier(m.snap)
	x.entries(m, c, c.Runs())
	x.entries(m, c, c.Others())
}

func (x *exporter) entries(m *Moment, c *store.Copier, entries iter.Seq2[store.Entry, error]) {
	if x.err != nil {
		return
	}
	var actor engine.Actor
	var ws []engine.Write
	size := 0
	flush := func() {
		x.w.SavedWrites(actor, ws)
		x.next()
		ws, size = ws[:0], 0
	}
	for e, err := range entries {
		if x.fail(err); x.err != nil {
			return
		}
		a, key, whole := keys.CutState(e.Key)
		if !whole {
			x.fail(store.ReadFailed(record.ErrBad))
			return
		}
		if e.Damage != nil {
			e.Value = x.standIn(m, c, key, e)
		}
		if e.Value == nil || ledger.IsLeftOutOfCopies(a, key.Field) {
			continue
		}
		if a != actor {
			flush()
			actor = a
		}
		ws = append(ws, engine.Write{Op: engine.Put, Key: key, Value: e.Value})
		if size += len(e.Key) + len(e.Value); size >= mostWrites || endsRecord(e) {
			flush()
		}
	}
	flush()
}

// Losses are the entries of the ledger that a backup lacks, since their values are in damaged blob files.
type Losses struct {
	Entries []engine.Key
	Damage  *storefs.Damage // of the first entry
}

// standIn notes the loss of a value, and returns the value that the copy gets in its place, or nil. The keys of the value log are
// known, so all else in the copy is right. A run without its parts stays unreadable, and never begins anew.
func (x *exporter) standIn(m *Moment, c *store.Copier, key engine.Key, e store.Entry) []byte {
	if m.hasChanged(key) {
		return nil
	}
	x.noteLoss(key, e.Damage)
	run, lost := ledger.LostWith(key)
	if lost != ledger.LostResult {
		return nil
	}
	value, err := ledger.WithoutResult(run, e.Value, c.Lapses[run])
	x.fail(err)
	return value
}

func (x *exporter) noteLoss(key engine.Key, damage *storefs.Damage) {
	if x.losses.Entries = append(x.losses.Entries, key); x.losses.Damage == nil {
		x.losses.Damage = damage
	}
}

// hasChanged reports whether an entry of the ledger was replaced or deleted after the checkpoint.
func (m *Moment) hasChanged(key engine.Key) bool {
	a := m.f.Actors.Get(ledger.Actor)
	if a == nil || a.Changes == nil {
		return false
	}
	_, _, hides := a.Changes.Part(&key).Get(key.Entry)
	return hides
}

// endRow returns the row of the last record: the newest place, and then any losses. An import reads only the place.
func (x *exporter) endRow(f *flow.Flow) []byte {
	row := binary.AppendUvarint(nil, f.Places)
	if len(x.losses.Entries) == 0 {
		return row
	}
	return append(binary.AppendUvarint(row, uint64(len(x.losses.Entries))), x.describe(x.losses)...)
}

// LossesIn returns the number and the description of the values that a copy lacks, if a record is its last. Otherwise the number is 0.
func LossesIn(b []byte) (count int, text string) {
	x, err := flow.DecodeCopyRecord(b)
	if err != nil || x.Step != flow.ImportEnd {
		return 0, ""
	}
	_, places := binary.Uvarint(x.Row)
	rest := x.Row[max(places, 0):]
	n, size := binary.Uvarint(rest)
	return int(n), string(rest[max(size, 0):])
}
