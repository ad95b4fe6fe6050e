package local

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/divide"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// importAhead is how many bytes an import appends before it waits until they are committed.
const importAhead = 16 << 20

var (
	errImported   = errors.New("it was filled from a copy: open it again")
	errHalfImport = errors.New("a restore into this location was not finished: delete the data there, and restore again")
)

// Import implements engine.Archive.
func (e *Engine) Import(ctx context.Context, records iter.Seq2[[]byte, error]) error {
	if err := e.beginImport(); err != nil {
		return fmt.Errorf("import: %w", err)
	}
	var at engine.Position
	ahead := 0
	for b, err := range records {
		if err == nil {
			err = ctx.Err()
		}
		if err == nil && at == 0 {
			err = flow.CheckCopy(b)
		}
		first := at == 0
		if err == nil {
			at, err = e.importRecord(b)
		}
		if err == nil && first {
			err = errors.Join(e.importAct(ctx), e.importLostTime(ctx))
		}
		ahead += len(b)
		if err == nil && ahead > importAhead {
			ahead, err = 0, e.wait(ctx, at)
		}
		if err != nil {
			return fmt.Errorf("import: %w", err)
		}
	}
	var half bool
	e.mu.read(func() { half = e.mu.flow.Importing != nil || at == 0 })
	if half {
		return errors.New("import: the copy has no end marker, so it is incomplete")
	}
	return e.wait(ctx, at)
}

// beginImport makes the engine apply records as an opening does: nobody is told of them.
func (e *Engine) beginImport() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return err
	}
	if f := e.mu.flow; f.LastSession != 0 || len(f.Requests) > 0 {
		return errors.New("the engine is in use, and a restore needs an empty one: name a directory, topic or schema that does not exist")
	}
	if e.trace != nil {
		return errors.New("an import cannot be traced")
	}
	e.mu.imported, e.mu.flow.Live = true, false
	return nil
}

// importLostTime records the time since the backup, unless the import is a move.
func (e *Engine) importLostTime(ctx context.Context) error {
	lost := engine.LostTime{From: engine.LostSince(ctx), Until: e.set.Now().Round(0)}
	if lost.From.IsZero() {
		return nil
	}
	if !lost.Until.After(lost.From) { // the clock of this machine is behind, and the open work of the backup must still precede the end
		lost.Until = lost.From.Add(time.Second)
	}
	w := record.NewEncoder()
	defer w.Free()
	e.mu.read(func() { w.Opened(e.mu.flow.SameEpoch(lost)) })
	_, err := e.importRecord(w.Buf)
	return err
}

// seedsHosts reports whether this opening restores a directory. It may become that of the first
// of several hosts, and the others can copy a journal only from its beginning.
func (e *Engine) seedsHosts() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mu.imported && e.set.shared == nil
}

func (e *Engine) importRecord(b []byte) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	w.Buf = append(w.Buf, b...)
	e.mu.Lock()
	defer e.mu.Unlock()
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	return at, e.mu.flow.ReplayRecord(b, at)
}

// Divide fills empty engines, one for each shard, from the copy of one log or of some shards. The number of the engines must be a
// multiple of that of the copy's shards. The records are read several times, and nothing is written unless CheckDivision accepts them.
func Divide(ctx context.Context, records iter.Seq2[[]byte, error], into []engine.Archive) error {
	plan, err := divide.NewPlan(ctx, records, len(into))
	if err != nil {
		return fmt.Errorf("import: %w", err)
	}
	return plan.Fill(ctx, into)
}

// DominantGroup returns a warning if one group has most of a copy, and else "".
func DominantGroup(ctx context.Context, records iter.Seq2[[]byte, error]) (string, error) {
	tally, err := divide.TallyGroups(ctx, records)
	return tally.Warning("the actors and invocations of the copy"), err
}

// CheckDivision returns the error with which Divide would refuse a copy, such as the list of the open trees that span groups.
// NoRedo counts the ended runs with undos in other groups: they keep their ids and results, but cannot be redone.
func CheckDivision(ctx context.Context, records iter.Seq2[[]byte, error], shards int) (noRedo int, _ error) {
	plan, err := divide.NewPlan(ctx, records, shards)
	if err != nil {
		return 0, err
	}
	return plan.NoRedo, nil
}
