package local

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

var byStatus = engine.Index{Name: "status", Fields: []string{"status", "former"}}

// joinIndexed joins a host of the type A.
func (w *world) joinIndexed(name string, indexes ...engine.Index) engine.Session {
	s, err := w.h.Join(bg, engine.Worker{Name: name, Types: []engine.Type{{Name: "A", Indexes: indexes}}}, newProbe())
	w.succeeds(err)
	return s
}

func (w *world) succeeds(err error) {
	if err != nil {
		w.t.Helper()
		w.tb.Fatalf("%v", err)
	}
}

func (w *world) writeTo(id string, ws ...engine.Write) {
	w.succeeds(operator{e: w.e}.Write(bg, engine.Actor{Type: "A", ID: id}, ws))
}

// hits returns "VALUE ID" or "VALUE COUNT" for each hit in an index of A, by default byStatus.
func (w *world) hits(s engine.Search) (list []string) {
	s.Type, s.Index = "A", cmp.Or(s.Index, byStatus.Name)
	for h, err := range s.All(bg, operator{e: w.e}) {
		w.succeeds(err)
		list = append(list, fmt.Sprintf("%s %s", h.Value, cmp.Or(h.ID, strconv.Itoa(h.Count))))
	}
	return list
}

// agrees compares the index byStatus with the state. Values are digits.
func (w *world) agrees() {
	actors, err := operator{e: w.e}.Actors(bg, "A", "", math.MaxInt)
	w.succeeds(err)
	var entries, counts []string
	count := map[string]int{}
	for _, a := range actors {
		for _, field := range byStatus.Fields {
			if v, ok, _ := w.e.lookup(a, engine.Key{Field: field}); ok {
				entries = append(entries, string(v)+" "+a.ID)
				count[string(v)]++
				break
			}
		}
	}
	for v, n := range count {
		counts = append(counts, fmt.Sprint(v, " ", n))
	}
	for counting, want := range map[bool][]string{false: entries, true: counts} {
		slices.Sort(want)
		if got := w.hits(engine.Search{Count: counting, Limit: 2 + len(want)/10}); !slices.Equal(got, want) {
			w.tb.Fatalf("the index has %.500s, the state %.500s", fmt.Sprint(got), fmt.Sprint(want))
		}
	}
}

func TestIndexAgreesWithState(t *testing.T) {
	w, joins := newWorld(t, "durability=process&cycle=64KiB&retain=0s"), 0
	rapid.Check(t, func(rt *rapid.T) {
		w.tb = rt
		join := func(indexes ...engine.Index) {
			joins++
			w.succeeds(w.joinIndexed(fmt.Sprint(joins), indexes...).Leave(bg))
		}
		for range 20 {
			id := rapid.SampledFrom([]string{"a", "a\x00", "b", "c", "\xff"}).Draw(rt, "id")
			write := put(rapid.SampledFrom([]string{"status", "former", "other"}).Draw(rt, "cell"), rapid.StringMatching("[1-4]").Draw(rt, "value"))
			switch rapid.IntRange(0, 40).Draw(rt, "act") {
			case 1:
				write.Op = engine.Delete
			case 2:
				write.InMap = true
			case 3:
				join(byStatus)
			case 8:
				join()
			case 9:
				w.succeeds(operator{e: w.e}.Purge(bg, engine.Actor{Type: "A", ID: id}))
				continue
			case 20:
				w.succeeds(w.e.checkpoint())
			case 21:
				w.succeeds(w.e.st.Flush())
			case 22:
				w.crash()
			}
			w.writeTo(id, write)
		}
		join(byStatus)
		w.agrees()
	})
}

func TestIndexIsBuiltBesideWritesAndCrashes(t *testing.T) {
	const actors = 4000
	w := newWorld(t, "durability=process&checkpoint=64KiB")
	for i := range actors {
		w.writeTo(fmt.Sprint(i), put("former", "1"))
	}
	w.joinIndexed("c", byStatus)
	for i := range 600 {
		if w.writeTo(fmt.Sprint(i*7), put("status", fmt.Sprint(i%10))); i%200 == 10 {
			w.succeeds(w.e.st.Flush())
			w.crash()
		}
	}
	w.agrees()
	w.moveTo(filepath.Join(t.TempDir(), "restored"))
	w.agrees()
}

// A host of the release before a rename starts again during the upgrade.
func TestOlderHostKeepsTheFormerNamesOfAnIndex(t *testing.T) {
	w, older := newWorld(t, "durability=process"), engine.Index{Name: "status", Fields: []string{"status"}}
	w.joinIndexed("old", older)
	newer := w.joinIndexed("new", byStatus)
	w.joinIndexed("restarted", older)
	w.writeTo("a", put("former", "1"))
	w.agrees()
	w.succeeds(newer.Leave(bg))
	w.joinIndexed("alone", older)
	if got := w.hits(engine.Search{}); got != nil {
		t.Errorf("a name that no host declares finds %v", got)
	}
}

func TestLargeIndexIsUnavailableUntilBuilt(t *testing.T) {
	w := newWorld(t, "durability=process")
	for i := range 3 * helpingSteps * indexedAtOnce / 2 {
		w.writeTo(fmt.Sprint(i), put("status", "1"))
	}
	w.e.mu.Lock()
	w.e.mu.flow.Indexes.Wake = nil
	w.e.mu.Unlock()
	_, err := w.joinIndexed("c", byStatus).Operator().Find(bg, engine.Search{Type: "A", Index: "status"})
	if !errors.Is(err, engine.ErrUnavailable) || !errors.Is(err, errBuilding) {
		t.Fatal(err)
	}
	w.agrees()
}

// The store has the index of a write that the journal has lost, as after a power cut.
func TestIndexAheadOfTheJournal(t *testing.T) {
	for _, lost := range []int{1, 50} { // another record takes its place, or none
		w := newWorld(t, "durability=process&cycle=64KiB")
		w.joinIndexed("c", byStatus)
		w.writeTo("a", put("status", "1"))
		w.succeeds(w.h.Close())
		journal, earlier := filepath.Join(w.dir, "journal"), filepath.Join(t.TempDir(), "journal")
		w.succeeds(os.CopyFS(earlier, os.DirFS(journal)))
		w.open()
		for range lost {
			w.writeTo("a", put("status", "2"))
		}
		w.agrees()
		w.succeeds(w.e.st.Flush())
		w.e.stop()
		w.succeeds(errors.Join(w.e.letGo(), os.RemoveAll(journal), os.Rename(earlier, journal)))
		w.recover("")
		w.writeTo("b", put("status", "3"))
		w.agrees()
		if fits, err := w.e.fitsJournal(&store.IndexHead{At: engine.Position(w.e.last.Load())}, math.MaxUint64); fits || err != nil {
			t.Errorf("a head with another checksum fits: %v", err)
		}
	}
}

func TestOrderOfScalars(t *testing.T) {
	long := `"` + strings.Repeat("z", 300)
	ascending := [][]string{
		{"null"},
		{"false"},
		{" true"},
		{"-1e30"},
		{"-10.5"},
		{"-10", "-1E+1"},
		{"0", "-0.0"},
		{"0.05", "5e-2"},
		{"1", "1.00"},
		{"9"},
		{"10"},
		{"9007199254740992"},
		{"9007199254740993"},
		{`""`},
		{`"10"`},
		{`"2026-01-02"`},
		{`"2026-01-02T10:00:00Z"`, `"2026-01-02T12:00:00.000+02:00"`},
		{`"2026-01-02T10:00:00.5Z"`},
		{`"<"`, `"\u003c"`},
		{`"a"`},
		{`"a\u0000"`},
		{`"ab"`},
		{long + `"`},
	}
	last := ""
	for _, equal := range ascending {
		for i, v := range equal {
			key, ok := store.ScalarKey([]byte(v))
			if !ok || key < last || (key == last) != (i > 0) {
				t.Errorf("%s has the key %q, after %q", v, key, last)
			}
			last = key
		}
	}
	if key, _ := store.ScalarKey([]byte(long + `z"`)); key == last {
		t.Error("long strings share a key")
	}
}

// BenchmarkFind builds an index of a million actors, and reads pages of 100.
func BenchmarkFind(b *testing.B) {
	const actors = 1_000_000
	w := newWorld(b, "durability=process")
	id := func(i int) string { return fmt.Sprint("order-", i*7919%actors) }
	for i := range actors {
		w.writeTo(id(i), put("status", fmt.Sprint(i%1000)))
	}
	w.succeeds(w.e.checkpoint())
	began, op := w.e.set.Now(), w.joinIndexed("c", engine.Index{Name: "status", Fields: []string{"status"}}).Operator()
	_, err := w.e.buildIndexes(math.MaxInt)
	built := w.e.set.Now().Sub(began)
	w.succeeds(errors.Join(err, w.e.checkpoint()))
	for _, writes := range []int{0, 10, flow.ManyNotes - 1} {
		b.Run(fmt.Sprintf("after %d writes", writes), func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				for k := range writes {
					w.writeTo(id(i*writes+k), put("status", fmt.Sprint(i%1000)))
				}
				page, err := op.Find(bg, engine.Search{Type: "A", Index: "status", Value: fmt.Append(nil, i*37%1000), Limit: 100})
				if len(page.Items) != 100 {
					b.Fatal(len(page.Items), err)
				}
			}
			b.ReportMetric(built.Seconds(), "s/build")
		})
	}
}

// BenchmarkPageWithFields reads pages of 50 with three fields each, among a million actors of which half meet the condition.
func BenchmarkPageWithFields(b *testing.B) {
	const actors, sellers = 1_000_000, 1000
	w := newWorld(b, "durability=process")
	id := func(i int) string { return fmt.Sprint("auction-", i*7919%actors) }
	for i := range actors {
		w.writeTo(id(i), put("seller", fmt.Sprint(i%sellers)), put("ends", fmt.Sprint(i)), put("open", fmt.Sprint(i/sellers%2 == 0)),
			put("title", fmt.Sprintf(`"the lot with the number %d"`, i)), put("price", fmt.Sprint(i%977)))
	}
	w.succeeds(w.e.checkpoint())
	began := w.e.set.Now()
	op := w.joinIndexed("c", engine.Index{Name: "seller", Fields: []string{"seller"}, More: []engine.Column{
		{Name: "ends", Fields: []string{"ends"}}, {Name: "open", Fields: []string{"open"}, Equals: []byte("true")},
	}}).Operator()
	_, err := w.e.buildIndexes(math.MaxInt)
	built := w.e.set.Now().Sub(began)
	w.succeeds(errors.Join(err, w.e.checkpoint()))
	for _, writes := range []int{0, 10} {
		b.Run(fmt.Sprintf("after %d writes", writes), func(b *testing.B) {
			var took []time.Duration
			for i := 0; b.Loop(); i++ {
				for k := range writes {
					w.writeTo(id(i*writes+k), put("ends", fmt.Sprint(actors+i)))
				}
				began := w.e.set.Now()
				page, err := op.Find(bg, engine.Search{
					Type: "A", Index: "ends", Below: fmt.Append(nil, actors/4+i*7919%(actors/2)), Descending: true, Limit: 50, Fields: []string{"title", "price", "ends"},
					Where: []engine.Equality{{Column: "seller", Value: fmt.Append(nil, i*37%sellers)}, {Column: "open", Value: []byte("true")}},
				})
				if took = append(took, w.e.set.Now().Sub(began)); len(page.Items) != 50 || len(page.Items[49].Fields[0]) == 0 {
					b.Fatal(len(page.Items), err)
				}
			}
			slices.Sort(took)
			b.ReportMetric(took[len(took)/2].Seconds()*1000, "ms/median")
			b.ReportMetric(took[len(took)*99/100].Seconds()*1000, "ms/p99")
			b.ReportMetric(built.Seconds(), "s/build")
		})
	}
}
