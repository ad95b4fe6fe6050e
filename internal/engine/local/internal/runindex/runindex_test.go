package runindex

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// site is a store with a ledger, and the runs that it should have.
type site struct {
	*testing.T
	db      *pebble.DB
	ledger  *ledger.Ledger
	changes *flow.Changes
	record  engine.Position
	release string // is a part of each group
	cache   Cache
	runs    map[engine.ID]*ledger.EndedRun
	rows    map[engine.ID]string

	described int
}

func newSite(t *testing.T) *site {
	db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem(), DisableWAL: true, FormatMajorVersion: pebble.FormatValueSeparation})
	if err != nil {
		t.Fatal(err)
	}
	s := &site{T: t, db: db, changes: &flow.Changes{}, runs: map[engine.ID]*ledger.EndedRun{}, rows: map[engine.ID]string{}}
	t.Cleanup(func() { s.must(db.Close()) })
	s.ledger = ledger.New(s.set, s.set, func() {})
	return s
}

func (s *site) must(err error) {
	if s.Helper(); err != nil {
		s.Fatal(err)
	}
}

func (s *site) set(field, key string, value []byte) {
	m, _ := s.changes.Maps.Get(field)
	if m == nil {
		m = &overlay.Map{}
		s.changes.Maps.Set(field, m)
	}
	if value == nil {
		m.Delete(key)
	} else {
		m.Set(key, value)
	}
}

func (s *site) end(id engine.ID, workflow string, at time.Duration) {
	s.record++
	s.runs[id] = &ledger.EndedRun{
		Request: &engine.Request{Frame: engine.Frame{ID: id, Actor: engine.Actor{Type: workflow, ID: id.String()}}, Step: 1, Method: engine.WorkflowMethod},
		Ending:  record.Ending{ID: id, Step: 1, Outcome: &engine.Outcome{}, Ended: time.Unix(1e9, 0).Add(at), Keep: time.Hour},
		At:      s.record,
	}
	s.ledger.Workflows.Keep(s.runs[id])
}

func (s *site) runOf(x *ledger.EndedRun, row string) Run {
	return Run{ID: x.ID, At: x.At, Created: 1, Ended: x.Ended.UnixNano(), Group: s.release + x.Request.Actor.Type + row, Actor: x.Request.Actor.ID, Terms: []Term{Term(10 + x.At%3), Term(20 + x.At%2)}}
}

var someTerms = [][]Term{nil, {10}, {21}, {20, 11}}

func anyBucket(*Bucket) bool { return true }

func (s *site) rules() Rules { return Rules{s.describe, func() int64 { return 0 }} }

func (s *site) describe(r ledger.Reader, id engine.ID) (*Run, error) {
	s.described++
	x, err := r.EndedRun(id)
	if x == nil {
		return nil, err
	}
	row, err := r.EndedRow(id)
	return new(s.runOf(x, string(row))), err
}

// checkpoint saves the changes, with the index or as an older release does.
func (s *site) checkpoint(withIndex bool) {
	s.record++
	s.save(s.changes, withIndex)
	s.changes = &flow.Changes{}
}

// save writes one batch of a checkpoint.
func (s *site) save(changes *flow.Changes, withIndex bool) {
	whole := (&store.Store{DB: s.db}).NewBatch(0, store.ValueLog{At: s.record, From: 1})
	defer whole.Close()
	b := whole.Batch
	if changes != nil {
		s.must(store.SaveChanges(whole, ledger.Actor, changes))
	}
	s.must(store.WriteAhead(b, s.record))
	if withIndex {
		s.must(Save(s.db, b, changes, s.record, s.rules()))
	}
	s.must(b.Commit(pebble.NoSync))
	s.must(b.Close())
}

func (s *site) view() *View {
	isBuilt, err := IsBuilt(s.db, s.rules())
	for !isBuilt && err == nil {
		isBuilt, err = Build(s.db, 7, s.rules())
	}
	s.must(err)
	v := NewView(s.db, s.changes, s.record)
	s.must(v.Load(&s.cache, s.ledger.Moved.Ended.Take(nil), s.rules()))
	return v
}

func (s *site) check() {
	v := s.view()
	defer v.Close()
	for _, terms := range someTerms {
		s.checkTerms(v, terms)
	}
}

func (s *site) checkTerms(v *View, terms []Term) {
	show := func(r Run) string { return fmt.Sprint(r.ID, r.At, r.Created, r.Ended, r.Group, r.Actor) }
	want, got, counted := map[engine.ID]string{}, map[engine.ID]string{}, 0
	var places []Place
	for id, x := range s.runs {
		if r := s.runOf(x, s.rows[id]); !slices.ContainsFunc(terms, func(t Term) bool { return !slices.Contains(r.Terms, t) }) {
			want[id], places = show(r), append(places, r.place())
		}
	}
	var bucket Bucket
	s.must(v.Each(s.Context(), Filter{terms, true, func(b *Bucket) bool {
		bucket, counted = *b, counted+b.Count
		return true
	}}, func(r *Run) {
		_, isTwice := got[r.ID]
		isOutside := r.Ended < bucket.Ended.First || r.Ended > bucket.Ended.Last || int64(r.At) < bucket.At.First || int64(r.At) > bucket.At.Last
		if got[r.ID] = show(*r); isTwice || terms == nil && isOutside {
			s.Fatalf("%+v comes twice, or lies outside %+v", r, bucket)
		}
	}))
	if !maps.Equal(got, want) || terms == nil && counted != len(want) {
		s.Fatalf("the index counts %d runs, and has\n%v, want\n%v", counted, got, want)
	}
	slices.SortFunc(places, Place.compare)
	from := Top
	for want := range slices.Chunk(places, 3) {
		got, err := v.Page(s.Context(), Filter{Terms: terms, Opens: anyBucket}, func(*Run) bool { return true }, from, 3)
		if from = want[len(want)-1].Next(); err != nil || !slices.Equal(got, want) {
			s.Fatalf("a page of %v is %v (%v), want %v", terms, got, err, want)
		}
	}
}

func TestIndexFollowsTheLedger(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s, r := newSite(t), rand.New(rand.NewPCG(seed, 0))
			for range 400 {
				id := engine.ID{Hi: r.Uint64N(8) * 0x2492492492492492, Lo: r.Uint64N(6)}
				switch n := r.IntN(100); {
				case n < 40:
					s.end(id, []string{"order", "invoice"}[r.IntN(2)], time.Duration(r.IntN(180))*time.Second)
				case n < 50:
					s.rows[id] = fmt.Sprint(r.IntN(2))
					s.ledger.Workflows.KeepRow(id, []byte(s.rows[id]))
				case n < 70:
					delete(s.runs, id)
					delete(s.rows, id)
					s.ledger.Workflows.Forget(id)
				case n < 71:
					clear(s.runs)
					clear(s.rows)
					s.changes = &flow.Changes{Wiped: true}
					s.ledger.Moved.Ended.Stop()
				case n < 85:
					s.checkpoint(n < 82)
				case n < 92: // a build that checkpoints interrupt
					_, err := Build(s.db, 5, s.rules())
					s.must(err)
				default:
					s.check()
				}
			}
			s.check()
		})
	}
}

func TestCountReadsNoSavedRun(t *testing.T) {
	s := newSite(t)
	for i := range uint64(3000) {
		s.end(engine.ID{Hi: i + 1}, "order", time.Duration(i)*time.Second/10)
	}
	s.checkpoint(true)
	s.described = 0
	v, buckets, runs := s.view(), 0, 0
	defer v.Close()
	s.must(v.Each(t.Context(), Filter{Opens: func(b *Bucket) bool {
		buckets, runs = buckets+1, runs+b.Count
		return false
	}}, nil))
	if runs != 3000 || buckets != 6 || s.described != 0 {
		t.Errorf("%d runs are counted from %d buckets and %d entries of the ledger, want 3000 from the 6 minutes alone", runs, buckets, s.described)
	}
}

func TestIndexOfAnotherReleaseIsBuiltAgain(t *testing.T) {
	s := newSite(t)
	s.end(engine.ID{Hi: 1}, "order", 0)
	s.end(engine.ID{Hi: 2}, "order", 0)
	s.checkpoint(true)
	s.release = "next"
	delete(s.runs, engine.ID{Hi: 1})
	s.ledger.Workflows.Forget(engine.ID{Hi: 1})
	s.checkpoint(true)
	s.check()
}
