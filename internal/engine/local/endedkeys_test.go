package local

import (
	"bytes"
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// forgetJournal lets the journal drop all that it has so far, by nothing but traffic and time.
func (w *world) forgetJournal(s engine.Session, after time.Duration) {
	w.t.Helper()
	for cycle := w.e.log.Last().Cycle(); w.e.log.Last().Cycle() == cycle; {
		r := call(s, "A", "1")
		r.Payload = make([]byte, w.e.set.cycleBytes/8)
		w.send(s, engine.Attempt{}, r)
		w.finish(s, attempt(r, 1), nil, value(""))
	}
	w.seal()
	for range 3 { // the earlier states hold their part of the journal
		<-time.After(after / 3)
		w.traffic(s, 1)
		w.dropOld()
	}
	synctest.Wait()
}

// book sends a request with a key, and reports whether it has run. It checks the answer in both cases.
func (w *world) book(s engine.Session, p *probe, r *engine.Request) (hasRun bool) {
	w.t.Helper()
	p.note(func() { clear(p.responses) })
	w.send(s, engine.Attempt{}, r)
	if w.e.mu.read(func() { hasRun = w.e.mu.flow.Requests[r.ID] != nil }); hasRun {
		w.finish(s, attempt(r, 1), nil, value(r.ID.String()))
	}
	if got := p.response(w.t, r.ID); string(got.Outcome.Value) != r.ID.String() {
		w.t.Errorf("the answer is %+v", got.Outcome)
	}
	return hasRun
}

func TestKeyLastsSevenDays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := prepareWorld(t, "")
		w.recover("")
		defer func() { w.h.Close() }()
		s, p := w.join("c", "A")
		webhook := func() *engine.Request { return keyed(s, "A", "1", "payment") }
		w.book(s, p, webhook())
		w.forgetJournal(s, 22*time.Minute)
		w.lookFor([]engine.ID{webhook().ID}, false)
		if w.book(s, p, webhook()) {
			t.Fatal("the request has run again after 22 minutes")
		}

		w.crash()
		w.succeeds(w.h.Close()) // an open engine has timers, which would fire all week
		<-time.After(7*24*time.Hour - 23*time.Minute)
		w.recover("")
		s, p = w.join("c", "A")
		if w.book(s, p, webhook()) {
			t.Fatal("the request has run again within 7 days")
		}
		other := webhook()
		other.Payload = []byte("another amount")
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{other}}); engine.CodeOf(err) != engine.ErrKeyReused {
			t.Errorf("another input: %v", err)
		}
		if err := s.Attach(other.ID); err != nil {
			t.Errorf("its result is lost: %v", err)
		}

		<-time.After(3 * time.Minute)
		if !w.book(s, p, webhook()) {
			t.Error("the key is known after 7 days")
		}
	})
}

// storedKeys counts the entries of the ledger's two maps.
func (w *world) storedKeys() (n int) {
	w.t.Helper()
	for _, field := range []string{"kt", "k"} {
		entries, err := ledgerState{w.e}.Scan(field, "", "", 1<<20)
		w.succeeds(err)
		n += len(entries)
	}
	return n
}

// inKeyWorld runs a test in virtual time, on an engine with small files.
func inKeyWorld(t *testing.T, parameters string, test func(w *world, s engine.Session, p *probe)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := prepareWorld(t, "durability=process&cycle=64KiB"+parameters)
		w.recover("")
		defer func() { w.h.Close() }()
		s, p := w.join("c", "A")
		test(w, s, p)
	})
}

func TestOnlyLastingKeysAreStoredAndAllLapse(t *testing.T) {
	inKeyWorld(t, "&keys=1h", func(w *world, s engine.Session, p *probe) {
		if w.e.hasOldKeys() {
			t.Error("new data keep their journal for old keys")
		}
		brief := keyed(s, "A", "1", "of the SDK")
		brief.BriefKey = true
		w.book(s, p, brief)
		w.traffic(s, 3)
		w.crash()
		s, p = w.join("c", "A")
		if n := w.storedKeys(); n != 0 || w.book(s, p, brief) {
			t.Errorf("%d entries are stored, or the brief key is forgotten", n)
		}
		const keys = 5 * bookedAtOnce // of one slot
		for i := range keys {
			w.book(s, p, keyed(s, "A", "1", fmt.Sprint(i)))
		}
		if n := w.storedKeys(); n != 2*keys {
			t.Errorf("%d entries are stored for %d keys", n, keys)
		}
		w.forgetJournal(s, 62*time.Minute)
		if n := w.storedKeys(); n != 0 {
			t.Errorf("%d entries have outlasted their keys", n)
		}
	})
}

func TestALongerLifeAppliesToStoredKeys(t *testing.T) {
	inKeyWorld(t, "&keys=1h", func(w *world, s engine.Session, p *probe) {
		r := keyed(s, "A", "1", "k")
		w.book(s, p, r)
		w.url = strings.Replace(w.url, "keys=1h", "keys=3h", 1)
		w.crash()
		s, p = w.join("c", "A")
		for _, hasLapsed := range []bool{false, true} {
			if w.forgetJournal(s, 2*time.Hour); w.book(s, p, r) != hasLapsed {
				w.t.Errorf("the key has lapsed: %t, want %t", !hasLapsed, hasLapsed)
			}
		}
	})
}

func TestAKeyOutlastsARestoreAndAnErasure(t *testing.T) {
	inKeyWorld(t, "&history=0&keys=3h", func(w *world, s engine.Session, p *probe) {
		erased, other := keyed(s, "A", "ann@example.org", "k"), keyed(s, "A", "bob", "k")
		w.book(s, p, erased)
		w.book(s, p, other)
		w.forgetJournal(s, time.Hour)
		w.lookFor([]engine.ID{erased.ID}, false)
		_, err := engine.Erase(bg, s.Operator(), erased.Actor)
		w.succeeds(err)
		for _, b := range w.export() {
			if bytes.Contains(b, []byte(erased.ID.String())) || bytes.Contains(b, []byte(erased.Actor.ID)) { // the first is its result
				t.Errorf("a backup has erased data: %q", b)
			}
		}
		w.moveTo(filepath.Join(t.TempDir(), "moved"))
		s, p = w.join("c", "A")
		if w.book(s, p, other) {
			t.Error("the request has run again after the restore")
		}
		w.send(s, engine.Attempt{}, erased)
		if got := p.response(t, erased.ID).Outcome; !got.Failure.IsFor(engine.ReasonErased) {
			t.Errorf("the erased request gives %+v", got)
		}
		if w.forgetJournal(s, 3*time.Hour); w.storedKeys() != 0 {
			t.Error("the restored keys do not lapse")
		}
	})
}

func TestKeysOfEarlierReleasesEnterTheLedger(t *testing.T) {
	eachOldDisk(t, func(t *testing.T, d oldDisk) {
		w := d.open(t, func() {})
		var old []*views.EndedRecord
		for c, err := range w.e.done.OldestFirst() {
			w.succeeds(err)
			end, err := w.e.views.LookBack(c.ID)
			w.succeeds(err)
			r, err := w.e.views.RequestOf(c.ID, end)
			if w.succeeds(err); flow.HasLastingKey(r) {
				old = append(old, end)
			}
		}
		if len(old) == 0 || !w.e.hasOldKeys() {
			t.Fatalf("the journal has %d keys, and is kept for them: %t", len(old), w.e.hasOldKeys())
		}
		w.succeeds(w.e.raiseFormat())
		for w.e.hasOldKeys() {
			<-time.After(time.Millisecond)
		}
		w.succeeds(w.h.Close())
		if w = d.open(t, func() {}); w.e.hasOldKeys() {
			t.Error("the journal is still kept for its keys")
		}
		for _, end := range old {
			if k, err := w.e.ledger.EndedKey(end.ID); k == nil || k.Finger != end.Finger || !reflect.DeepEqual(k.Outcome, end.Outcome) {
				t.Errorf("the key of %+v is %+v, %v", end.Ending, k, err)
			}
		}
	})
}
