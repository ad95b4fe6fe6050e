package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// follow is the standby: it applies the records of the source, as they come to count, and
// makes checkpoints of its own, until this host is the source. A committed record is never
// undone, so neither is any state. It returns the last record applied; later records are
// then this host's own history.
func (e *Engine) follow(ctx context.Context, marker engine.Position) (engine.Position, error) {
	c := e.copied
	if e.set.copies.standby == "refuse" {
		if err := c.refuseIfSink(ctx); err != nil {
			return 0, err
		}
	}
	eraser, err := e.newStandbyEraser()
	if err != nil {
		return 0, err
	}
	defer func() { e.mu.flow.Ledger.OnErasure = nil }()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	waited := make(chan struct{})
	var tenure *replica.Tenure
	go func() {
		defer close(waited)
		t, err := c.q.Tenure(ctx)
		tenure = t
		stop(errors.Join(err, errNowSource))
	}()
	var beside sync.WaitGroup
	beside.Go(func() { e.scrub(ctx) })
	t := c.q.NewTailer(indexBehind(marker))
	defer t.Close()
	if err = e.sameHistory(); err == nil { // before any checkpoint. The tailer reports records that are set aside later
		beside.Go(func() { e.keepErasing(ctx, eraser.round) })
		err = e.applyUntil(ctx, t, eraser.turn)
	}
	stop(err)
	<-waited
	beside.Wait()
	if tenure == nil {
		return 0, unavailable(fmt.Errorf("stand by for the source: %w", err))
	}
	c.tenure, e.lease.Tenure = tenure, tenure
	if e.set.copies.given != nil {
		e.lease.Tenure = patientTenure{tenure}
	}
	if err := errors.Join(e.sameHistory(), e.continuous()); err != nil {
		return 0, err
	}
	return max(marker, e.mu.flow.Last), nil
}

// sameHistory says whether the journal still has the record up to which the state of this
// host goes, as of its last checkpoint.
func (e *Engine) sameHistory() error {
	f := e.mu.flow
	if e.copied == nil || f.History == "" || e.copied.q.EpochOf(queue.Index(f.Saved)) == f.History {
		return nil
	}
	return unavailable(e.pastState(queue.ErrSetAside))
}

// pastState explains the end of a standby that has applied records that are not in the
// journal any more.
func (e *Engine) pastState(err error) error {
	if !errors.Is(err, queue.ErrSetAside) {
		return err
	}
	if e.set.interrupt != nil {
		return fmt.Errorf("%w: the state in %s has records that the leader lacks, after a forced takeover or a loss. To continue without them, %s", err, e.set.dir, e.set.replaceAdvice())
	}
	return fmt.Errorf("%w: a forced takeover discarded records that the state in %s holds, so that state is of no use: move the directory away and, "+
		"while the source is stopped, copy the source's directory here, without the file journal/replica.promises",
		err, e.set.dir)
}

var errNowSource = errors.New("this host is the source")

// refuseIfSink waits until it is known which host is the source.
func (c *copied) refuseIfSink(ctx context.Context) error {
	var sink bool
	var now replica.Stats
	err := c.q.WaitStats(ctx, func(s replica.Stats) bool {
		now, sink = s, s.Role == "sink" && s.Source != 0 && s.Source != s.Host
		return sink || s.Role == "source" && s.Locked == ""
	})
	if sink {
		return c.elsewhere(now)
	}
	if err != nil {
		return unavailable(err)
	}
	return nil
}

// indexBehind returns the index from which a tailer reads the records behind a marker.
func indexBehind(marker engine.Position) queue.Index {
	if marker == 0 {
		return 0
	}
	return queue.Index(marker) + 1
}

// applyUntil applies committed records until ctx ends. It changes the flow only during its turn.
func (e *Engine) applyUntil(ctx context.Context, t *replica.Tailer, turn flowTurn) error {
	due := e.set.checkpointBytes
	for {
		i, b, err := t.Next(ctx)
		if errors.Is(err, queue.ErrSetAside) && e.set.interrupt != nil { // the journal may begin anew, behind the state
			err = cmp.Or(e.copied.q.WaitStats(ctx, func(replica.Stats) bool { return e.copied.First() != 0 }), err)
		}
		if i.Cycle() != queue.Index(e.mu.flow.Last).Cycle() || errors.Is(err, queue.ErrSetAside) {
			err = cmp.Or(e.continuous(), err)
		}
		if err != nil {
			return e.pastState(err)
		}
		turn.take()
		err = e.replayOne(b, engine.Position(i))
		if isDue := e.hasSkipped || e.saver.bytes >= due || e.mu.flow.Pages.Unsaved >= flow.MostUnsaved; isDue && err == nil {
			if err := e.saveStandby(); err != nil {
				e.again.Warn("local engine: the checkpoint of the standby is postponed", "dir", e.set.dir, "error", err)
			}
			e.hasSkipped, due = false, e.set.checkpointBytes+e.saver.bytes
		}
		if turn.end(); err != nil {
			return err
		}
	}
}

// standbySteps bounds the build of new indexes at one checkpoint, which a take-over waits for.
const standbySteps = 200

// saveStandby makes a checkpoint between two records.
func (e *Engine) saveStandby() error {
	e.last.Store(uint64(e.mu.flow.Last))
	e.copied.Unmap(queue.Index(e.mu.flow.Last))
	_, err := e.buildIndexes(standbySteps)
	return errors.Join(err, e.done.Seal(), e.checkpoint())
}

// loadCompleted prepares the index of ended invocations. A standby may set aside
// uncommitted records at that very moment, for which the journal is closed and opened anew.
func (e *Engine) loadCompleted(marker engine.Position) error {
	for {
		err := e.done.Load(completed.Journal{Last: e.log.Last(), Cycles: e.log.Cycles(), Tail: func(from queue.Index) completed.Tailer { return e.log.NewTailer(from) }}, marker)
		if e.copied == nil || !errors.Is(err, queue.ErrClosed) {
			return err
		}
		if err := e.done.Close(); err != nil {
			return err
		}
	}
}

// scrubEvery is the time between two checks of a standby's state.
const scrubEvery = 6 * time.Hour

// scrub reads all tables of the state, now and at intervals, until ctx ends. A standby reads little
// of its state otherwise, and would be a candidate with damage that its first call finds.
func (e *Engine) scrub(ctx context.Context) {
	for e.set.interrupt != nil {
		_, err := VerifyState(ctx, e.set.dir)
		if storefs.DamageIn(err) != nil {
			e.set.interrupt(e.set.needState(err))
			return
		} else if err != nil && ctx.Err() == nil { // as when the process has too many files
			e.again.Warn("local engine: the state of this host was not checked", "error", err)
		}
		select {
		case <-time.After(scrubEvery):
		case <-ctx.Done():
			return
		}
	}
}
