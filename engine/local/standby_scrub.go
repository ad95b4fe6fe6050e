package local

import (
	"context"
	"errors"
	"io/fs"
	"time"
)

// scrubEvery is the time between two checks of a standby's state.
const scrubEvery = 6 * time.Hour

// scrub reads all tables of the state, now and at intervals, until ctx ends. A standby reads little
// of its state otherwise, and would be a candidate with damage that its first call finds.
func (e *Engine) scrub(ctx context.Context) {
	for e.set.interrupt != nil {
		_, err := VerifyState(ctx, e.set.dir)
		if _, unreadable := errors.AsType[*fs.PathError](err); unreadable { // as when the process has too many files
			e.again.Warn("local engine: the state of this host was not checked", "error", err)
		} else if err != nil && ctx.Err() == nil {
			e.set.interrupt(e.set.needState(err))
			return
		}
		select {
		case <-time.After(scrubEvery):
		case <-ctx.Done():
			return
		}
	}
}
