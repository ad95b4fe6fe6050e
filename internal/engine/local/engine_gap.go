package local

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// causeGap is the cause of the fault for a missing file of the journal.
const causeGap = "journal_gap"

// reportGap raises a fault if the journal has opened behind a missing file that the retention cannot have deleted. The state has all effects
// of that file, so the engine serves. The fault ends when the keys in the file would have expired.
func (e *Engine) reportGap(missing *queue.CorruptError) {
	cycles, size := e.log.Cycles(), int64(0)
	for _, c := range cycles {
		size += c.Bytes
	}
	ended := cycles[0].Created
	left := ended.Add(e.set.longestRetention()).Sub(e.set.Now())
	if isFull := size > e.set.retainBytes/2 && e.set.keys == 0; isFull || left <= 0 { // a copy lacks up to a third of retain_bytes
		return
	}
	fault := report.Fault{
		Cause: causeGap,
		Error: fmt.Sprintf("file %s of the journal is missing, so the idempotency keys of the calls that ended before about %s are forgotten",
			missing.Path, ended.UTC().Format(time.RFC3339)),
		Remedy: "State and runs are intact, but a caller that repeats such a call makes it run again. Stop those repetitions, or compare their effects with your records",
	}
	e.set.Logger.Warn(fault.Text())
	e.RaiseFault(fault)
	e.spawn(func() {
		select {
		case <-time.After(left):
			e.ClearFault(causeGap)
		case <-e.quit:
		}
	})
}
