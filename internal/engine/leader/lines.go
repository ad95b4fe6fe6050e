package leader

import (
	"context"
	"errors"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
)

// lineServer returns remote.ServerConfig.Lines: the side of courier.go and export.go that accepts a line. The other side reports
// a line that breaks.
func (e *Engine) lineServer(eng *local.Shared) func(context.Context, *remote.Line) {
	if e.cfg.siblings == nil {
		return nil
	}
	return func(ctx context.Context, l *remote.Line) {
		for q := (request{}); l.Receive(&q, 0) == nil; q = (request{}) {
			switch {
			case q.Greeting != nil:
				takeParcels(ctx, eng, l, *q.Greeting)
				return
			case q.Export:
				exportPart(ctx, eng, l)
				return
			}
			if open, err := eng.IsOpen(ctx, q.Run, q.Step); err != nil || l.Send(&response{Open: open}, lineWait) != nil {
				return
			}
		}
	}
}

// takeParcels records the parcels of a line. It reads the next batch while the last one is being committed.
func takeParcels(ctx context.Context, eng *local.Shared, l *remote.Line, g local.Greeting) {
	in, answer, err := eng.Accept(ctx, g)
	if errors.Is(err, local.ErrMisfit) {
		_ = l.Send(&response{Error: err.Error()}, lineWait)
	}
	if err != nil || l.Send(&response{Greeting: &answer}, lineWait) != nil {
		return
	}
	receipts := make(chan local.Receipt, 1) // has the newest one that is not confirmed
	var confirming sync.WaitGroup
	confirming.Go(func() { confirm(ctx, in, l, receipts) })
	var newest local.Receipt
	for err == nil {
		var batch local.Batch
		if l.Receive(&batch, lineWait) != nil {
			break
		}
		err = in.Take(ctx, &batch, &newest)
		select {
		case <-receipts:
		default:
		}
		receipts <- newest
	}
	close(receipts)
	if confirming.Wait(); err != nil && !errors.Is(err, engine.ErrUnavailable) && !errors.Is(err, local.ErrNewerLine) && ctx.Err() == nil {
		_ = l.Send(&response{Error: err.Error()}, lineWait)
	}
}

func confirm(ctx context.Context, in *local.Inbound, l *remote.Line, receipts <-chan local.Receipt) {
	for r := range receipts {
		if number, err := in.Confirmation(ctx, r); err != nil || l.Send(&response{Confirmed: number}, lineWait) != nil {
			l.Close()
			return
		}
	}
}
