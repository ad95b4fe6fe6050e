package audit

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// Writer writes acts through a session, which may be [engine.Sharded]. The zero value is ready, and safe for concurrent use.
type Writer struct {
	shard atomic.Int32 // that has recorded the last act
}

// shardPatience is the time for which a shard gets an act before the next shard is tried. It doubles with each round.
const shardPatience = 500 * time.Millisecond

func shardsOf(s engine.Session) []engine.Session {
	if sharded, ok := s.(engine.Sharded); ok {
		return sharded.Shards()
	}
	return []engine.Session{s}
}

// Write stores an act or its outcome, and returns when that is committed. One shard that answers is enough.
func (w *Writer) Write(ctx context.Context, s engine.Session, a *Act) error {
	return w.write(ctx, s, a.Writes())
}

func (w *Writer) write(ctx context.Context, s engine.Session, writes []engine.Write) error {
	shards := shardsOf(s)
	if len(shards) == 1 {
		return s.Operator().Write(ctx, Actor(0, 1), writes)
	}
	first, timeouts := int(w.shard.Load()), backoff.Doubling{Wait: shardPatience, Most: time.Hour}
	for {
		patience := timeouts.Next()
		var err error
		waits := false
		for i := range shards {
			shard := (first + i) % len(shards)
			attempt, cancel := context.WithTimeout(ctx, patience)
			err = shards[shard].Operator().Write(attempt, Actor(shard, len(shards)), writes)
			waits = waits || attempt.Err() != nil
			cancel()
			if err == nil {
				w.shard.Store(int32(shard))
			}
			if err == nil || ctx.Err() != nil {
				return err
			}
		}
		if !waits {
			return err
		}
	}
}

// Get returns the act with an ID, or ErrNotFound.
func Get(ctx context.Context, s engine.Session, id string) (*Act, error) {
	if len(id) == idLength {
		switch a, err := newMerger(ctx, s, "", id).next(ctx); {
		case err != nil:
			return nil, err
		case a != nil && a.ID == id:
			return a, nil
		}
	}
	return nil, &engine.Error{Code: engine.ErrNotFound, Err: errors.New("the audit trail has no entry with this id")}
}

// Forget applies [Act.Mask] to all acts that name an actor.
func Forget(ctx context.Context, s engine.Session, actor engine.Actor) error {
	for _, r := range newMerger(ctx, s, Object{Type: actor.Type, ID: actor.ID}.digest(), "") {
		if err := r.mask(ctx, actor); err != nil {
			return fmt.Errorf("take the id out of the audit trail: %w", err)
		}
	}
	return nil
}

// mask is Forget for one shard. It writes a page in few records, since each waits for a commit.
func (r *reader) mask(ctx context.Context, actor engine.Actor) error {
	for !r.ended {
		if err := r.fill(ctx); err != nil {
			return err
		}
		var writes []engine.Write
		size := 0
		for i, a := range r.page {
			if a.names(actor) { // not if it is masked: the erasure itself may be about to record its outcome
				a.Mask(actor)
				writes = append(writes, a.Writes()[0]) // the index stays as it is
				size += len(writes[len(writes)-1].Value)
			}
			if size > largestAct || size > 0 && i == len(r.page)-1 {
				if err := r.session.Operator().Write(ctx, r.actor, writes); err != nil {
					return err
				}
				writes, size = nil, 0
			}
		}
		r.page = nil
	}
	return nil
}

// names reports whether the act has the id of an actor in the clear.
func (a *Act) names(actor engine.Actor) bool {
	for _, o := range a.Objects {
		if o.Type == clip(actor.Type, longestName) && o.ID == clip(actor.ID, longestName) {
			return true
		}
	}
	return false
}
