package leader

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

const (
	vaultFrame = 256 << 10
	vaultWait  = 30 * time.Second
)

// vault implements chronicle.Vault on a tape, which it opens when it is needed. A receipt lists
// the places of the frames, so those of other writers do no harm.
type vault struct {
	open func(context.Context) (tape.Tape, error)
	key  func() *encryption.DataKey // seals each frame, unless it returns nil

	mu   sync.Mutex
	tape tape.Tape // for reading and trimming; nil: not open
}

func (v *vault) with(ctx context.Context, f func(context.Context, tape.Tape) error) error {
	ctx, cancel := context.WithTimeout(ctx, vaultWait)
	defer cancel()
	t, err := v.opened(ctx)
	if err != nil {
		return err
	}
	return f(ctx, t)
}

func (v *vault) opened(ctx context.Context) (tape.Tape, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.tape == nil {
		t, err := v.open(ctx)
		if err != nil {
			return nil, err
		}
		v.tape = t
	}
	return v.tape, nil
}

// Put uses a tape of its own, since one that has failed appends nothing any more.
func (v *vault) Put(ctx context.Context, content []byte) (receipt []byte, err error) {
	own := &vault{open: v.open}
	defer own.Close()
	for frame := range slices.Chunk(content, vaultFrame) {
		if key := v.key(); key != nil {
			frame = key.Seal(nil, frame, nil)
		}
		if err := own.with(ctx, func(ctx context.Context, t tape.Tape) error {
			at, err := appendFrame(ctx, t, frame)
			receipt = binary.BigEndian.AppendUint64(receipt, uint64(at))
			return err
		}); err != nil {
			return nil, err
		}
	}
	return receipt, nil
}

func appendFrame(ctx context.Context, t tape.Tape, frame []byte) (int64, error) {
	var place int64
	done := make(chan error, 1)
	t.Append(frame, func(at int64, err error) {
		if place = at; at < 0 && err == nil {
			err = errors.New("the place of a frame is not known")
		}
		done <- err
	})
	select {
	case err := <-done:
		return place, err
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
}

var errNoFrame = errors.New("a frame of the history is missing")

// placeIn returns the place of the n-th frame of a receipt; -1 if there is none.
func placeIn(receipt []byte, n int) int64 {
	if n < 0 || n >= len(receipt)/8 {
		return -1
	}
	return int64(binary.BigEndian.Uint64(receipt[8*n:]))
}

func (v *vault) ReadAt(ctx context.Context, receipt, p []byte, offset int64) error {
	return v.with(ctx, func(ctx context.Context, t tape.Tape) error {
		for len(p) > 0 {
			at, within := placeIn(receipt, int(offset/vaultFrame)), int(offset%vaultFrame)
			frame, err := v.readFrame(ctx, t, at)
			if err != nil || len(frame) <= within {
				return cmp.Or(err, errNoFrame)
			}
			n := copy(p, frame[within:])
			p, offset = p[n:], offset+int64(n)
		}
		return nil
	})
}

func (v *vault) readFrame(ctx context.Context, t tape.Tape, at int64) (frame []byte, err error) {
	frames, err := t.Read(ctx, at)
	if err != nil || frames[0].At != at {
		return nil, cmp.Or(err, errNoFrame)
	}
	key := v.key()
	if key == nil {
		return frames[0].Data, nil
	}
	if frame, err = key.Open(nil, frames[0].Data, nil); err != nil {
		return nil, fmt.Errorf("the frame of the history at %d is damaged: %w", at, err)
	}
	return frame, nil
}

func (v *vault) Drop(ctx context.Context, receipt []byte) error {
	return v.with(ctx, func(ctx context.Context, t tape.Tape) error {
		last := placeIn(receipt, len(receipt)/8-1)
		first, next, err := t.Ends(ctx)
		if err != nil || last < first || last >= next { // an operator may have emptied the tape
			return err
		}
		return t.Trim(ctx, last+1)
	})
}

func (v *vault) Close() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.tape == nil {
		return nil
	}
	return v.tape.Close()
}

// vaulted is a shelf that keeps the history elsewhere: see local.OpenShared.
type vaulted struct {
	*shelf.Encrypted
	*vault
}

func (s vaulted) Close() error { return errors.Join(s.Encrypted.Close(), s.vault.Close()) }
