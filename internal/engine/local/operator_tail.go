package local

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/queue"
)

// tail implements engine.Tail on the journal: a tailer of its own, so that nothing is
// buffered for a slow reader, and nothing is done while nobody reads.
type tail struct {
	e      *Engine
	log    Tailer
	filter engine.EventFilter
	life   context.Context // ends with the tail, and with the engine
	end    context.CancelCauseFunc
	told   *views.Teller

	read   engine.Position // the newest record in events
	at     engine.Position // the newest record that counts of those
	events []engine.Event  // read, not given out yet
}

// How much is read ahead, so that commits are waited for together.
const (
	tailEvents  = 256
	tailRecords = 1024
	tailBytes   = 1 << 20 // of the records, whose values the events may have
)

// Tail implements engine.Operator.
func (o operator) Tail(_ context.Context, from engine.Position, f engine.EventFilter) (engine.Tail, error) {
	e := o.e
	if from == 0 && f.Back > 0 {
		from = e.views.Back(f.Back)
	}
	e.mu.Lock()
	defer e.mu.endRead()
	if err := e.usable(); err != nil {
		return nil, err
	}
	first, last := engine.Position(e.log.First()), engine.Position(e.log.Last())
	switch {
	case from == 0:
		from = first
	case from < first:
		return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("record %d is no longer kept: the oldest is %d", from, first)}
	case from > last+1:
		return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("there is no record %d: the newest is %d", from, last)}
	}
	t := &tail{e: e, log: e.log.NewTailer(queue.Index(from)), filter: f, at: max(from, 1) - 1}
	t.read = t.at
	t.told = e.views.NewTeller(&t.filter, e.mu.flow.Sessions)
	t.life, t.end = context.WithCancelCause(context.Background())
	e.spawn(func() {
		select {
		case <-e.quit:
			t.end(unavailable(errClosed))
		case <-t.life.Done():
		}
	})
	return t, nil
}

// At implements engine.Tail.
func (t *tail) At() engine.Position { return t.at }

// Close implements engine.Tail.
func (t *tail) Close() {
	t.end(errClosed)
	t.log.Close()
}

// Next implements engine.Tail.
func (t *tail) Next(ctx context.Context) ([]engine.Event, error) {
	return query(t.e, "Tail", func() ([]engine.Event, error) { return t.next(ctx) })
}

func (t *tail) next(ctx context.Context) ([]engine.Event, error) {
	if err := t.e.enterRead(); err != nil {
		return nil, err
	}
	defer t.e.reads.Done()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop := context.AfterFunc(t.life, func() { cancel(context.Cause(t.life)) })
	defer stop()
	for {
		if err := t.settle(ctx); err != nil {
			return nil, err
		}
		if events := t.events; len(events) > 0 {
			t.events = nil
			return events, nil
		}
		if u := t.filter.Until; u != 0 && t.at >= u {
			return nil, io.EOF
		}
		if err := t.more(ctx); err != nil {
			return nil, err
		}
	}
}

// settle waits until the records that were read are committed.
func (t *tail) settle(ctx context.Context) error {
	if t.read == t.at {
		return nil
	}
	// A record that can be read was handed to the operating system.
	if !t.e.processOnly() {
		if err := t.e.wait(ctx, t.read); err != nil {
			return err
		}
	}
	t.at = t.read
	return nil
}

// more reads records until there are none, or enough. It waits for one.
func (t *tail) more(ctx context.Context) error {
	i, b, err := t.log.Next(ctx)
	if err = t.take(ctx, i, b, err); err != nil {
		return err
	}
	size := len(b)
	for range tailRecords {
		if len(t.events) >= tailEvents || size >= tailBytes || t.filter.Until != 0 && t.read >= t.filter.Until {
			break
		}
		i, b, ok, err := t.log.TryNext()
		if !ok && err == nil {
			break
		}
		size += len(b)
		if err := t.take(ctx, i, b, err); err != nil {
			return err
		}
	}
	return nil
}

// take adds the events of a record to those that were read.
func (t *tail) take(ctx context.Context, i queue.Index, b []byte, err error) error {
	if lost, ok := errors.AsType[*queue.LostError](err); ok {
		t.read = engine.Position(lost.Index) // a repair has given it up
		return nil
	}
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, queue.ErrReleased):
		return &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("the records after %d are no longer kept: this tail was too slow", t.at)}
	default:
		return unavailable(err)
	}
	if u := t.filter.Until; u != 0 && engine.Position(i) > u {
		t.read = u
		return nil
	}
	if t.events, err = t.told.Tell(t.events, b, engine.Position(i)); err != nil {
		return unavailable(err)
	}
	t.read = engine.Position(i)
	return nil
}
