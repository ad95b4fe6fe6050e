package service

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"

	"github.com/pawl-go/pawl/internal/replica/progress"
	"github.com/pawl-go/pawl/queue"
)

// message is an entry of an input.
type message struct {
	index queue.Index
	entry []byte // valid until the next message of its input
	lost  error  // the entry is gone: Repair has given it up
}

// input is an Input with its reading position.
type input struct {
	Input
	t     *queue.Tailer
	done  queue.Index // last handled; 0: none
	acked queue.Index // known to be acknowledged
	ahead *message    // read and not taken

	pos *queue.Position // nil: none is kept
	set queue.Index     // that pos was set to

	isReplicated bool             // Queue was the open copy of a replicated queue when the service was made
	copy         progress.Copy    // nil unless the service shares its progress on this input with other hosts
	receipt      progress.Receipt // of the last shared position; nil once it is waited for
}

func newInput(in Input) *input {
	open := progress.Of(in.Queue)
	switch {
	case in.Acknowledged != nil:
	case open != nil:
		in.Acknowledged = open.AwaitCounted
	default:
		in.Acknowledged = in.Queue.WaitDurable
	}
	return &input{Input: in, isReplicated: open != nil}
}

// behind returns the index at which to continue after i.
func behind(i queue.Index) queue.Index {
	if i == 0 {
		return 0 // not 1: that is after the first entry of a queue that begins at 0
	}
	return i + 1
}

// before returns the index before i, even if no entry has it, so that behind
// returns exactly i: if entry i is gone, reading then fails instead of starting
// with a later entry.
func before(i queue.Index) queue.Index { return max(i, 1) - 1 }

// imagined reports whether an index was made by before and belongs to no entry.
func imagined(i queue.Index) bool { return i == 0 || i.Seq() == math.MaxUint32 }

// atStart places the input before the oldest entry, or the first one to come. done
// is 0 if that is not known: on an empty queue that another process writes.
func (in *input) atStart() {
	if in.done = before(in.Queue.First()); in.done == 0 {
		in.atEnd()
	}
}

// atEnd places the input after the last entry.
func (in *input) atEnd() {
	if in.done = in.Queue.Last(); in.done == 0 {
		if next := in.Queue.Place().Index; next.Cycle() > 0 {
			in.done = before(next)
		}
	}
}

// open begins to read after done.
func (in *input) open() {
	if in.t != nil {
		in.t.Close()
	}
	in.t = in.Queue.NewTailer(behind(in.done))
}

func (in *input) close() error {
	if in.t != nil {
		in.t.Close()
	}
	if in.pos != nil {
		return in.pos.Close()
	}
	return nil
}

// next returns the next message if there is one.
func (in *input) next() (message, bool, error) {
	if m := in.ahead; m != nil {
		in.ahead = nil
		return *m, true, nil
	}
	i, p, ok, err := in.t.TryNext()
	if err != nil {
		m, err := in.trouble(err)
		return m, err == nil, err
	}
	return message{index: i, entry: p}, ok, nil
}

// look waits for the next message and stores it for next.
func (in *input) look(ctx context.Context) error {
	i, p, err := in.t.Next(ctx)
	m := message{index: i, entry: p}
	if err != nil {
		if m, err = in.trouble(err); err != nil {
			return err
		}
	}
	in.ahead = &m
	return nil
}

// trouble returns a message for an entry that is lost, and an error in all other cases.
func (in *input) trouble(err error) (message, error) {
	if lost, ok := errors.AsType[*queue.LostError](err); ok {
		return message{index: lost.Index, lost: lost}, nil
	}
	if errors.Is(err, queue.ErrReleased) {
		err = fmt.Errorf("%w; set HoldBack to keep inputs until they are handled; FromStart begins with the oldest entry that is left", err)
	}
	return message{}, fmt.Errorf("read input %d behind %s: %w", in.ID, in.done, err)
}

// awaitSafe waits until the entries up to i may have effects.
func (in *input) awaitSafe(ctx context.Context, i queue.Index) error {
	if err := in.acknowledge(ctx, i); err != nil {
		return err
	}
	return in.awaitReceipt(ctx, i)
}

// acknowledge waits until the input is acknowledged up to i.
func (in *input) acknowledge(ctx context.Context, i queue.Index) error {
	if i <= in.acked || imagined(i) {
		return nil
	}
	err := in.Acknowledged(ctx, i)
	// After a takeover, two entries may have had this index. The service needs the answer for the entry that it has read.
	switch open := progress.Of(in.Queue); {
	case err == nil && in.isReplicated && open == nil:
		err = queue.ErrSetAside
	case errors.Is(err, queue.ErrSetAside) && open != nil:
		err = open.AwaitCounted(ctx, i)
	}
	if err != nil {
		return fmt.Errorf("wait until input %d is acknowledged to %s: %w", in.ID, i, err)
	}
	in.acked = i
	return nil
}

// verify checks that the last handled entry still exists and, if check is not nil,
// has that checksum. It returns a description of the problem.
func (in *input) verify(check *uint32) (problem string, err error) {
	if imagined(in.done) {
		return "", nil
	}
	p, err := in.Queue.Read(in.done)
	if _, lost := errors.AsType[*queue.LostError](err); lost || errors.Is(err, queue.ErrReleased) {
		return "", nil
	}
	if errors.Is(err, queue.ErrNotFound) {
		if at, _, noteErr := in.Queue.LastNote(in.done); noteErr == nil && at == in.done {
			return "", nil // the end that FromEnd has seen was a note
		}
		return fmt.Sprintf("the queue ends at %s", in.Queue.Last()), nil
	}
	if err == nil && check != nil && checkOf(p) != *check {
		return "there is another message in its place", nil
	}
	return "", err
}

// await waits until one of the inputs has a message.
func await(ctx context.Context, ins []*input) error {
	if len(ins) == 1 {
		return ins[0].look(ctx)
	}
	first, cancel := context.WithCancel(ctx)
	defer cancel()
	errs := make([]error, len(ins))
	var group sync.WaitGroup
	for k, in := range ins {
		group.Go(func() {
			if errs[k] = in.look(first); errs[k] == nil || first.Err() == nil {
				cancel()
			}
		})
	}
	group.Wait()
	for _, err := range errs {
		if err != nil && (ctx.Err() != nil || !errors.Is(err, context.Canceled)) {
			return err
		}
	}
	return nil
}
