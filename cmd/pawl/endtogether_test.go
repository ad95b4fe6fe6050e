//go:build systems

package main

import (
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// Two workers that call each other get SIGTERM at the same moment. One of them is the leader. Their drains
// have no time limit, so the test fails if one waits for a call that cannot begin.
func TestWorkersEndTogether(t *testing.T) {
	t.Parallel()
	pg := rig.Postgres(t, "")
	for round, programs := range [][]string{{"clerk", "shelf"}, {"shelf", "clerk"}, {"store", "store"}, {"store", "store"}, {"store"}} {
		url := fmt.Sprint(pg.URL(), "?schema=round", round)
		var workers []*rig.Process
		for _, name := range programs {
			p := rig.Start(t, name, nil, name, url)
			p.Line("ready")
			workers = append(workers, p)
		}
		app, err := pawl.Open(t.Context(), url+"&keeper=no", pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
		succeeds(t, err)
		succeeds(t, app.Start(t.Context()))
		var sending sync.WaitGroup
		for s := range 50 {
			sending.Go(func() {
				ctx, shelf := app.Context(t.Context()), strconv.Itoa(s%8)
				for i := range 20 {
					if err := errors.Join(pawl.Tell(ctx, pawl.Actor[*Stock](shelf), (*Stock).Take, pawl.None{}),
						pawl.Tell(ctx, pawl.Actor[*Order](fmt.Sprint(s, "-", i)), (*Order).Place, shelf)); err != nil {
						t.Error(err)
					}
				}
			})
		}
		sending.Wait()
		began := time.Now() //nolint:forbidigo // only for the log
		for _, p := range workers {
			p.Apply(system.Terminate)
		}
		for _, p := range workers {
			if code := p.Wait(); code != 0 {
				t.Errorf("a worker has ended with %d", code)
			}
		}
		t.Logf("%v have ended after %v", programs, time.Since(began)) //nolint:forbidigo // only for the log
		app.Close()
	}
}
