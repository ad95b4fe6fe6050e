package local

import (
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/queue"
)

// historyName is the directory of the history.
const historyName = "history"

// pastOutage is the last failure of the system that has the history.
type pastOutage struct {
	err     error
	waiting int64     // bytes of journal that are kept for the history
	retry   time.Time // an attempt delays a checkpoint, so attempts take a fifth of the time at most
}

// keepPast adds the cycles but the last to the history. It returns the number of the first that the journal must keep.
// While the history is away, the journal keeps up to history_bytes for it. Any other cycle that cannot be added leaves a
// hole: the disk may need its room.
func (e *Engine) keepPast(cycles []queue.CycleInfo) uint32 {
	defer e.historian.exclude()()
	old := cycles[:len(cycles)-1]
	var moved, left int64
	for _, c := range old {
		left += c.Bytes
	}
	for _, c := range old {
		waiting := left
		if left -= c.Bytes; !e.belongsInPast(c) {
			continue
		}
		if e.hurried() && (e.lease.Tenure != nil || moved >= pastAtClosing) { // a successor waits
			return c.Number
		}
		mayWait := waiting <= e.set.historyBytes
		if o := e.pastAway.Load(); o != nil && mayWait && e.set.Now().Before(o.retry) {
			return c.Number
		}
		moved += c.Bytes
		began := e.set.Now()
		switch err := e.addPast(c); {
		case err == nil:
		case e.hurried() || e.log.Err() != nil || e.mu.isBroken():
			return c.Number
		case mayWait && errors.Is(err, chronicle.ErrVault):
			e.pastAway.Store(&pastOutage{err, waiting, began.Add(5 * e.set.Now().Sub(began))})
			e.again.Warn("local engine: the journal is kept until the history can be written, up to history_bytes", "dir", e.set.dir, "error", err)
			return c.Number
		default:
			err = errors.Join(err, e.past.Skip(c.Number, c.Created, c.Ended))
			e.again.Warn("local engine: a part of the journal is missing in the history", "dir", e.set.dir, "error", err)
		}
	}
	e.pastAway.Store(nil)
	return cycles[len(cycles)-1].Number
}

// belongsInPast reports whether a cycle has yet to be added to the history. A checkpoint may have dropped it while the historian has waited.
func (e *Engine) belongsInPast(c queue.CycleInfo) bool {
	wanted := e.set.history != 0 && e.set.historyBytes != 0 && c.Entries != 0 && !c.Ended.Before(e.pastBegins())
	isDone := c.Number < e.log.First().Cycle() || e.past.Reaches(c.Number) || e.past.Skipped(c.Number)
	return wanted && !isDone
}

// examinePast reports a history that is away, and its holes.
func (e *Engine) examinePast() (found []engine.Finding) {
	if o := e.pastAway.Load(); o != nil {
		found = append(found, engine.Found("history", engine.Warning, "it cannot be written, so the journal keeps %.1f MiB for it, and drops what exceeds %.1f MiB (history_bytes): %v",
			float64(o.waiting)/(1<<20), float64(e.set.historyBytes)/(1<<20), o.err))
	}
	if holes := e.past.Holes(); len(holes) > 0 {
		at := func(unix int64) string { return time.Unix(unix, 0).UTC().Format(time.RFC3339) }
		last := holes[len(holes)-1]
		found = append(found, engine.Found("history holes", engine.Warning,
			"it lacks the invocations that ended from %s to %s, since it could not be written; pawl history lists all holes", at(last.Began), at(last.Ended)))
	}
	return found
}

// pastBegins is the time before which no history is kept.
func (e *Engine) pastBegins() time.Time { return e.set.Now().Add(-e.set.history) }

// trimPast deletes the history that is too old or too much.
func (e *Engine) trimPast() {
	defer e.historian.exclude()()
	defer e.views.ForgetRecords()
	if err := e.past.Trim(e.lease.patience, e.pastBegins(), e.set.historyBytes); err != nil && !e.hurried() {
		e.again.Warn("local engine: old history stays for now", "dir", e.set.dir, "error", err)
	}
}

// keepTrimming trims the history of an engine that is too quiet for checkpoints.
func (e *Engine) keepTrimming() {
	for tick := time.Tick(10 * time.Minute); ; {
		select {
		case <-e.quit:
			return
		case <-tick:
			end := e.saver.exclude() // an erasure rewrites the history under that exclusion
			e.trimPast()
			end()
		}
	}
}

// pastAtClosing bounds the bytes of journal that an engine moves into the history while it closes.
const pastAtClosing = 32 << 20

// longestPastRests bounds the sum of the rests of addPast, for which a checkpoint may have to wait.
const longestPastRests = 5 * time.Second

// addPast takes a processor for seconds, and calls would slow down meanwhile. So it rests, but for at most an eighth of the time in which the
// cycle was written, so that the history keeps up with the journal.
func (e *Engine) addPast(c queue.CycleInfo) error {
	excerpt, err := query(e, "for the history", func() (*chronicle.Writer, error) {
		return e.views.ExcerptOf(c, e.set.history, pace.Spread(min(c.Ended.Sub(c.Created)/8, longestPastRests), e.quit))
	})
	if err != nil {
		return err
	}
	return e.past.Add(e.lease.patience, excerpt)
}

// dropOld lets go of the old cycles of the journal, once the history has them. The caller excludes checkpoints.
func (e *Engine) dropOld(marker engine.Position) error {
	if e.seedsHosts() {
		return nil
	}
	defer e.trimPast()
	cycles := e.oldCycles(marker)
	if cycles == nil {
		return nil
	}
	return e.releaseBefore(e.keepPast(cycles))
}

// releaseBefore lets go of the cycles before one. The caller excludes checkpoints.
func (e *Engine) releaseBefore(cycle uint32) error {
	e.done.Release(cycle)
	return e.log.ReleaseBefore(queue.NewIndex(cycle, 0))
}

// oldCycles returns the cycles that no opening from a marker on needs and that are past their retention, followed by the first that
// stays; nil if all stay. The age of a cycle counts from its end: the next one may have been created long before that.
func (e *Engine) oldCycles(marker engine.Position) []queue.CycleInfo {
	cycles := e.log.Cycles()
	now := e.set.Now()
	var kept int64
	hasOldKeys := e.hasOldKeys()
	keep := min(e.earlier.Oldest(marker), e.firstWithKeys(cycles, now))
	for i, c := range slices.Backward(cycles) {
		kept += c.Bytes
		if !c.Sealed || c.Number >= keep {
			continue
		}
		age := now.Sub(c.Ended)
		if hasOldKeys && age <= e.set.keyLife() {
			continue
		}
		if kept > e.set.retainBytes || age > e.set.retain {
			return cycles[:i+2]
		}
	}
	return nil
}

// firstWithKeys returns the number of the first cycle that the default of retain_bytes must not
// remove, since it has a brief key whose time is not over; that of the last cycle if there is none.
func (e *Engine) firstWithKeys(cycles []queue.CycleInfo, now time.Time) uint32 {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	f.KeyedCycles = slices.DeleteFunc(f.KeyedCycles, func(n uint32) bool { return n < cycles[0].Number })
	for _, c := range cycles {
		if _, has := slices.BinarySearch(f.KeyedCycles, c.Number); has && !e.set.bytesBoundKeys && now.Sub(c.Ended) <= e.set.retain {
			return c.Number
		}
	}
	return cycles[len(cycles)-1].Number
}

// hurried reports whether the engine is being closed.
func (e *Engine) hurried() bool { return e.lease.patience.Err() != nil }
