package local

import (
	"bytes"
	"errors"
	"iter"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// export gives the records of a copy of the engine.
func (w *world) export() (records [][]byte) {
	w.t.Helper()
	err := w.e.Export(w.t.Context(), func(b []byte) error {
		records = append(records, bytes.Clone(b))
		return nil
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return records
}

func listed(records [][]byte) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for _, b := range records {
			if !yield(b, nil) {
				return
			}
		}
	}
}

// moveTo ends the engine, and continues with a copy of it in another directory.
func (w *world) moveTo(dir string) {
	w.t.Helper()
	before, records := w.e.dump(), w.export()
	for w.e.dump() != before { // a reminder was due meanwhile
		before, records = w.e.dump(), w.export()
	}
	if err := w.h.Close(); err != nil {
		w.t.Fatal(err)
	}
	w.url, w.dir = strings.Replace(w.url, w.dir, dir, 1), dir
	w.open()
	if err := w.e.Import(w.t.Context(), listed(records)); err != nil {
		w.t.Fatal(err)
	}
	if after := w.e.dump(); portable(after) != portable(before) {
		w.tb.Fatalf("the copy:\n%s\nwas there:\n%s", portable(after), portable(before))
	}
	w.reopen()
}

var (
	header   = regexp.MustCompile(`^last.*\n`)
	position = regexp.MustCompile(`( at| asked| keeps \S+) \S+`)
)

// portable is a dump without what belongs to the journal of one engine.
func portable(dump string) string {
	return position.ReplaceAllString(header.ReplaceAllString(dump, ""), "$1")
}

// move is an act of the machine that drives an engine at random.
func (m *machine) move() {
	m.moveTo(filepath.Join(m.t.TempDir(), "moved"))
	m.nodes = nil
	m.join()
}

func TestCopyHasWhatEnded(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	r := call(s, "A", "1")
	keyed := call(s, "A", "2")
	keyed.ID, keyed.Keyed = engine.Derive("key", "k"), true
	for _, x := range []*engine.Request{r, keyed} {
		w.send(s, engine.Attempt{}, x)
		w.finish(s, attempt(x, 1), nil, value("out "+x.Actor.ID))
	}
	w.moveTo(filepath.Join(t.TempDir(), "moved"))
	s, p := w.join("c", "A")
	if err := s.Attach(r.ID); err != nil {
		t.Fatal(err)
	}
	if got := p.response(t, r.ID); string(got.Outcome.Value) != "out 1" {
		t.Errorf("response %+v", got)
	}
	again := *keyed
	w.send(s, engine.Attempt{}, &again)
	if got := p.response(t, keyed.ID); string(got.Outcome.Value) != "out 2" {
		t.Errorf("the key was forgotten: %+v", got)
	}
	in, err := s.Operator().Invocation(t.Context(), r.ID)
	if err != nil || in.Request.Actor != r.Actor || in.Request.Method != "M" || string(in.Request.Payload) != "in" {
		t.Errorf("%+v, %v", in.Request, err)
	}
}

// A reminder's firing has the same StepID in a restored copy as in the original.
func TestFiringsOfACopyKeepTheirIDs(t *testing.T) {
	w := newTimed(t)
	w.remind("other", time.Minute, 0, engine.FireOnce)
	w.remind("r", time.Minute, time.Minute, engine.FireOnce)
	id := func() engine.ID {
		r := w.e.mu.flow.Reminders.ByActor[engine.Actor{Type: "A", ID: "1"}]["r"]
		return r.Firing(w.start, w.e.origin).ID
	}
	before := id()
	w.moveTo(filepath.Join(t.TempDir(), "moved"))
	if after := id(); after != before {
		t.Errorf("the firing was %v, and is %v", before, after)
	}
}

func TestHalfACopyIsNoData(t *testing.T) {
	w := newWorld(t, "durability=process&checkpoint=4KiB")
	s, _ := w.join("c", "A")
	for range 100 {
		w.send(s, engine.Attempt{}, tell(s, "B", "1"))
	}
	records := w.export()
	for _, n := range []int{1, len(records) / 2, len(records) - 1} {
		half := newWorld(t, "durability=process&checkpoint=4KiB")
		if err := half.e.Import(t.Context(), listed(records[:n])); err == nil {
			t.Errorf("%d of %d records are taken for a copy", n, len(records))
		}
		if _, err := half.h.Join(t.Context(), engine.Worker{Name: "c"}, newProbe()); !errors.Is(err, engine.ErrUnavailable) {
			t.Errorf("a component joined half a copy: %v", err)
		}
		if err := half.h.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := engine.Open(t.Context(), half.url, half.opts); !errors.Is(err, errHalfImport) {
			t.Errorf("open after %d of %d records: %v", n, len(records), err)
		}
	}
}

func TestImportLeavesDataInUseAlone(t *testing.T) {
	w := newWorld(t, "durability=process")
	records := w.export()
	w.join("c", "A")
	if err := w.e.Import(t.Context(), listed(records)); err == nil || !strings.Contains(err.Error(), "is in use") {
		t.Errorf("import: %v", err)
	}
	w.join("d", "A")
}

// A copy is of one moment, whatever the engine does meanwhile: here each step writes the same
// to three places.
func TestCopyIsOfOneMoment(t *testing.T) {
	w := newWorld(t, "durability=process&checkpoint=64KiB")
	s := w.joinAs("c", quiet{}, "A")
	a := engine.Actor{Type: "A", ID: "1"}
	step := func(n int) error {
		r := call(s, a.Type, a.ID)
		if _, err := s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}}); err != nil {
			return err
		}
		text := strconv.Itoa(n)
		_, err := s.Finish(attempt(r, 1), &engine.Effects{Writes: []engine.Write{put("x", text), entry("m", "e", text), put("y", text)}}, value(""))
		return err
	}
	if err := step(0); err != nil {
		t.Fatal(err)
	}
	stepped := make(chan error, 1)
	go func() {
		var err error
		for n := 1; n < 5000 && err == nil; n++ {
			err = step(n)
		}
		stepped <- err
	}()
	for {
		c := newWorld(t, "durability=process")
		if err := c.e.Import(t.Context(), listed(w.export())); err != nil {
			t.Fatal(err)
		}
		fields, err := c.e.load(a)
		entries, err2 := c.e.scan(a, "m", "", 10)
		if err != nil || err2 != nil || len(fields) != 2 || len(entries) != 1 {
			t.Fatal(fields, entries, err, err2)
		}
		x, y, e := string(fields[0].Value), string(fields[1].Value), string(entries[0].Value)
		if x != y || x != e {
			t.Errorf("a copy of several moments: %s %s %s", x, y, e)
		}
		select {
		case err := <-stepped:
			if err != nil {
				t.Fatal(err)
			}
			return
		default:
		}
	}
}

func TestRestoreKeepsItsJournal(t *testing.T) {
	from := newWorld(t, "durability=process")
	s, _ := from.join("c", "A")
	for i := range 30 {
		r := call(s, "A", strconv.Itoa(i))
		from.send(s, engine.Attempt{}, r)
		from.finish(s, attempt(r, 1), nil, value(strings.Repeat("x", 100_000)))
	}
	to := newWorld(t, "durability=process&cycle=1MiB&retain_bytes=0")
	if err := errors.Join(to.e.Import(t.Context(), listed(from.export())), to.e.checkpoint()); err != nil {
		t.Fatal(err)
	}
	if first, last := to.e.log.First(), to.e.log.Last(); first.Cycle() != 1 || last.Cycle() < 3 {
		t.Errorf("the journal has the records %v to %v: other hosts could not copy it", first, last)
	}
}
