package local

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Data keep their format when a newer build opens them, so that the older release can take them back. The format rises only with
// a record that needs a higher format: at the first use of a feature, or at an operator's command.

const (
	// Format is the newest format that this build reads, and the format of the data that it begins.
	Format = int(record.Newest)
	// OldestFormat is the oldest format that this build keeps. Opening older data raises them to OldestFormat.
	OldestFormat = record.OldestKept
	// completeFormat is the oldest format in which this build lacks no feature. Only options, and the compact storage of payloads, need the later formats.
	completeFormat = int(record.OpEditions)
	// valueLogFormat is the oldest format whose builds read the value log of the store.
	valueLogFormat = int(record.OpCompressed)
)

// formatOfEpoch returns the format that the record of the next epoch states. mu is held.
func (e *Engine) formatOfEpoch() int {
	if e.mu.flow.Epoch == 0 {
		return Format
	}
	if j, ok := e.set.shared.(interface{ ClaimedFormat() int }); ok {
		return max(e.mu.flow.Format, j.ClaimedFormat())
	}
	return e.mu.flow.Format
}

// noteFormat raises the format of the data to that of an appended record. mu is held.
func (e *Engine) noteFormat(w *record.Encoder) {
	f := e.mu.flow
	if f.Format >= Format {
		return
	}
	if needed := w.Format(); needed > f.Format {
		e.set.Logger.Warn("the format of the data is raised: to roll back to a release with the former format, you need a backup", "from", f.Format, "to", needed)
		f.Format = needed
		e.format.Store(int64(needed))
		close(e.raised)
		e.raised = make(chan struct{})
	}
}

// DataFormat returns the format of the data, and a channel that is closed when a record raises that format.
func (e *Engine) DataFormat() (format int, raised <-chan struct{}) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mu.flow.Format, e.raised
}

// RaiseFormat implements engine.Operator.
func (o operator) RaiseFormat(ctx context.Context) error {
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		if f.Format >= Format {
			return f.Last, nil
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		w.GuardAtMostOnce()
		return o.e.recordOp(w, func(engine.Position) {})
	})
}

// FormatAdvice says what this build does with data of a format. It returns "" if such data keep their format and lack nothing.
func FormatAdvice(format int) string {
	switch {
	case format >= completeFormat:
		return ""
	case format < OldestFormat:
		return fmt.Sprintf("the data has format %d, and this Pawl writes only the formats %d to %d: after it opens the data as a leader or a host, "+
			"you can roll back to the older release only by restoring an earlier backup", format, OldestFormat, Format)
	}
	return fmt.Sprintf("the data has format %d, so the older release can still take over. The first use of edition 2, of a request as a step, "+
		"of rejecting requests or of forget_ids raises it to format %d. A limit on open runs, an overlap option or a start of a new run raises it to format %d, "+
		"and an action that happens at most once to format %d. After that, a rollback needs a backup. Until then no start waits on disk, and no request is withdrawn: "+
		"run pawl raise-format when all processes are upgraded for good", format, completeFormat, record.OpPlaces, Format)
}

// examineDataFormat reports data whose format withholds something. mu is not held.
func (e *Engine) examineDataFormat() []engine.Finding {
	if format, _ := e.DataFormat(); format < completeFormat {
		return []engine.Finding{engine.Found("format", engine.Warning, "%s", FormatAdvice(format))}
	}
	return nil
}
