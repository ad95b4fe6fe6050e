//go:build systems

package outbox_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/outbox"
)

func TestCancelsAndNextRuns(t *testing.T) {
	s, ctx, engine := newSite(t, rig.Postgres(t, "").URL()), t.Context(), "local:"+t.TempDir()
	tx, err := s.db.BeginTx(ctx, nil)
	s.must(err)
	s.must(outbox.Tell(ctx, tx, sum.Ref("late"), sum.Run, 1))
	s.must(outbox.Cancel(ctx, tx, sum.Ref("late"), "withdrawn"))
	s.must(outbox.Cancel(ctx, tx, sum.Ref("early"), "withdrawn"))
	for _, more := range []int{1, 2, 30, 40} { // each run takes two
		s.must(outbox.OfferOrStartNext(ctx, tx, sum.Ref("a"), "more", more, "", 100*more))
	}
	s.must(tx.Commit())
	s.expect(engine, nil)
	app, _, err := start(ctx, engine, s.url)
	s.must(err)
	defer func() { s.must(app.Close()) }()
	ctx = app.Context(ctx)
	for _, id := range []string{"late", "early"} {
		if _, err := sum.Start(ctx, id, 1).Wait(ctx); !errors.Is(err, pawl.ErrCanceled) || !strings.Contains(err.Error(), "withdrawn") {
			t.Errorf("the run %s ends with %v", id, err)
		}
	}
	for got := 0; got != 3070; {
		if got, err = sum.Attach(ctx, "a").Wait(ctx); err != nil || got != 103 && got != 3070 {
			t.Fatalf("the run gives %d, %v", got, err)
		}
	}
}
