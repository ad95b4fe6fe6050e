package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// One record raises older data to Format: it has the op format, at which each older build stops. Nothing is converted, so the data
// open after a crash before or behind that record.
//
// On several hosts that is the record of the epoch. But a program opens a directory before it says whether it only checks a deployment, and
// a check must leave the data to the release that is deployed. So there the engine only reads until it gets work: it records its epoch and
// its sessions, which all formats read alike, and makes no checkpoint. Any other record raises the format, and starts the engine's own writers.

// Format is the format of the data that this build writes, and the newest that it reads.
const Format = record.Format

// delaysFormat reports whether this opening leaves older data at their format until it gets work. mu is held.
func (e *Engine) delaysFormat() bool {
	if f := e.mu.flow; f.Epoch == 0 || f.Format >= Format || e.hasSkipped {
		return false
	}
	if j, ok := e.set.shared.(interface{ ClaimedFormat() int }); ok {
		return j.ClaimedFormat() < Format
	}
	return e.set.shared == nil && e.copied == nil
}

// writeFormat adds the op format to a record.
func writeFormat(w *record.Encoder) { w.Bytes(record.OpFormat, flow.ThisWriter.Encode()) }

// noteFormat is called when a record with the op format is appended. mu is held.
func (e *Engine) noteFormat() {
	f := e.mu.flow
	if f.Epoch > 0 && f.Format < Format {
		e.set.Logger.Info("the data is upgraded: an older Pawl cannot open it any more, and needs a backup from before the upgrade", "format", Format)
	}
	f.RaiseFormat(Format)
	if e.onlyReads.Swap(false) {
		close(e.raised)
	}
}

// raiseFormat ends the time in which the engine only reads. Work calls it first if it may wait for the engine's own writers. mu is not held.
func (e *Engine) raiseFormat() error {
	if !e.onlyReads.Load() {
		return nil
	}
	_, err := operator{e: e}.locked(func(*flow.Flow) (engine.Position, error) {
		if !e.onlyReads.Load() {
			return 0, nil
		}
		w := record.NewEncoder()
		defer w.Free()
		return e.recordOp(w, func(engine.Position) {}) // append adds the op format
	})
	return err
}

// spawnWriter is spawn for work that changes the data by itself. That work begins when the data have this build's format.
func (e *Engine) spawnWriter(work func()) {
	if !e.onlyReads.Load() {
		e.spawn(work)
		return
	}
	e.spawn(func() {
		select {
		case <-e.raised:
			work()
		case <-e.quit:
		}
	})
}

// DataFormat returns the format of the data, or 0 for an older format that only the journal has, and a channel that is closed when a record raises that format.
func (e *Engine) DataFormat() (format int, raised <-chan struct{}) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.onlyReads.Load() {
		raised = e.raised
	}
	return e.mu.flow.Format, raised
}
