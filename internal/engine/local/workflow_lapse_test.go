package local_test

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
)

// aged holds the engines of the scheme "aged" by their directories. Their clocks can be set forward.
var aged sync.Map

type agedEngine struct {
	engine.Engine
	ahead atomic.Int64
}

func init() {
	engine.Register("aged", func(ctx context.Context, u *url.URL, o engine.Options) (_ engine.Engine, err error) {
		e := &agedEngine{}
		dir := cmp.Or(u.Opaque, u.Path) // C:\data is opaque
		aged.Store(dir, e)
		o.Now = func() time.Time { return time.Now().Add(time.Duration(e.ahead.Load())) } //nolint:forbidigo // the worker has the real clock
		e.Engine, err = engine.Open(ctx, "local:"+dir+"?durability=process&"+u.RawQuery, o)
		return e.Engine, err
	})
}

const (
	order  pawl.Workflow[int, string] = "order"
	parcel pawl.Workflow[int, string] = "parcel"
)

type depot struct{}

func (*depot) Reserve(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "reserve", func(ctx context.Context) (string, error) { return pawl.StepID(ctx), nil })
}

// placeOrder uses each feature that has rows in the store, and returns the keys of its actions. Every third order fails.
func placeOrder(ctx context.Context, n int) (string, error) {
	id := strconv.Itoa(n)
	at := pawl.Actor[*depot](id)
	key, err := pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) { return pawl.StepID(ctx), nil }, pawl.Undo(at, (*depot).Reserve, n))
	_, callErr := pawl.Call(ctx, at, (*depot).Reserve, n)
	_, eventErr := pawl.Ask[int](ctx, "paid", nil).Wait(ctx)
	_, methodErr := pawl.Delegate(ctx, "method", at, (*depot).Reserve, n).Wait(ctx)
	childKey, childErr := pawl.Delegate(ctx, "child", parcel.Ref(id), parcel.Run, n).Wait(ctx)
	err = errors.Join(err, callErr, eventErr, methodErr, childErr, pawl.SetLabel(ctx, "customer", id), pawl.Tell(ctx, at, (*depot).Reserve, n))
	if err == nil && n%3 == 2 {
		err = pawl.Final(errors.New("sold out"))
	}
	return key + " " + childKey, err
}

// The second round uses the ids of the first again.
func TestEndedRunsLeaveOnlyTheirCountsAfterKeep(t *testing.T) {
	dir := t.TempDir()
	succeeds := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	app, err := pawl.Open(t.Context(), "aged:"+dir, pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
	succeeds(err)
	pawl.Register[depot](app)
	pawl.RegisterWorkflow(app, order, placeOrder)
	pawl.RegisterWorkflow(app, parcel, (&depot{}).Reserve)
	succeeds(app.Start(t.Context()))
	defer app.Close()
	found, _ := aged.Load(dir)
	e, ctx, used := found.(*agedEngine), app.Context(t.Context()), map[string]bool{}
	keysAfter := func(runs int) map[string]int {
		for n := range runs {
			id := strconv.Itoa(n)
			run := order.Start(ctx, id, n)
			succeeds(pawl.Offer(ctx, order.Ref(id), "paid", 1, pawl.Key("payment")))
			keys, err := run.Wait(ctx)
			if n%3 != 2 {
				succeeds(err)
			}
			for key := range strings.FieldsSeq(keys) {
				if used[key] {
					t.Errorf("order %d has the key %s of an earlier run", n, key)
				}
				used[key] = true
			}
			if n%4 == 0 {
				succeeds(app.Admin().Purge(ctx, "order", id))
			}
		}
		local.KeysAtRest(t, e.Engine)
		e.ahead.Add(int64(engine.DefaultKeep + time.Hour))
		return local.KeysAtRest(t, e.Engine)
	}
	if few, many := keysAfter(6), keysAfter(60); !maps.Equal(few, many) {
		t.Errorf("the store has the keys %v after 6 runs, and %v after 60 more", few, many)
	}
}
