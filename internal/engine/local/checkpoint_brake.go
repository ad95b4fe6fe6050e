package local

import (
	"context"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/sys/memory"
)

// brake keeps writers from outrunning the checkpoints of a shared engine, since the next leader has to read all of the journal that
// is not saved. An engine on a directory has a brake if its memory is limited, since the unsaved changes are in memory. Above a threshold each writer waits in proportion to the size of its record, and the wait
// doubles with each step of further journal. So the rate falls to that of the shelf, whatever that is, and small records
// are slowed least. A nil brake never waits.
type brake struct {
	threshold, step int64            // bytes of unsaved journal
	awayThreshold   int64            // replaces threshold while the shelf is away; 0: writers do not wait during that time
	written         func() time.Time // returns the end of the shelf's last write
	longest         time.Duration    // bounds a wait
	unsaved         atomic.Int64     // bytes of journal behind the mark on the shelf

	mu       sync.Mutex
	admitted int64         // bytes of the chunks that admit has let pass, and that are not recorded yet
	owed     time.Duration // the sum of waits that were too short for a timer
	released chan struct{} // closed by the next checkpoint; nil: nobody waits
}

const (
	brakeCheckpoints = 5                    // is the threshold, in sizes of a checkpoint: 40 MiB by default
	tightCheckpoints = 3                    // is that threshold with a small budget, since a checkpoint holds each change twice
	brakePerByte     = 16 * time.Nanosecond // is the wait at the threshold, which allows 60 MB a second
	shortestBrake    = time.Millisecond
	// A shared engine has one writer for each session, and must answer in time. On a directory each caller writes for itself, so
	// many callers that wait for only a second would still outrun the checkpoints.
	longestSharedBrake, longestOwnBrake = time.Second, 10 * time.Second
	// shelfSilence is the time without a write after which the shelf counts as away. Waiting does not help the shelf then, so
	// writers continue up to settings.unsavedBytes.
	shelfSilence = 3 * time.Second
	// awaySteps is the distance from settings.unsavedBytes at which writers wait again if memory is limited. That bound is then so
	// low that a burst would reach it, and fail, during a stall of a few seconds.
	awaySteps = 14
)

// newBrake returns the brake for checkpoints of a size.
func newBrake(checkpoint int64, b memory.Budget, longest time.Duration, written func() time.Time) *brake {
	checkpoints := int64(brakeCheckpoints)
	if b.Bytes() < memory.Full/2 {
		checkpoints = tightCheckpoints
	}
	return &brake{threshold: checkpoints * checkpoint, step: checkpoint / 2, longest: longest, written: written}
}

// wait holds up the writer of a record, at most until the next checkpoint or until quit is closed.
func (b *brake) wait(size int, quit <-chan struct{}) {
	if b == nil || b.unsaved.Load() <= b.threshold {
		return
	}
	excess := b.excess()
	if excess <= 0 {
		return
	}
	if d, released := b.charge(size, excess); d > 0 {
		select {
		case <-time.After(d):
		case <-released:
		case <-quit:
		}
	}
}

// admit returns when a chunk fits below the threshold, or waiting does not help. Any number of chunks may come at once, so a wait in
// proportion to their size would not bound them. The caller calls the result once the chunk is recorded or refused.
func (b *brake) admit(ctx context.Context, size int) (done func(), _ error) {
	if b == nil {
		return func() {}, nil
	}
	add := func(n int) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.admitted += int64(n)
	}
	for {
		b.mu.Lock()
		if b.unsaved.Load()+b.admitted <= b.threshold || time.Since(b.written()) > shelfSilence {
			b.admitted += int64(size)
			b.mu.Unlock()
			return func() { add(-size) }, nil
		}
		if b.released == nil {
			b.released = make(chan struct{})
		}
		released := b.released
		b.mu.Unlock()
		select {
		case <-released:
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// excess returns the unsaved bytes above the threshold that is in effect.
func (b *brake) excess() int64 {
	switch {
	case time.Since(b.written()) <= shelfSilence:
		return b.unsaved.Load() - b.threshold
	case b.awayThreshold > 0:
		return b.unsaved.Load() - b.awayThreshold
	}
	return 0
}

// charge returns the wait for a record, and the channel that ends the wait early.
func (b *brake) charge(size int, excess int64) (d time.Duration, released <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	perByte := float64(brakePerByte) * math.Exp2(float64(excess)/float64(b.step))
	if b.owed += time.Duration(min(perByte*float64(size+entryOverhead), float64(b.longest))); b.owed < shortestBrake {
		return 0, nil
	}
	if b.released == nil {
		b.released = make(chan struct{})
	}
	d, b.owed = b.owed, 0
	return d, b.released
}

// countUnsaved counts a record that no checkpoint has yet. mu is held.
func (e *Engine) countUnsaved(size int) {
	n := int64(size) + entryOverhead
	e.saver.bytes += n
	if b := e.set.brake; b != nil {
		b.unsaved.Add(n)
	}
}

// releaseBrake tells the brake that a checkpoint is saved.
func (e *Engine) releaseBrake() {
	b := e.set.brake
	if b == nil {
		return
	}
	e.mu.read(func() { b.unsaved.Store(e.saver.bytes) })
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.released != nil {
		close(b.released)
		b.released = nil
	}
}
