package cost

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/pages"
	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/engine/local"
)

var backupMegabytes = flag.Int("megabytes", 0, "the payload of the runs in TestFurtherBackup, in place of a small test")

type archiveKey struct{}

// Virtual time stands still while a socket listens, so this engine hides its directory. It puts itself into the context's archive.
func init() {
	engine.Register("archived", func(ctx context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
		e, err := local.Open(ctx, u, o)
		*ctx.Value(archiveKey{}).(*engine.Archive), _ = e.(engine.Archive)
		return struct{ engine.Engine }{e}, err
	})
}

const sleepingOrder pawl.Workflow[shape.Shape, int] = "sleeping"

// Each round adds a hundredth of the runs, and after 100 rounds the oldest hundredth is deleted. As with hourly backups, the journal keeps
// a sixth of a round.
func TestFurtherBackup(t *testing.T) {
	text := shape.NewText(4 << 20)
	for name, load := range map[string]struct {
		pawl.Workflow[shape.Shape, int]
		shape shape.Shape
	}{"orders": {pages.Workflow, shape.Order}, "documents": {pages.Workflow, shape.Document}, "sleeping orders": {sleepingOrder, shape.Order}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const rounds, round = 100, time.Minute
				var archive engine.Archive
				app, err := pawl.Open(context.WithValue(t.Context(), archiveKey{}, &archive), "archived:"+t.TempDir()+"?durability=process&history=0&retain=10s",
					pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
				if err != nil {
					t.Fatal(err)
				}
				defer app.Close()
				pages.Register(app, text, rounds*round-time.Second)
				pawl.RegisterWorkflow(app, sleepingOrder, func(ctx context.Context, s shape.Shape) (_ int, err error) {
					for i := 0; i < s.Steps && err == nil; i++ {
						_, err = pawl.Act(ctx, "read", func(context.Context) (shape.Page, error) { return text.Page(s.Bytes), nil })
					}
					return 0, errors.Join(err, pawl.Sleep(ctx, "wait", rounds*round-time.Second))
				}, pawl.Keep(time.Second))
				if err := app.Start(t.Context()); err != nil {
					t.Fatal(err)
				}
				each := max(1, cmp.Or(*backupMegabytes, 30)*1e6/rounds/load.shape.Payload())
				work := func(nth int) {
					var runs sync.WaitGroup
					for n := range each {
						runs.Go(func() {
							if err := load.Start(app.Context(t.Context()), fmt.Sprint(nth, "-", n), load.shape).Err(); err != nil {
								t.Error(err)
							}
						})
					}
					runs.Wait()
					pass(round)
				}
				for nth := range rounds {
					work(nth)
				}
				dir := t.TempDir()
				first := save(t, dir, archive)
				var added []float64
				for nth := range 5 {
					work(rounds + nth)
					added = append(added, 100*float64(save(t, dir, archive).Added)/float64(first.Added))
				}
				t.Logf("%d runs take %.1f MB in %d parts; five further backups take %.1f %% of that", rounds*each, float64(first.Added)/1e6, len(first.Parts), added)
				// A part has about 3 % of so few runs, and each end of a stretch of changes costs a part or two.
				if slices.Max(added) > 30 {
					t.Error("a copy shares too little")
				}
			})
		})
	}
}

func save(t *testing.T, dir string, from engine.Archive) *backup.Copy {
	now := time.Now() //nolint:forbidigo // the time is virtual
	c, err := backup.Save(dir, "shop", now, nil, func(yield func([]byte, error) bool) {
		if err := from.Export(t.Context(), func(record []byte) error { yield(record, nil); return nil }); err != nil {
			yield(nil, err)
		}
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
