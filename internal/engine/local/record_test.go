package local

import (
	"encoding/hex"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

var rewrite = flag.Bool("rewrite", false, "write the golden records anew")

// goldenRecords has a record of every kind of op. Existing journals must stay readable: a
// difference here needs a new op or field, not a new file.
func goldenRecords() map[string][]byte {
	when := time.Unix(1_700_000_000, 5)
	caller := &engine.Request{Frame: engine.Frame{ID: engine.ID{Hi: 1, Lo: 2}, Actor: engine.Actor{Type: "A", ID: "1"}}, Step: 1}
	full := &engine.Request{
		Frame: engine.Frame{ID: engine.ID{Hi: 3, Lo: 300}, Actor: engine.Actor{Type: "Account", ID: "a\x00b"}, Caller: &caller.Frame, Depth: 1},
		Step:  2, Kind: engine.KindNested, Method: "Deposit", Payload: []byte(`{"amount":5}`), Once: true, Created: when,
	}
	fail := &engine.Failure{Kind: engine.FailurePanic, Code: "c", Message: "m", Detail: []byte("d"), Invocation: "1-1", Actor: "A/1", Method: "M", Causes: []*engine.Failure{{Message: "cause"}}}
	records := map[string][]byte{}
	add := func(name string, f func(w *record.Encoder)) {
		w := &record.Encoder{}
		f(w)
		records[name] = w.Buf
	}
	add("opened", func(w *record.Encoder) { w.Opened(&record.OpenedOp{Epoch: 7, App: "bank"}) })
	add("opened origin", func(w *record.Encoder) {
		w.Opened(&record.OpenedOp{Epoch: 7, App: "bank", Tokens: 5 << flow.TokenBits, Origin: 300})
	})
	add("joined", func(w *record.Encoder) {
		w.Joined(record.OpJoined, &record.JoinedOp{Number: 9, Name: "c", Types: []string{"A", "B"}})
	})
	add("opened continues", func(w *record.Encoder) { w.Opened(&record.OpenedOp{Epoch: 7, App: "bank", Continues: 300}) })
	add("joined lasting", func(w *record.Encoder) {
		w.Joined(record.OpJoined, &record.JoinedOp{Number: 9, Name: "c", Lasting: &record.Lasting{Proof: []byte("p"), Home: 3, Until: 300, Calls: []uint64{4, 6}}})
	})
	add("ask", func(w *record.Encoder) {
		w.Progress(record.OpAsk, record.AskOp(&engine.Ask{ID: full.ID, Name: "q", Invocation: caller.ID, Actor: caller.Actor, Method: "M", Subject: []byte("s"), Example: []byte("0"), Asked: when, Expires: when}))
	})
	add("result", func(w *record.Encoder) {
		w.Progress(record.OpResult, &record.ProgressOp{Invocation: caller.ID, ID: full.ID, Name: "a", Out: engine.Outcome{Failure: fail}, Ran: 5})
	})
	add("undo", func(w *record.Encoder) {
		u := *full
		u.Labels, u.Undo, u.After = "k=v", &engine.Undo{Of: full.ID, Replaces: caller.ID, Rank: 1}, &engine.After{Question: full.ID, Failure: fail}
		w.Progress(record.OpUndo, record.UndoOp(caller.ID, &u))
	})
	add("session call", func(w *record.Encoder) { w.Session(&record.SessionOp{Session: 9, Call: 300, Settled: 298}) })
	add("session resumed", func(w *record.Encoder) { w.Session(&record.SessionOp{Session: 9, Home: 3}) })
	add("lost", func(w *record.Encoder) {
		w.Lost(&record.Losses{Sessions: []uint64{9}, Left: true, Counted: []record.Count{{ID: engine.ID{Hi: 1, Lo: 2}, Attempts: 3, Lost: 1}}, Orphans: []engine.ID{{Hi: 3, Lo: 4}}, When: when})
	})
	add("request", func(w *record.Encoder) { w.Request(full, engine.ID{}, false) })
	add("request scheduled", func(w *record.Encoder) {
		r := *caller
		r.NotBefore, r.Method, r.Once = when, "M", true
		w.Request(&r, engine.ID{Hi: 5, Lo: 6}, true)
	})
	add("writes", func(w *record.Encoder) {
		w.Writes(engine.ID{Hi: 1, Lo: 2}, engine.Actor{}, []engine.Write{put("n", "1"), entry("m", "e", ""), {Op: engine.Delete, Key: engine.Key{Field: "x"}}, {Op: engine.Clear, Key: engine.Key{Field: "m", InMap: true}}})
	})
	add("writes from outside", func(w *record.Encoder) {
		w.Writes(engine.ID{}, engine.Actor{Type: "A", ID: "1"}, []engine.Write{put("n", "1")})
	})
	add("reminder", func(w *record.Encoder) {
		w.Reminder(&engine.ReminderChange{Reminder: engine.Reminder{Actor: caller.Actor, Name: "r", Method: "M", Payload: []byte("p"), Due: when, Every: time.Minute, Misfire: engine.FireNone}})
	})
	add("reminder removed", func(w *record.Encoder) {
		w.Reminder(&engine.ReminderChange{Reminder: engine.Reminder{Actor: caller.Actor, Name: "r"}, Remove: true})
	})
	for name, o := range map[string]*engine.Outcome{"value": value("v"), "none": {}, "failure": {Failure: fail}, "tail": {Tail: full.Tail(full.Actor, "Next", nil, true)}} {
		add("outcome "+name, func(w *record.Encoder) {
			w.Outcome(record.OpOutcome, &record.Ending{ID: full.ID, Step: 2, Outcome: o, Ended: when, Finger: 8})
			w.Patch(1<<32+5, record.FlagKept)
		})
	}
	add("ending", func(w *record.Encoder) {
		w.Outcome(record.OpEnding, &record.Ending{ID: full.ID, Outcome: value("v"), Flags: record.FlagOperator})
	})
	add("begin", func(w *record.Encoder) { w.Begin(engine.Attempt{ID: full.ID, Step: 2, N: 3}) })
	add("parked", func(w *record.Encoder) { w.Parked(full.ID, 0, fail, when) }) // without the attempts, as it was written once
	add("parked attempts", func(w *record.Encoder) { w.Parked(full.ID, 3, fail, when) })
	add("retry", func(w *record.Encoder) {
		w.Retry(engine.Attempt{ID: full.ID, Step: 2, N: 3}, engine.Setback{Cause: fail, Next: when}, 0)
	})
	add("outcome attempts", func(w *record.Encoder) {
		w.Outcome(record.OpOutcome, &record.Ending{ID: full.ID, Step: 2, Outcome: value("v"), Ended: when, Earlier: 2, Lost: 1, Ran: 1500 * time.Microsecond})
	})
	add("resumed", func(w *record.Encoder) { w.IDOp(record.OpResumed, full.ID) })
	add("settled", func(w *record.Encoder) { w.IDOp(record.OpSettled, full.ID) })
	add("due", func(w *record.Encoder) { w.IDOp(record.OpDue, full.ID) })
	add("postponed", func(w *record.Encoder) { w.IDOp(record.OpPostponed, full.ID) }) // without the attempt, as it was written once
	add("postponed attempt", func(w *record.Encoder) { w.Postponed(engine.Attempt{ID: full.ID, N: 3}) })
	add("advanced", func(w *record.Encoder) { w.Advanced(caller.Actor, "r", when, time.Time{}) })
	add("override", func(w *record.Encoder) {
		w.Override("bank", engine.Override{AtOnce: 1, Rate: 2, Per: 3, Each: 4, Paused: true})
	})
	add("reminder edited", func(w *record.Encoder) {
		w.Reminder(&engine.ReminderChange{Reminder: engine.Reminder{Actor: caller.Actor, Name: "r", Due: when, Declared: 7, Edited: true, Paused: true, Last: when}})
		w.Advanced(caller.Actor, "r", when, when)
	})
	add("reminder overlap", func(w *record.Encoder) {
		w.Reminder(&engine.ReminderChange{Reminder: engine.Reminder{Actor: caller.Actor, Name: "r", Due: when, Every: time.Hour, Overlap: engine.OverlapWait}})
	})
	add("request overlap", func(w *record.Encoder) {
		r := *caller
		r.Overlap = engine.OverlapSkip
		w.Request(&r, engine.ID{}, false)
	})
	add("paused", func(w *record.Encoder) { w.Paused(caller.Actor, true) })
	add("offer", func(w *record.Encoder) {
		w.Offer(&engine.Offer{Actor: caller.Actor, Name: "q", Key: "k", Value: []byte("v"), Made: when, Expires: when})
	})
	add("booked", func(w *record.Encoder) {
		c := ledger.Chore{Kind: ledger.DelegateEnded, Slot: ledger.Slot{Actor: caller.Actor, Name: "q"}, Join: caller.ID, Delegate: full.ID, Index: 3, Failed: true, Text: "n"}
		w.Booked(&record.BookedOp{Entries: []record.Entry{{Map: "m", Key: "k", Value: []byte("v")}, {Map: "m", Key: "gone"}}, Done: 2, Chore: c.Encode()})
	})
	add("request delegate", func(w *record.Encoder) {
		r := *caller
		r.Delegation = &engine.Delegation{For: full.ID, Join: caller.ID, Name: "n", Index: 3}
		w.Request(&r, engine.ID{}, false)
	})
	add("outcome join", func(w *record.Encoder) {
		next := caller.Tail(caller.Actor, "Next", nil, false)
		next.After = &engine.After{Question: full.ID, Name: "n", Join: &engine.Join{All: true, Total: 2, Questions: []engine.Part{{ID: full.ID, Name: "q", Index: 1}}, Delegates: []engine.ID{full.ID}}}
		w.Outcome(record.OpOutcome, &record.Ending{ID: caller.ID, Step: 1, Outcome: &engine.Outcome{Tail: next}, Ended: when})
	})
	add("purged", func(w *record.Encoder) { w.Purged(caller.Actor) })
	return records
}

func TestRecordsStayReadable(t *testing.T) {
	records := goldenRecords()
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(records)) {
		fmt.Fprintf(&b, "%s: %s\n", name, hex.EncodeToString(records[name]))
	}
	path := filepath.Join("testdata", "records.golden")
	if *rewrite {
		if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if want := withoutGuards(t, string(want)); b.String() != want {
		t.Errorf("records are encoded otherwise:\n%s\nwant\n%s", b.String(), want)
	}
}

// withoutGuards returns the golden records with only the ops that a reader applies. Older formats have written some of them with guards.
func withoutGuards(t *testing.T, golden string) string {
	var b strings.Builder
	for line := range strings.Lines(golden) {
		name, digits, _ := strings.Cut(strings.TrimSpace(line), ": ")
		whole, err := hex.DecodeString(digits)
		if err != nil {
			t.Fatal(err)
		}
		var ops []byte
		for d := (record.Decoder{Rest: whole}); d.NextOp(); {
			ops = record.PutBytes(ops, d.Field, d.Body)
		}
		fmt.Fprintf(&b, "%s: %x\n", name, ops)
	}
	return b.String()
}

// FuzzReplay: whatever a record holds, reading it ends in an error or in a flow.
func FuzzReplay(f *testing.F) {
	for _, b := range goldenRecords() {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		fl := flow.New(completed.NewIndex(vfs.Default, t.TempDir(), func() {}))
		for i, r := range [][]byte{b, b} {
			if err := fl.ReplayRecord(r, engine.Position(1<<32+i)); err != nil {
				return
			}
		}
	})
}

func FuzzRows(f *testing.F) {
	called := call0("A", "1")
	nested := &engine.Request{
		Frame: engine.Frame{ID: engine.ID{Hi: 3, Lo: 4}, Actor: engine.Actor{Type: "B", ID: "2"}, Caller: &called.Frame, Depth: 1},
		Step:  2, Kind: engine.KindNested, Method: "M", Payload: []byte("p"), Once: true,
	}
	gone := &record.Ending{ID: nested.ID, Step: 2, Outcome: &engine.Outcome{Failure: &engine.Failure{Code: "c", Message: "m"}}, Ended: time.Unix(5, 0), Flags: record.FlagKept}
	fl := flow.New(nil)
	fl.App, fl.Epoch, fl.Places, fl.Tokens = "shop", 7, 9, 5<<flow.TokenBits
	for _, p := range []*flow.Pending{
		{Request: called, Keeps: []flow.Kept{{ID: engine.ID{Hi: 1, Lo: 2}, Outcome: value("x")}}, Ending: value("e")},
		{Request: nested, At: 1 << 32, Asked: 1 << 32, Place: 8, Begun: true, Attempts: 3, Lost: 1, Fingerprint: 6},
		{Request: nested, Status: flow.Parked, End: gone},
		{Request: nested, Status: flow.Failed, End: gone},
		{Request: called, Status: flow.Scheduled},
	} {
		row := p.Taken()
		f.Add(row.Encode(), flow.New(nil).EncodeMarker())
		f.Add(row.Encode(), fl.EncodeMarker())
	}
	f.Fuzz(func(t *testing.T, row, marker []byte) {
		fl := flow.New(completed.NewIndex(vfs.Default, t.TempDir(), func() {}))
		_ = fl.DecodeMarker(marker)
		s := &flow.SavedRequest{}
		if s.Decode(row, &fl.Names) != nil {
			return
		}
		_ = fl.AdoptRows([]*flow.SavedRequest{s})
	})
}
