// Package memtape has a tape in memory, for tests and simulations: several processes share it, and it fails
// on demand.
package memtape

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/engine/tape"
)

// Disk holds the frames. Each process opens a Tape on it.
type Disk struct {
	mu     sync.Mutex
	frames []tape.Frame
	next   int64
	news   chan struct{} // closed at the next change
	cut    map[*Tape]bool

	// Twice is asked for each frame whether it is to be appended twice, as an attempt whose answer was lost.
	// Set it before the disk is used.
	Twice func(frame []byte) bool
	// Batch limits the number of frames that Read returns; 0: no limit. Set it before the disk is used.
	Batch int
	// Together is the number of places that Trim removes only as a whole, as PostgreSQL does with a table and Kafka
	// with a segment; 0: each by itself. Set it before the disk is used.
	Together int64
}

// NewDisk returns an empty one.
func NewDisk() *Disk { return &Disk{news: make(chan struct{}), cut: map[*Tape]bool{}} }

// Clone returns a disk with the frames that d has now, as a replica that falls behind would have.
func (d *Disk) Clone() *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := NewDisk()
	c.frames, c.next, c.Together = slices.Clone(d.frames), d.next, d.Together
	return c
}

// Open returns the tape of one more process.
func (d *Disk) Open() *Tape {
	t := &Tape{d: d, work: make(chan handed, 1024), quit: make(chan struct{})}
	t.wg.Go(t.write)
	return t
}

// Write appends a frame as any process could.
func (d *Disk) Write(frame []byte) int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.write(frame)
}

func (d *Disk) write(frame []byte) int64 {
	at := d.next
	d.next++
	d.frames = append(d.frames, tape.Frame{At: at, Data: slices.Clone(frame)})
	d.change()
	return at
}

func (d *Disk) change() {
	close(d.news)
	d.news = make(chan struct{})
}

// Lose removes the newest frames, as a system that loses what it has acknowledged: their places are used again.
func (d *Disk) Lose(n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.frames = slices.Clip(d.frames[:len(d.frames)-n])
	d.next -= int64(n)
}

// Damage changes the frame at a place. No frame was trimmed.
func (d *Disk) Damage(at int64, change func(frame []byte) []byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.frames[at].Data = change(slices.Clone(d.frames[at].Data))
}

// Tape implements tape.Tape for one process.
type Tape struct {
	d    *Disk
	work chan handed
	quit chan struct{}
	once sync.Once
	wg   sync.WaitGroup
}

type handed struct {
	frame []byte
	done  func(int64, error)
}

var errClosed = errors.New("the tape is closed")

// Cut separates the process from the disk, until Cut(false): its appends and reads wait.
func (t *Tape) Cut(off bool) {
	t.d.mu.Lock()
	defer t.d.mu.Unlock()
	t.d.cut[t] = off
	t.d.change()
}

// Append implements tape.Tape.
func (t *Tape) Append(frame []byte, done func(int64, error)) {
	select {
	case t.work <- handed{frame, done}:
	case <-t.quit:
		go done(0, errClosed)
	}
}

func (t *Tape) write() {
	for {
		select {
		case h := <-t.work:
			at, err := t.append(h.frame)
			h.done(at, err)
		case <-t.quit:
			return
		}
	}
}

func (t *Tape) append(frame []byte) (int64, error) {
	d := t.d
	d.mu.Lock()
	defer d.mu.Unlock()
	for d.cut[t] {
		if err := t.wait(context.Background()); err != nil {
			return 0, err
		}
	}
	if d.Twice != nil && d.Twice(frame) {
		d.write(frame)
	}
	return d.write(frame), nil
}

// wait waits for a change. Disk.mu is held, but not while it waits.
func (t *Tape) wait(ctx context.Context) error {
	news := t.d.news
	t.d.mu.Unlock()
	defer t.d.mu.Lock()
	select {
	case <-news:
		return nil
	case <-t.quit:
		return errClosed
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Read implements tape.Tape.
func (t *Tape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	d := t.d
	d.mu.Lock()
	defer d.mu.Unlock()
	for {
		switch {
		case d.cut[t]:
		case len(d.frames) > 0 && from < d.frames[0].At:
			return nil, tape.ErrTrimmed
		case from > d.next:
			return nil, tape.ErrLost
		case len(d.frames) > 0 && from <= d.frames[len(d.frames)-1].At:
			first := d.frames[from-d.frames[0].At:]
			return slices.Clone(first[:min(len(first), cmp.Or(d.Batch, len(first)))]), nil
		}
		if err := t.wait(ctx); err != nil {
			return nil, err
		}
	}
}

// ReadSome implements tape.Tape.
func (t *Tape) ReadSome(ctx context.Context, from int64, bytes int) ([]tape.Frame, error) {
	frames, err := t.Read(ctx, from)
	for n, f := range frames {
		if bytes -= len(f.Data); bytes <= 0 {
			return frames[:n+1], nil
		}
	}
	return frames, err
}

// Ends implements tape.Tape.
func (t *Tape) Ends(ctx context.Context) (first, next int64, err error) {
	t.d.mu.Lock()
	defer t.d.mu.Unlock()
	for t.d.cut[t] {
		if err := t.wait(ctx); err != nil {
			return 0, 0, err
		}
	}
	if len(t.d.frames) == 0 {
		return t.d.next, t.d.next, nil
	}
	return t.d.frames[0].At, t.d.next, nil
}

// Trim implements tape.Tape.
func (t *Tape) Trim(_ context.Context, before int64) error {
	t.d.mu.Lock()
	defer t.d.mu.Unlock()
	before -= before % max(1, t.d.Together)
	n := 0
	for n < len(t.d.frames) && t.d.frames[n].At < before {
		n++
	}
	t.d.frames = slices.Clone(t.d.frames[n:])
	return nil
}

// Close implements tape.Tape.
func (t *Tape) Close() error {
	t.once.Do(func() { close(t.quit) })
	t.wg.Wait()
	return nil
}
