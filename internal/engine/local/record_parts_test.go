package local

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
	"github.com/pawl-go/pawl/queue"
)

// A record that refers to its values has the same bytes as one that copies them.
func TestPartsAreTheSameRecord(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	some := func() []byte { // near the sizes at which a value is referred to, or a length takes another byte
		n := []int{0, 0x80, record.LargeValue, 0x4000}[rnd.IntN(4)] + rnd.IntN(40) - 30
		return bytes.Repeat([]byte{byte(rnd.Uint32())}, max(n, 0))
	}
	for range 300 {
		made := &engine.Effects{}
		for range rnd.IntN(3) * rnd.IntN(flow.FewTells) {
			made.Writes = append(made.Writes, engine.Write{Key: engine.Key{Field: "c"}, Value: some()})
		}
		for range rnd.IntN(3) {
			made.Reminders = append(made.Reminders, engine.ReminderChange{Reminder: engine.Reminder{Payload: some()}})
		}
		for range rnd.IntN(3) {
			made.Requests = append(made.Requests, &engine.Request{Step: 1, Payload: some()})
		}
		outcomes := []*engine.Outcome{
			{Value: some()},
			{Tail: &engine.Request{Step: 2, Payload: some()}},
			{Failure: &engine.Failure{Detail: some(), Causes: []*engine.Failure{{Detail: some()}}}},
		}
		dropped, kept := outcomes[rnd.IntN(3)], outcomes[rnd.IntN(3)]
		encode := func(w *record.Encoder, ef *flow.Effects) {
			flow.WriteEffects(w, engine.ID{}, ef)
			w.Outcome(record.OpOutcome, &record.Ending{Outcome: dropped})
			w.DropOutcome()
			w.Outcome(record.OpOutcome, &record.Ending{Outcome: kept})
			w.Patch(300, record.FlagKept)
		}
		want, got, early := &record.Encoder{}, record.NewEncoder(), &flow.Effects{Effects: made}
		encode(want, &flow.Effects{Effects: made})
		early.EncodeWrites(engine.ID{})
		encode(got, early)
		if got.Size() != len(want.Buf) || !bytes.Equal(got.Whole(), want.Buf) {
			t.Fatalf("the record of %d bytes differs from that of %d bytes", got.Size(), len(want.Buf))
		}
		got.Free()
	}
}

// watched is a journal that shows the parts of each record.
type watched struct {
	Journal
	see func(parts [][]byte)
}

func (j watched) Append(parts ...[]byte) (queue.Index, error) {
	j.see(parts)
	return j.Journal.Append(parts...)
}

// The journal gets the caller's own bytes, and has made room for them before the mutex is locked.
func TestLargeValuesAreCopiedOnce(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	large, own, waits := make([]byte, flow.CopiedPerHold), 0, 0
	rand.NewChaCha8([32]byte{}).Read(large) // the journal would get the compressed form of any other result
	w.e.mu.Lock()
	w.e.log = watched{roomy{w.e.log, func() { waits++ }}, func(parts [][]byte) {
		if slices.ContainsFunc(parts, func(p []byte) bool { return len(p) > 0 && &p[0] == &large[0] }) {
			own++
		}
	}}
	w.e.mu.Unlock()
	withKey := keyed(s, "A", "other", "key")
	withKey.Payload = large
	reminder := farReminder("large", "ring")
	reminder.Payload = large
	reminded := []engine.ReminderChange{farReminder("small", "ring")}
	for name, c := range map[string]struct {
		ef engine.Effects
		o  *engine.Outcome
	}{
		"request with a key":       {ef: engine.Effects{Requests: []*engine.Request{withKey}}},
		"reminder":                 {ef: engine.Effects{Reminders: []engine.ReminderChange{reminder}}},
		"write beside a reminder":  {ef: engine.Effects{Writes: []engine.Write{{Key: engine.Key{Field: "c"}, Value: large}}, Reminders: reminded}},
		"result of an action":      {ef: engine.Effects{Progress: &engine.Progress{Results: []engine.Result{{ID: s.NewID(), Outcome: engine.Outcome{Value: large}}}}}},
		"result":                   {o: &engine.Outcome{Value: large}},
		"result beside a reminder": {engine.Effects{Reminders: reminded}, &engine.Outcome{Value: large}},
	} {
		r := keyed(s, "A", name, "key") // its outcome is encoded again, with the fingerprint
		w.send(s, engine.Attempt{}, r)
		own, waits = 0, 0
		if c.o != nil {
			w.finish(s, attempt(r, 1), &c.ef, c.o)
		} else {
			_, err := s.Send(attempt(r, 1), &c.ef)
			w.succeeds(err)
		}
		if own != 1 || waits == 0 {
			t.Errorf("%s: %d records have the caller's bytes, after %d waits for room; want one, after a wait", name, own, waits)
		}
	}
	w.crash()
}

// Send computes fingerprints and encodes many writes before it locks the mutex. The test modifies the
// payload and a write just before the lock; the fingerprint and the encoded writes must not change.
func TestFingerprintsAndWritesArePreparedEarly(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	sender, told := call(s, "A", "sender"), keyedTell(s, "A", "told", "key")
	w.send(s, engine.Attempt{}, sender)
	told.Payload = bytes.Repeat([]byte("1"), largeRecord)
	ef, want := &engine.Effects{Requests: []*engine.Request{told}}, fingerprint.Of(told)
	for i := range many {
		ef.Writes = append(ef.Writes, entry("m", fmt.Sprint(i), "early"))
	}
	var record []byte
	w.e.mu.Lock()
	w.e.log = watched{
		roomy{w.e.log, func() { told.Payload[0], ef.Writes[0].Value = '2', []byte("too late") }},
		func(parts [][]byte) { record = bytes.Join(parts, nil) },
	}
	w.e.mu.Unlock()
	_, err := s.Send(attempt(sender, 1), ef)
	w.succeeds(err)
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	if w.e.mu.flow.Requests[told.ID].Fingerprint != want {
		t.Error("the fingerprint was computed under the mutex")
	}
	if bytes.Count(record, []byte("early")) != many {
		t.Error("the writes were encoded under the mutex")
	}
}
