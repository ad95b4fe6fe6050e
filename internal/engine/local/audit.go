package local

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The audit trail is ordinary state (package audit). The engine only removes its old acts, adds the act of a restore, and refuses to purge it.

// expireActsEvery is the time between two removals of old acts, and before the first.
const expireActsEvery = 10 * time.Minute

var errPurgeOfTrail = &engine.Error{Code: engine.ErrReadOnly, Err: errors.New("the audit trail cannot be purged or erased")}

func (e *Engine) trailActor() engine.Actor { return audit.Actor(e.set.Shard.Index, e.set.Shard.Count) }

// keepExpiringActs applies the parameter audit until the engine is closed.
func (e *Engine) keepExpiringActs() {
	for tick := time.Tick(expireActsEvery); ; {
		select {
		case <-e.quit:
			return
		case <-tick:
			if err := e.expireActs(); err != nil && !errors.Is(err, engine.ErrUnavailable) { // the engine reports that itself
				e.set.Logger.Warn("old entries of the audit trail could not be removed", "error", err)
			}
		}
	}
}

func (e *Engine) expireActs() error {
	trail := e.trailActor()
	return audit.Expire(e.set.Now().Add(-e.set.audit),
		func(field, from string, limit int) ([]engine.Field, error) { return e.scan(trail, field, from, limit) },
		func(writes []engine.Write) error { return operator{e: e}.Write(context.Background(), trail, writes) })
}

// importAct adds the act of a restore to the data that are being imported, so that both exist or neither.
func (e *Engine) importAct(ctx context.Context) error {
	act := audit.ImportOf(ctx)
	if act == nil || e.set.Shard.Index != 0 {
		return nil
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Writes(engine.ID{}, e.trailActor(), act.Writes())
	_, err := e.importRecord(w.Buf)
	return err
}
