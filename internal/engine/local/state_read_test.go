package local

import (
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// freshMap is an actor with n entries in a map that no checkpoint has taken over yet.
func freshMap(tb testing.TB, w *world, id string, n int) engine.Actor {
	a := engine.Actor{Type: "A", ID: id}
	var ws []engine.Write
	for i := range n {
		if ws = append(ws, putEntry("m", entryName(i), "v")); len(ws) == 1000 || i == n-1 {
			if err := (operator{e: w.e}).Write(bg, a, ws); err != nil {
				tb.Fatal(err)
			}
			ws = ws[:0]
		}
	}
	return a
}

func entryName(i int) string { return fmt.Sprintf("order/%07d", i) }

func putEntry(field, entry, value string) engine.Write {
	return engine.Write{Key: engine.Key{Field: field, Entry: entry, InMap: true}, Value: []byte(value)}
}

// A read costs what it finds, and not what has changed since the last checkpoint.
func TestReadsCostWhatTheyFind(t *testing.T) {
	w := newWorld(t, "durability=process&checkpoint=1GiB")
	reads := map[string]func(engine.Actor){
		"lookup": func(a engine.Actor) {
			if _, ok, err := w.e.lookup(a, putEntry("m", entryName(5), "").Key); err != nil || !ok {
				t.Fatal(ok, err)
			}
		},
		"page": func(a engine.Actor) {
			if fields, err := w.e.scan(a, "m", entryName(5), 5); err != nil || len(fields) != 5 {
				t.Fatal(fields, err)
			}
		},
	}
	small, large := freshMap(t, w, "small", 10), freshMap(t, w, "large", 50_000)
	for name, read := range reads {
		few, many := allocated(func() { read(small) }), allocated(func() { read(large) })
		if many > 2*few+512 {
			t.Errorf("a %s allocates %d bytes in a large map, %d in a small one", name, many, few)
		}
	}
}

// allocated is how many bytes f allocates, in the middle of many runs.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	bytes := make([]uint64, 51)
	for i := range bytes {
		runtime.ReadMemStats(&before)
		f()
		runtime.ReadMemStats(&after)
		bytes[i] = after.TotalAlloc - before.TotalAlloc
	}
	slices.Sort(bytes)
	return bytes[len(bytes)/2]
}

func BenchmarkReadFreshMap(b *testing.B) {
	w := newWorld(b, "durability=process&checkpoint=10GiB")
	for _, n := range []int{10, 1000, 100_000, 1_000_000} {
		a := freshMap(b, w, fmt.Sprint(n), n)
		at := func(i int) string { return entryName(i * 7919 % n) }
		b.Run(fmt.Sprintf("entries=%d/lookup", n), func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if _, ok, err := w.e.lookup(a, engine.Key{Field: "m", Entry: at(i), InMap: true}); err != nil || !ok {
					b.Fatal(ok, err)
				}
			}
		})
		b.Run(fmt.Sprintf("entries=%d/page", n), func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if fields, err := w.e.scan(a, "m", entryName(max(0, i*7919%n-10)), 10); err != nil || len(fields) != 10 {
					b.Fatal(len(fields), err)
				}
			}
		})
		b.Run(fmt.Sprintf("entries=%d/write", n), func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if err := (operator{e: w.e}).Write(bg, a, []engine.Write{putEntry("m", at(i), "w")}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// entries writes or removes the entries [first, last) of the map "m".
func entries(op engine.WriteOp, first, last int) (ws []engine.Write) {
	for i := first; i < last; i++ {
		w := putEntry("m", entryName(i), "v")
		w.Op = op
		ws = append(ws, w)
	}
	return ws
}

// stretches lists what is noted of the map "m" of an actor as without entries.
func (w *world) stretches(a engine.Actor) map[string]string {
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	m, _ := w.e.mu.flow.Actors.Get(a).Changes.Maps.Get("m")
	return maps.Collect(m.Voids())
}

// Removed entries are passed once, not by every reader until the next checkpoint.
func TestReadersSkipWhatWasPassed(t *testing.T) {
	w := newWorld(t, "durability=process&checkpoint=1GiB")
	a := freshMap(t, w, "1", 300)
	if err := w.e.checkpoint(); err != nil {
		t.Fatal(err)
	}
	o := operator{e: w.e}
	if err := o.Write(bg, a, entries(engine.Delete, 1, 200)); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if fields, err := w.e.scan(a, "m", "", 2); err != nil || len(fields) != 2 || fields[0].Entry != entryName(0) || fields[1].Entry != entryName(200) {
			t.Fatalf("found %v, %v", fields, err)
		}
		if got, want := w.stretches(a), map[string]string{entryName(0) + "\x00": entryName(200)}; !maps.Equal(got, want) {
			t.Errorf("noted %q, want %q", got, want)
		}
	}
}

// A deleted entry that a reader has passed may exist again when the reader reports it: then
// it must not be noted.
func TestLateReadersNoteNothing(t *testing.T) {
	w := newWorld(t, "durability=process&checkpoint=1GiB")
	o := operator{e: w.e}
	a := freshMap(t, w, "1", 300)
	step := func(ws []engine.Write) {
		t.Helper()
		if err := errors.Join(w.e.checkpoint(), o.Write(bg, a, ws)); err != nil {
			t.Fatal(err)
		}
	}
	step(entries(engine.Delete, 0, 200))
	g := glance{e: w.e, actor: a, part: engine.Key{Field: "m", InMap: true}}
	if err := g.take(); err != nil {
		t.Fatal(err)
	}
	step(entries(engine.Put, 100, 101))
	step(entries(engine.Put, 299, 300))
	if fields, err := g.read("", 1); errors.Join(err, g.close()) != nil || len(fields) != 1 || fields[0].Entry != entryName(200) {
		t.Errorf("the late reader found %v, %v", fields, err)
	}
	if fields, err := w.e.scan(a, "m", "", 1); err != nil || len(fields) != 1 || fields[0].Entry != entryName(100) {
		t.Errorf("found %v, %v; want the entry that came back", fields, err)
	}
}

// Pebble counts its write buffers towards its cache. Once they have grown to their full size, blocks must still fit.
func TestSavedStateIsCached(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "durability=process")
	a := engine.Actor{Type: "A", ID: "a"}
	if err := errors.Join((operator{e: w.e}).Write(bg, a, []engine.Write{putEntry("m", entryName(0), "v")}), w.e.checkpoint()); err != nil {
		t.Fatal(err)
	}
	for range 250 { // 16 MB let the write buffers grow
		if err := w.e.st.DB.Set(keys.Actor(engine.Actor{Type: "Filler", ID: "f"}), make([]byte, 64<<10), pebble.NoSync); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.e.st.Flush(); err != nil {
		t.Fatal(err)
	}
	const reads = 100
	before := w.e.st.DB.Metrics().BlockCache.Misses
	for range reads {
		if _, found, err := w.e.lookup(a, engine.Key{Field: "m", Entry: entryName(0), InMap: true}); !found || err != nil {
			t.Fatal(found, err)
		}
	}
	if misses := w.e.st.DB.Metrics().BlockCache.Misses - before; misses >= reads {
		t.Fatalf("%d reads of one entry have read %d blocks from the disk", reads, misses)
	}
}
