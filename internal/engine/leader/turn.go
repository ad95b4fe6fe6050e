package leader

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
)

// Crowded is a System with a limit on its connections. When many processes find no leader, they open its log one
// after another.
type Crowded interface {
	// Turn tries to get the turn among the candidates, or among the other processes. It reports false if the process is
	// to try again. The turn ends with the call of end, and after the given time also if the process hangs.
	Turn(ctx context.Context, candidate bool, lasts time.Duration) (end func(), ok bool)
}

const (
	turnTime  = 5 * time.Second
	turnEvery = time.Second // between two attempts
)

// awaitTurn waits for a turn while the plan asks for one, and holds it for as long. It reports false if ctx ends first.
func (e *Engine) awaitTurn(ctx context.Context) bool {
	sys, crowded := e.sys.(Crowded)
	for ctx.Err() == nil {
		plan, _, changed := e.scout.present()
		if !crowded || !plan.Turn || e.opts.Guest || e.opts.NoWait {
			return true
		}
		began := time.Now()
		if end, ok := sys.Turn(ctx, e.cfg.Role != No, turnTime); ok {
			e.owned.Go(func() {
				defer end()
				e.holdTurn(ctx)
			})
			return true
		}
		select {
		case <-time.After(duty.Pause(turnEvery, time.Since(began), e.opts.Random())):
		case <-changed:
		case <-ctx.Done():
		}
	}
	return false
}

func (e *Engine) holdTurn(ctx context.Context) {
	ctx, stop := context.WithTimeout(ctx, turnTime)
	defer stop()
	for plan, _, changed := e.scout.present(); plan.Turn && ctx.Err() == nil; plan, _, changed = e.scout.present() {
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}
