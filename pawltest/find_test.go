package pawltest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type ticket struct {
	state pawl.Value[string]    `pawl:"state,index,was=status"`
	due   pawl.Value[time.Time] `pawl:",index"`
}

func (t *ticket) Open(ctx context.Context, due time.Time) (pawl.None, error) {
	t.state.Set(ctx, "open")
	t.due.Set(ctx, due)
	return pawl.None{}, nil
}

func (t *ticket) Expire(ctx context.Context, _ pawl.None) (pawl.None, error) {
	t.state.Set(ctx, "expired")
	t.due.Delete(ctx)
	return pawl.None{}, nil
}

// Sweep lets the tickets expire that are due before a time.
func (t *ticket) Sweep(ctx context.Context, now time.Time) (n int, _ error) {
	for late, err := range pawl.Find[*ticket](ctx, "due", pawl.Range{To: now}) {
		if err == nil {
			err = pawl.Tell(ctx, late.Ref, (*ticket).Expire, pawl.None{})
		}
		if n++; err != nil {
			return 0, err
		}
	}
	return n, nil
}

func TestFindAndCountOverFailures(t *testing.T) {
	noon := func(zone int) time.Time { return time.Date(2026, 1, 2, 12, 0, 0, 0, time.FixedZone("", zone*3600)) }
	pawltest.Explore(t, func(w *pawltest.World) {
		ctx := w.Context()
		w.Host(func(app *pawl.App) { pawl.Register[ticket](app) })
		for i, zone := range []int{2, -2, 1} {
			pawl.Call(ctx, pawl.Actor[*ticket](fmt.Sprint(i)), (*ticket).Open, noon(zone))
		}
		if n, err := pawl.Call(ctx, pawl.Actor[*ticket]("sweeper"), (*ticket).Sweep, noon(0)); n != 2 {
			w.Errorf("swept %d: %v", n, err)
		}
		w.Settle()
		if counts, err := pawl.Count[*ticket](ctx, "state"); fmt.Sprint(counts) != "map[expired:2 open:1]" {
			w.Errorf("%v, %v", counts, err)
		}
		ids, next := "", ""
		for range 3 {
			for found := range pawl.Find[*ticket](ctx, "state", "expired", pawl.Page(next)) {
				ids, next = ids+found.Ref.ID, found.Next
				break
			}
		}
		if _, err := pawl.Count[*ticket](ctx, "colour"); ids != "02" || !errors.Is(err, pawl.ErrNotFound) {
			w.Errorf("found %q, and without an index %v", ids, err)
		}
	}, pawltest.Failures(1))
}

type lot struct {
	seller pawl.Value[string]
	ends   pawl.Value[int]
	sold   pawl.Value[bool]
	title  pawl.Value[string] `pawl:"title,was=name"`
	bids   pawl.Value[[]int]
}

type offering struct {
	Seller, Title string
	Ends          int
	Bids          []int
}

func (l *lot) Offer(ctx context.Context, o offering) (pawl.None, error) {
	l.seller.Set(ctx, o.Seller)
	l.title.Set(ctx, o.Title)
	if o.Ends > 0 {
		l.ends.Set(ctx, o.Ends)
	}
	if o.Bids != nil {
		l.bids.Set(ctx, o.Bids)
		l.sold.Set(ctx, len(o.Bids) > 1)
	}
	return pawl.None{}, nil
}

func TestCompoundIndex(t *testing.T) {
	long := strings.Repeat("x", 5<<20) // it is stored apart
	pawltest.Run(t, func(w *pawltest.World) {
		ctx := w.Context()
		w.Host(func(app *pawl.App) { pawl.Register[lot](app, pawl.Index("seller", "ends").Where("sold", false)) })
		for i, o := range []offering{{"ann", "vase", 3, []int{5}}, {"ann", long, 2, nil}, {"ann", "lamp", 0, nil}, {"ann", "sofa", 1, []int{1, 2}}, {"bob", "desk", 1, nil}} {
			pawl.Call(ctx, pawl.Actor[*lot](fmt.Sprint(i)), (*lot).Offer, o)
		}
		var got []string
		var o offering
		unsold := pawl.Where("sold", false)
		for found, err := range pawl.Find[*lot](ctx, "ends", pawl.Range{}, pawl.Where("seller", "ann"), unsold, pawl.Descending(), pawl.Fields("title", "bids")) {
			if err = errors.Join(err, found.Scan(&o.Title, &o.Bids)); err != nil {
				w.Errorf("%v", err)
			}
			got = append(got, fmt.Sprintf("%s:%s:%.4s:%d:%v", found.Ref.ID, found.Value, o.Title, len(o.Title), o.Bids))
			for _, into := range [][]any{{&o.Title}, {o.Title, &o.Bids}, {&o.Ends, &o.Bids}} {
				if err := found.Scan(into...); !errors.Is(err, pawl.ErrBadPayload) {
					w.Errorf("a wrong Scan returns %v", err)
				}
			}
		}
		if want := "[0:3:vase:4:[5] 1:2:xxxx:5242880:[] 2:0:lamp:4:[]]"; fmt.Sprint(got) != want {
			w.Errorf("found %v, want %s", got, want)
		}
		if counts, err := pawl.Count[*lot](ctx, "seller", unsold); fmt.Sprint(counts) != "map[ann:3 bob:1]" {
			w.Errorf("%v, %v", counts, err)
		}
		if _, err := pawl.Count[*lot](ctx, "seller"); !errors.Is(err, pawl.ErrNotFound) || !strings.Contains(err.Error(), "lot.seller,ends where sold=false") {
			w.Errorf("without the condition: %v", err)
		}
	})
}
