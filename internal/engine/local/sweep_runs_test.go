package local_test

import (
	"context"
	"log/slog"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/queue"
)

type diskKey struct{}

func init() {
	engine.Register("lagging", func(ctx context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		d := ctx.Value(diskKey{}).(*memdisk.Disk)
		d.DelaySweeps(sweepLag)
		return d.Open(queue.Process, o)
	})
}

const sweepLag = 100 * time.Millisecond

// The sweep has planned to look after a run, and the process ends. In the next process the run replies and ends before the sweep's first turn.
func TestAChoreFromBeforeARestartFailsNoRequestThatHasAReply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const desk pawl.Workflow[int, pawl.None] = "desk"
		succeeds := func(err error) {
			if t.Helper(); err != nil {
				t.Fatal(err)
			}
		}
		open := func(d *memdisk.Disk, hangs bool) (*pawl.App, context.Context) {
			app, err := pawl.Open(context.WithValue(t.Context(), diskKey{}, d), "lagging:", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
			succeeds(err)
			pawl.RegisterWorkflow(app, desk, func(ctx context.Context, _ int) (pawl.None, error) {
				note := pawl.Ask[string](ctx, "note", nil)
				text, err := note.Wait(ctx)
				if err == nil {
					_, err = pawl.Act(ctx, "file", func(ctx context.Context) (pawl.None, error) {
						if hangs && text == "second" {
							<-ctx.Done()
						}
						return pawl.None{}, ctx.Err()
					})
				}
				if err != nil {
					return pawl.None{}, err
				}
				return pawl.None{}, note.Reply(ctx, "filed")
			})
			succeeds(app.Start(t.Context()))
			return app, app.Context(t.Context())
		}
		request := func(ctx context.Context, within time.Duration) (string, error) {
			ctx, cancel := context.WithTimeout(ctx, within)
			defer cancel()
			return pawl.Request[string](ctx, desk.Ref("a"), "note", "second", pawl.Key("second"))
		}

		disk := memdisk.New(1)
		app, ctx := open(disk, true)
		for _, note := range []string{"first", "second"} {
			succeeds(pawl.Offer(ctx, desk.Ref("a"), "note", note, pawl.Key(note), desk.OrStart(0), pawl.NextRun()))
			time.Sleep(time.Minute) //nolint:forbidigo // virtual time, in which the sweep does all its work
		}
		_, _ = request(ctx, sweepLag*3/2) // one turn of the sweep admits the request, and adds the chore
		disk = disk.Kill()
		_ = app.Close() // its disk is dead

		app, ctx = open(disk, false)
		defer app.Close()
		if reply, err := request(ctx, time.Minute); reply != "filed" || err != nil {
			t.Errorf("the request gets %q, %v", reply, err)
		}
	})
}
