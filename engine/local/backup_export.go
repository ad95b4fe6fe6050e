package local

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/engine/local/internal/export"
	"github.com/pawl-go/pawl/engine/local/internal/views"
	"github.com/pawl-go/pawl/queue"
)

// Export implements engine.Archive. Package export has the order of the records.
func (e *Engine) Export(ctx context.Context, give func(record []byte) error) error {
	if e.border != nil {
		return errors.New("export: a shard cannot be copied alone: run pawl backup with the URL of the engine")
	}
	return e.export(ctx, nil, give)
}

// export is Export. The meeting is nil unless the copy is a part of that of all shards.
func (e *Engine) export(ctx context.Context, meet Meeting, give func(record []byte) error) (err error) {
	if err := e.enterRead(); err != nil {
		return err
	}
	defer e.reads.Done()
	m, err := e.moment(ctx, meet)
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	if err := e.awaitCommit(ctx, m.Last()); err != nil {
		return fmt.Errorf("export: %w", err)
	}
	if meet != nil {
		if err := meet(ctx); err != nil {
			return fmt.Errorf("export: %w", err)
		}
	}
	err = m.Write(e.done, e.views, func(b []byte) error {
		select {
		case <-e.quit:
			return unavailable(errClosed)
		case <-ctx.Done():
			return context.Cause(ctx)
		default:
			return give(b)
		}
	})
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	return nil
}

// moment chooses the last record of a copy, and returns the data as of that record. No checkpoint runs meanwhile.
func (e *Engine) moment(ctx context.Context, meet Meeting) (*export.Moment, error) {
	end, err := e.excludeCheckpoints(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	last := queue.Index(e.last.Load())
	if meet != nil {
		if last, err = e.agreeOnMoment(ctx, meet); err != nil {
			return nil, err
		}
	}
	return export.At(last, e.st.DB.NewSnapshot(), func(from queue.Index) views.Tailer { return e.log.NewTailer(from) })
}
