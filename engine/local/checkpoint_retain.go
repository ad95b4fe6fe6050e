package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/queue"
)

// dropOld lets go of the cycles of the journal that no opening needs and that
// are past their retention. The age of a cycle counts from its end: the next one may have been
// created long before that.
func (e *Engine) dropOld(marker engine.Position) error {
	if e.seedsHosts() {
		return nil
	}
	defer e.trimPast()
	cycles := e.log.Cycles()
	now := e.set.Now()
	var kept int64
	keep := min(e.earlier.Oldest(marker), e.firstWithKeys(cycles, now))
	for i, c := range slices.Backward(cycles) {
		kept += c.Bytes
		if !c.Sealed || c.Number >= keep {
			continue
		}
		age := now.Sub(c.Ended)
		if age <= e.set.keys && e.set.keys > 0 {
			continue
		}
		if kept > e.set.retainBytes || age > e.set.retain {
			first := e.keepPast(cycles[:i+2])
			e.done.Release(first)
			return e.log.ReleaseBefore(queue.NewIndex(first, 0))
		}
	}
	return nil
}

// firstWithKeys returns the number of the first cycle that the default of retain_bytes must not
// remove, since it has a key whose time is not over; that of the last cycle if there is none.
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

// historyName is the directory of the history.
const historyName = "history"

// keepPast adds the cycles but the last to the history. It returns the number of the first that
// the journal must keep. A cycle that cannot be added is left out: the disk may need its room.
func (e *Engine) keepPast(cycles []queue.CycleInfo) uint32 {
	var moved int64
	for _, c := range cycles[:len(cycles)-1] {
		if e.set.history == 0 || e.set.historyBytes == 0 || c.Entries == 0 || e.past.Reaches(c.Number) || c.Ended.Before(e.pastBegins()) {
			continue
		}
		if e.hurried() && (e.lease.Tenure != nil || moved >= pastAtClosing) { // a successor waits
			return c.Number
		}
		moved += c.Bytes
		switch err := e.addPast(c); {
		case err != nil && (e.hurried() || e.log.Err() != nil):
			return c.Number
		case err != nil:
			e.again.Warn("local engine: a part of the journal is missing in the history", "dir", e.set.dir, "error", err)
		}
	}
	return cycles[len(cycles)-1].Number
}

// hurried reports whether the engine is being closed.
func (e *Engine) hurried() bool { return e.lease.patience.Err() != nil }

// pastBegins is the time before which no history is kept.
func (e *Engine) pastBegins() time.Time { return e.set.Now().Add(-e.set.history) }

// trimPast deletes the history that is too old or too much. No checkpoint runs beside it.
func (e *Engine) trimPast() {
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
			end := e.saver.exclude()
			e.trimPast()
			end()
		}
	}
}

// pastAtClosing bounds the bytes of journal that an engine moves into the history while it closes.
const pastAtClosing = 32 << 20

func (e *Engine) addPast(c queue.CycleInfo) error {
	excerpt, err := e.views.ExcerptOf(c)
	if err != nil {
		return err
	}
	return e.past.Add(e.lease.patience, excerpt)
}
