package local

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/export"
	"github.com/pawl-go/pawl/internal/engine/local/internal/parcels"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/sys/mutant"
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
func (e *Engine) export(ctx context.Context, meet Meeting, give func(record []byte) error) error {
	_, err := query(e, "Export", func() (any, error) { return nil, e.writeCopy(ctx, meet, give) })
	return err
}

func (e *Engine) writeCopy(ctx context.Context, meet Meeting, give func(record []byte) error) (err error) {
	if err := e.enterRead(); err != nil {
		return err
	}
	defer e.reads.Done()
	if e.packs != nil {
		defer e.packs.KeepAll()()
	}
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
	err = m.Write(e.done, e.views, e.packs, e.describeLosses, func(b []byte) error {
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

func (e *Engine) describeLosses(l export.Losses) string {
	return fmt.Sprintf("%v. Unreadable: %s", l.Damage, e.describeEntries(l.Entries))
}

// LossesIn returns the number and the description of the values that a backup lacks, since they were in damaged files. Only the last
// record of each shard has them.
func LossesIn(record []byte) (count int, text string) { return export.LossesIn(record) }

// moment chooses the last record of a copy, and returns the data as of that record. No checkpoint runs meanwhile.
func (e *Engine) moment(ctx context.Context, meet Meeting) (*export.Moment, error) {
	e.saveBeforeBackup(ctx)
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

// mostUnsharedBytes is the size of the journal since the last checkpoint above which a backup begins with a checkpoint.
const mostUnsharedBytes = 1 << 20

// saveBeforeBackup makes that checkpoint, since no two copies share the changes behind a checkpoint. The backup needs none, so it waits
// at most backupPatience here.
func (e *Engine) saveBeforeBackup(ctx context.Context) {
	if !e.saveIsDue(mostUnsharedBytes) {
		return
	}
	done := make(chan struct{})
	e.beside(func() {
		defer close(done)
		_ = e.checkpoint() // pawl problems lists a failure
	})
	select {
	case <-done:
	case <-ctx.Done():
	case <-time.After(backupPatience):
	}
}

// A backup waits for the checkpoint that is under way, and for the commit of its last record. On a full disk
// either may never end, so the backup fails with the cause.

// backupPatience is how long a backup waits for a commit.
const backupPatience = 10 * time.Second

// excludeCheckpoints is saver.exclude, unless the checkpoint that is under way cannot be written or committed.
func (e *Engine) excludeCheckpoints(ctx context.Context) (end func(), err error) {
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	for looked := false; ; looked = true {
		select {
		case e.saver.busy <- struct{}{}:
			return func() { <-e.saver.busy }, nil
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-look.C:
		}
		if err := e.st.FlushError(); looked && err != nil {
			return nil, unavailable(fmt.Errorf("a checkpoint cannot be written: %w; free some space on the disk of %s, and try again", err, e.set.dir))
		}
		e.st.BeginFlush() // the error may be old; the store repeats a flush that fails
		if err := e.awaitCommit(ctx, engine.Position(e.last.Load())); err != nil {
			return nil, err
		}
	}
}

// awaitCommit is wait, for at most backupPatience.
func (e *Engine) awaitCommit(ctx context.Context, at engine.Position) error {
	ctx, cancel := context.WithTimeoutCause(ctx, backupPatience, errNoCommit)
	defer cancel()
	return e.wait(ctx, at)
}

var errNoCommit = unavailable(errors.New("the engine has committed nothing for " + backupPatience.String() +
	": a disk is full or hangs, or too few hosts or no database answer; pawl doctor names the cause"))

// Meeting returns when all shards of a backup have called it as often as this shard.
type Meeting func(context.Context) error

// Meetings is the number of calls of a Meeting before the first record of a copy.
const Meetings = 4

// ExportShard is Export for the part of a copy of all shards. All parts show one moment, at which no parcel is under way.
func (e *Engine) ExportShard(ctx context.Context, meet Meeting, give func(record []byte) error) error {
	return e.export(ctx, meet, give)
}

// longestPause bounds the time for which a backup holds up a shard. It is below the heartbeat of a session.
const longestPause = 2 * time.Second

var errLongPause = unavailable(errors.New("the shards have not agreed on the moment of the copy within " + longestPause.String()))

// agreeOnMoment returns the last record of this shard's part. From before the first shard fixes that record until after the last
// shard has, no shard sends a parcel or shows a new record. So no part has an effect whose cause another part lacks.
func (e *Engine) agreeOnMoment(ctx context.Context, meet Meeting) (last queue.Index, err error) {
	b := e.border
	if err := meet(ctx); err != nil { // no shard has to wait for a checkpoint any more
		return 0, err
	}
	ctx, stop := context.WithTimeoutCause(ctx, longestPause, errLongPause)
	defer stop()
	if !mutant.Is(mutant.CopiedUnpaused) {
		b.update(func() { b.pausedAt = engine.Position(e.last.Load()) + 1 }) // the checkpoints exclude a second backup
		defer b.update(func() { b.pausedAt = parcels.Never })
		err = e.await(ctx, func() bool { return b.sending == 0 && b.state.AllConfirmed() })
	}
	if err == nil {
		err = meet(ctx)
	}
	if last = queue.Index(e.last.Load()); err == nil {
		err = meet(ctx)
	}
	return last, err
}
