package local

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/parcels"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
	"github.com/pawl-go/pawl/queue"
)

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
