package store

import (
	"bytes"
	"iter"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Ids are used again, lapses are outdated or missing, and parts outlast their rows. Few ids share all counts of the Copier.
func TestCopierListsEachEntryOnce(t *testing.T) {
	s, r, changes := openLogged(t), rand.New(rand.NewPCG(3, 4)), map[string][]byte{}
	set := func(field, key string, value []byte) { changes[string(PrefixOf(field))+key] = value }
	l, stored := ledger.New(set, set, func() {}), map[engine.ID]engine.Cursor{}
	for round := range 40 {
		for n := range 20 {
			id, now := engine.ID{Hi: r.Uint64N(20), Lo: r.Uint64N(3)}, time.Unix(int64(1+20*round+n), 0)
			request := &engine.Request{Frame: engine.Frame{ID: id}, Step: 1}
			switch r.IntN(6) {
			case 0, 1:
				result := &engine.Outcome{Value: s.message(1 + r.IntN(2)*20<<10)}
				l.Workflows.Keep(&ledger.EndedRun{Request: request, Ending: record.Ending{ID: id, Ended: now, Keep: time.Hour, Outcome: result}})
				l.Workflows.KeepRow(id, s.message(1+r.IntN(2000)))
				if l.Runs.SetNext(request); r.IntN(5) == 0 { // as after a postponed lapse
					x := &ledger.Changes{}
					x.RemoveRunEntry(&ledger.DueEntry{Kind: ledger.RunLapses, ID: id, When: now.Add(time.Hour)})
					l.Apply(&x.BookedOp, nil)
				}
			case 2:
				l.Workflows.Forget(id)
			default:
				if listed, isStored := stored[id]; isStored {
					l.Stored.Remove(id, listed)
					delete(stored, id)
					continue
				}
				series, row := ledger.Series{Run: id, ID: engine.ID{Lo: uint64(now.Unix())}}, s.message(10)
				for range r.IntN(3) {
					series = l.Stored.AddPart(series, s.message(1+r.IntN(2)*20<<10))
					row = series.Head(nil)
				}
				stored[id] = engine.Cursor{At: engine.Position(now.Unix())}
				l.Stored.Add(id, stored[id], row)
			}
		}
		s.save(nil, changes)
		clear(changes)
		s.at++
		snap, listed := s.DB.NewSnapshot(), map[string][]byte{}
		c, counts := NewCopier(snap), [2]int{}
		for pass, entries := range []iter.Seq2[Entry, error]{c.Runs(), c.Others()} {
			for e, err := range entries {
				if s.must(err); listed[string(e.Key)] != nil {
					t.Fatalf("round %d: %q is listed twice", round, e.Key)
				}
				listed[string(e.Key)] = e.Value
				counts[pass]++
			}
		}
		if snap.Close(); !maps.EqualFunc(listed, s.want, bytes.Equal) || counts[0] == 0 {
			t.Fatalf("round %d: %v entries are listed, of %d", round, counts, len(s.want))
		}
	}
}
