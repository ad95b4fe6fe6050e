package runindex

import (
	"context"
	"math"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Each passes the runs of a filter to take, mostly the newest first. A minute and a group may have several buckets.
func (v *View) Each(ctx context.Context, f Filter, take func(*Run)) error {
	return v.read(func(rows saved) error {
		w, all := &walk{View: v, Filter: f, ctx: ctx, rows: rows}, func(r *Run) bool { take(r); return true }
		if len(f.Terms) == 0 {
			return w.eachByBucket(all)
		}
		if err := w.unsavedRuns(Top, all); err != nil {
			return err
		}
		return w.runsWithTerms(Top, all)
	})
}

func (w *walk) eachByBucket(take func(*Run) bool) error {
	d := difference{}
	for e := range w.changes.With(nil, Top) {
		if err := w.step(); err != nil {
			return err
		}
		d.note(e.Value)
	}
	for _, id := range d.buckets() {
		if x := d[id]; x.Count > 0 && w.Opens(&x.Bucket) {
			slices.Values(x.added)(take)
		}
	}
	return w.eachBucket(func(id bucketID, b *Bucket) error {
		if x := d[id]; x != nil {
			b.Count -= len(x.removed)
		}
		if b.Count <= 0 || !w.Opens(b) {
			return nil
		}
		return w.runsOf(id, b)(Top, take)
	})
}

// Page returns the first places, from a place on, of the runs of a filter for which selects returns true.
func (v *View) Page(ctx context.Context, f Filter, selects func(*Run) bool, from Place, size int) ([]Place, error) {
	p := &page{selects: selects, from: from, size: size, newest: v.newest}
	err := v.read(func(rows saved) error {
		w := &walk{View: v, Filter: f, ctx: ctx, rows: rows}
		if err := p.gather(w.unsavedRuns); err != nil {
			return err
		}
		if len(f.Terms) > 0 {
			return p.gather(w.runsWithTerms)
		}
		return w.eachBucket(func(id bucketID, b *Bucket) error {
			if !p.mayHave(b) || !f.Opens(b) {
				return nil
			}
			return p.gather(w.runsOf(id, b))
		})
	})
	p.cut()
	return p.places, err
}

// page merges the beginnings of sources.
type page struct {
	selects func(*Run) bool
	from    Place
	size    int
	newest  engine.Position

	places []Place
	last   Place // the page is full without the places after it; zero until then
}

func (p *page) mayHave(b *Bucket) bool {
	lowest, highest := engine.Position(b.At.First), engine.Position(b.At.Last)
	return highest > p.newest || highest >= p.last.At && lowest <= p.from.At
}

// gather adds the runs of a source that may belong to the page. A source begins with the runs whose positions are beyond the journal.
// Those have other places, and exist only after a restore from a host whose clock was ahead.
func (p *page) gather(runs source) error {
	err := runs(Top, func(r *Run) bool {
		if r.At > p.newest {
			p.add(r)
		}
		return r.At > p.newest
	})
	if err != nil {
		return err
	}
	from, full := p.from, len(p.places)+p.size
	if from.At > p.newest {
		from = Place{At: p.newest, N: math.MaxUint32}
	}
	err = runs(from, func(r *Run) bool { return p.add(r) && len(p.places) < full })
	if len(p.places) >= 2*p.size || len(p.places) >= p.size && p.last.At == 0 {
		p.cut()
	}
	return err
}

// add reports whether the page may need places after that of r.
func (p *page) add(r *Run) bool {
	place := r.PlaceIn(math.MinInt64, p.newest)
	fits := place.compare(p.last) < 0
	if fits && place.compare(p.from) >= 0 && p.selects(r) {
		p.places = append(p.places, place)
	}
	return fits
}

func (p *page) cut() {
	if slices.SortFunc(p.places, Place.compare); len(p.places) >= p.size {
		p.places, p.last = p.places[:p.size], p.places[p.size-1]
	}
}
