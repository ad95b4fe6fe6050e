package local

import (
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// keyed makes a request with an idempotency key.
func keyed(s engine.Session, typ, id, key string) *engine.Request {
	r := call(s, typ, id)
	r.ID, r.Keyed = s.Origin().KeyID(r.Actor, key), true
	return r
}

// live has every kind of id made in the directory of w, and returns the deliveries. It does
// the same each time, at the same moments.
func (w *world) live() (list []engine.Delivery) {
	w.t.Helper()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	w.opts.Now = func() time.Time { return now }
	w.open()
	s, p := w.join("c", "A")
	a := engine.Actor{Type: "A", ID: "1"}
	if _, err := s.Send(engine.Attempt{}, &engine.Effects{Reminders: []engine.ReminderChange{{Reminder: engine.Reminder{Actor: a, Name: "r", Method: "M", Due: now}}}}); err != nil {
		w.t.Fatal(err)
	}
	outer := call(s, "A", "2")
	w.send(s, engine.Attempt{}, outer, keyed(s, "A", "3", "k"))
	p.delivery(w.t, outer.ID, 1)
	once := nested(s, outer, "A", "4")
	once.ID, once.Once = engine.OnceID(outer.ID, 1, "x"), true
	w.send(s, attempt(outer, 1), once)
	p.until(w.t, "4 deliveries", func() bool { return len(p.deliveries) == 4 })
	return p.deliveries
}

// TestIDsOfTwoDirectories: the same application, begun in two directories, gives out no id
// twice.
func TestIDsOfTwoDirectories(t *testing.T) {
	of := map[engine.ID]int{}
	for i := range 3 {
		w := prepareWorld(t, "durability=process&cycle=64KiB")
		for _, d := range w.live() {
			if first, known := of[d.Request.ID]; known {
				t.Errorf("%v is an id in directory %d (%v) and in %d", d.Request.ID, first, d.Request.Actor, i)
			}
			of[d.Request.ID] = i
		}
		if err := w.h.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestUndoneLife: a copy of the data is restored, which undoes what has happened since. Of
// that nothing is known, no id and no fence token is given out again, and keys of before
// are known.
func TestUndoneLife(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	w := prepareWorld(t, "durability=process&cycle=64KiB")
	w.opts.Now = func() time.Time { return now }
	life := func(key string) (*engine.Request, *engine.Request, uint64) {
		t.Helper()
		w.open()
		s, p := w.join("c", "A")
		r, k := call(s, "A", "1"), keyed(s, "A", "1", key)
		w.send(s, engine.Attempt{}, r, k)
		token := p.delivery(t, r.ID, 1).Token
		for _, r := range []*engine.Request{r, k} {
			p.delivery(t, r.ID, 1)
			w.finish(s, attempt(r, 1), nil, value(key))
		}
		if err := w.h.Close(); err != nil {
			t.Fatal(err)
		}
		now = now.Add(time.Hour)
		return r, k, token
	}
	first, key, token := life("before")
	backup := t.TempDir()
	if err := os.CopyFS(backup, os.DirFS(w.dir)); err != nil {
		t.Fatal(err)
	}
	var undone []*engine.Request
	for _, key := range []string{"x", "y", "z"} {
		r, k, newer := life(key)
		if newer <= token {
			t.Errorf("token %d follows %d", newer, token)
		}
		undone, token = append(undone, r, k), newer
	}
	if err := os.RemoveAll(w.dir); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(w.dir, os.DirFS(backup)); err != nil {
		t.Fatal(err)
	}
	w.open()
	defer w.h.Close()
	s, p := w.join("c", "A")
	for range 10 {
		r := call(s, "A", "1")
		w.send(s, engine.Attempt{}, r)
		if d := p.delivery(t, r.ID, 1); d.Token <= token {
			t.Fatalf("token %d follows %d of the life that was undone", d.Token, token)
		}
		w.finish(s, attempt(r, 1), nil, value("restored"))
	}
	for _, r := range undone {
		if err := s.Attach(r.ID); engine.CodeOf(err) != engine.ErrNotFound {
			t.Errorf("attach to %v, which was undone: %v", r.ID, err)
		}
	}
	for _, r := range []*engine.Request{first, key} {
		if err := s.Attach(r.ID); err != nil || string(p.response(t, r.ID).Outcome.Value) != "before" {
			t.Errorf("attach to %v: %v", r.ID, err)
		}
	}
	if again := keyed(s, "A", "1", "before"); again.ID != key.ID {
		t.Errorf("the key was %v and is %v", key.ID, again.ID)
	}
}

// TestTokensRise: whatever the clock says, and however many placements an epoch has had.
func TestTokensRise(t *testing.T) {
	f := flow.New(nil)
	last := uint64(0)
	year := func(n int) time.Time { return time.Date(n, 1, 1, 0, 0, 0, 0, time.UTC) }
	for _, now := range []time.Time{year(1970), year(2026), year(2026), year(2025), year(1970), year(2300), year(2030), year(2092)} {
		x := f.NextEpoch(now)
		f.ApplyOpened(&x)
		if f.Tokens <= last || f.Tokens >= 1<<63 {
			t.Errorf("in %d an epoch begins at token %#x, behind %#x", now.Year(), f.Tokens, last)
		}
		f.Tokens += 5 << flow.TokenBits // so many placements that they reach into the seconds
		last = f.Tokens
		marker := f.EncodeMarker()
		f = flow.New(nil)
		if err := f.DecodeMarker(marker); err != nil {
			t.Fatal(err)
		}
	}
}

// TestEarlierJournal: the journal of an earlier version, which gave out short ids and shorter
// fence tokens, is read: its invocations continue under their ids.
func TestEarlierJournal(t *testing.T) {
	w := prepareWorld(t, "durability=process&cycle=64KiB")
	q, err := queue.Open(filepath.Join(w.dir, "journal"), queue.Config{CycleBytes: 64 << 10, Durability: queue.Process})
	if err != nil {
		t.Fatal(err)
	}
	golden, err := os.ReadFile("testdata/earlier.golden")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(golden)) {
		if !strings.HasPrefix(line, "#") {
			b, err := hex.DecodeString(strings.TrimSpace(line))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := q.Append(b); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := q.Close(); err != nil {
		t.Fatal(err)
	}
	for range 2 { // from the journal, and from a checkpoint
		w.open()
		s, p := w.join("c", "A")
		for text, want := range map[string]string{"1-1": "out", engine.Derive("key", "k").String(): "keyed"} {
			id, err := engine.ParseID(text)
			if err != nil || id.String() != text {
				t.Fatalf("parse %s: %v", text, err)
			}
			if err := s.Attach(id); err != nil || string(p.response(t, id).Outcome.Value) != want {
				t.Errorf("attach to %s: %v", text, err)
			}
		}
		if !s.Origin().HasKey(engine.Derive("key", "k"), "k") {
			t.Error("the earlier invocation is not found by its key")
		}
		for n := uint64(1); n <= 2; n++ { // a tell that had begun, and a delayed one
			if d := p.delivery(t, engine.ID{Hi: 2, Lo: n}, 1); d.Token <= 2<<record.EarlierTokenBits+1 {
				t.Errorf("token %d follows %d", d.Token, 2<<record.EarlierTokenBits+1)
			}
		}
		if r := call(s, "A", "9"); r.ID.Hi < 1<<47 {
			t.Errorf("a new id is %v", r.ID)
		}
		if err := w.h.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
