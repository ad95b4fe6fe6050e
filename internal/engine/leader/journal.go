package leader

import (
	"context"
	"encoding/json"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/queue"
)

// journal is the log as the engine wants it.
type journal struct {
	*tape.Log
	format      int          // that the claim states
	claimsAgain *atomic.Bool // if true, Close does not resign
}

func newJournal(log *tape.Log, format int) journal { return journal{log, format, new(atomic.Bool)} }

// ClaimedFormat returns the least format that the data have.
func (j journal) ClaimedFormat() int { return j.format }

// NewTailer implements local.Journal.
func (j journal) NewTailer(from queue.Index) local.Tailer { return j.Log.NewTailer(from) }

// Unmap implements local.Journal: the log bounds its memory itself.
func (j journal) Unmap(queue.Index) {}

// AwaitRoom implements local.Journal.
func (j journal) AwaitRoom(int) {}

// WaitDurable implements local.Journal. Without its lease a leader answers nobody, not even from entries that
// count: the next leader may have newer ones.
func (j journal) WaitDurable(ctx context.Context, i queue.Index) error {
	if err := j.Log.WaitDurable(ctx, i); err != nil {
		return err
	}
	return j.WaitLease(ctx)
}

// LeaseError implements local.Tenure. Requests wait while the log is away, up to its limit of bytes.
func (j journal) LeaseError() error { return nil }

// Mark implements local.SharedJournal.
func (j journal) Mark(i queue.Index) ([]byte, error) { return json.Marshal(j.MarkOf(i)) }

// Close implements local.Journal. A leader that can resigns first, so that another one takes over at once.
func (j journal) Close() error {
	ctx, stop := context.WithTimeout(context.Background(), time.Second)
	defer stop()
	if !j.claimsAgain.Load() {
		_ = j.Resign(ctx) // if it cannot, the others wait until its lease is over
	}
	return j.Log.Close()
}

// readMark reads what Mark has returned.
func readMark(b []byte) (m tape.Mark, err error) {
	if b == nil {
		return m, nil
	}
	if err := json.Unmarshal(b, &m); err != nil {
		return m, fmt.Errorf("read the mark of the saved state: %w", err)
	}
	return m, nil
}
