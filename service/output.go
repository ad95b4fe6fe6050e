package service

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/replica/progress"
	"github.com/pawl-go/pawl/queue"
)

// Steps of writing, at which tests can interrupt the service.
const (
	stepHandled      = "handled"      // nothing is written yet
	stepAcknowledged = "acknowledged" // the inputs are acknowledged
	stepAppended     = "appended"     // records are on the output queue
	stepBuried       = "buried"       // a Dead entry is committed
	stepLetter       = "letter"       // its letter is committed
	stepSnapshot     = "snapshot"     // a snapshot is written, under another name
)

func (s *Service) at(step string) error {
	if s.trap == nil {
		return nil
	}
	return s.trap(step)
}

// flush waits until the inputs are acknowledged, and then writes the records of the
// group.
func (s *Service) flush(ctx context.Context) error {
	defer func() {
		s.group = s.group[:0]
		s.c.cutTo(mark{})
	}()
	if err := s.at(stepHandled); err != nil {
		return err
	}
	if len(s.group) > 0 {
		for _, in := range s.ins {
			if err := in.awaitSafe(ctx, in.done); err != nil {
				return err
			}
		}
	}
	if err := s.at(stepAcknowledged); err != nil {
		return err
	}
	for rest := s.group; len(rest) > 0; {
		n := batchLength(rest)
		if err := s.write(ctx, rest[:n]); err != nil {
			return err
		}
		rest = rest[n:]
	}
	return s.movePositions(ctx)
}

// batchLength returns how many of the first records are appended together, so that they share a flush and the
// acknowledgement of other hosts. A record with a letter ends its batch, since the letter must follow at once.
func batchLength(rs []record) int {
	n := 1
	for n < len(rs) && rs[n-1].letter == nil && rs[n].to.bytes-rs[0].from.bytes <= batchBytes {
		n++
	}
	return n
}

// appendRecords appends records as one batch, or in smaller ones if that does not fit into a cycle.
func (s *Service) appendRecords(ctx context.Context, rs []record) error {
	from, to := rs[0].from, rs[len(rs)-1].to
	if from == to {
		return nil
	}
	first, err := s.cfg.Output.Append(ctx, s.c.entries(from, to)...)
	if half := len(rs) / 2; half > 0 && errors.Is(err, queue.ErrTooLarge) {
		if err := s.appendRecords(ctx, rs[:half]); err != nil {
			return err
		}
		return s.appendRecords(ctx, rs[half:])
	}
	if err != nil {
		return fmt.Errorf("write the outputs of %s: %w", rs[0].cause, err)
	}
	s.last = first + queue.Index(to.messages-from.messages-1)
	for _, r := range rs {
		if r.isFull {
			s.fullAt = first + queue.Index(r.from.messages-from.messages)
		}
		s.stats.sent.Add(int64(r.outputs))
	}
	return nil
}

// write appends records, and the letter of the last one if it has one.
func (s *Service) write(ctx context.Context, rs []record) error {
	if err := s.appendRecords(ctx, rs); err != nil {
		return err
	}
	if err := s.at(stepAppended); err != nil {
		return err
	}
	r := rs[len(rs)-1]
	if r.letter == nil {
		return nil
	}
	if !s.c.mute {
		if err := s.commit(ctx); err != nil {
			return err
		}
	}
	if err := s.at(stepBuried); err != nil {
		return err
	}
	return s.post(ctx, r.cause, r.letter)
}

// commit waits until everything on the output queue is committed.
func (s *Service) commit(ctx context.Context) error {
	if s.last == 0 {
		return nil
	}
	if err := s.cfg.Output.awaitSafe(ctx, s.last); err != nil {
		return fmt.Errorf("commit output %s: %w", s.last, err)
	}
	return nil
}

// awaitSafe waits until an entry is committed, and on the disk of this host. Other hosts may have it only in their memory.
func (o *Output) awaitSafe(ctx context.Context, i queue.Index) error {
	if err := o.Committed(ctx, i); err != nil {
		return err
	}
	return o.Queue.WaitDurable(ctx, i)
}

// holding is the next move of the HoldBack positions: to the inputs' positions at
// an output, once that output is safe.
type holding struct {
	at        queue.Index // of the output; 0: none is awaited
	positions []Hop
	fullAt    queue.Index // the last record with positions up to there
}

// openPositions opens the positions with the service's name on its inputs.
func (s *Service) openPositions() error {
	if s.cfg.Start != Named && !s.cfg.HoldBack {
		return nil
	}
	for _, in := range s.ins {
		var err error
		if in.copy != nil {
			err = s.openSharedPosition(in)
		} else {
			in.pos, err = in.Queue.OpenPosition(s.cfg.Name, queue.PositionOptions{HoldBack: s.cfg.HoldBack})
		}
		if err != nil {
			return fmt.Errorf("open the position on input %d: %w", in.ID, err)
		}
	}
	return nil
}

// movePositions moves the positions past entries that a start no longer needs.
func (s *Service) movePositions(ctx context.Context) error {
	switch {
	case s.cfg.Start == Named:
		if len(s.group) > 0 { // no start, after a power cut or a takeover, may find the position without the outputs
			if err := s.commit(ctx); err != nil {
				return err
			}
		}
		return s.moveTo(s.positions(), progress.Basis{})
	case !s.cfg.HoldBack || !s.cfg.Stateless: // with a state, its snapshots move them
		return nil
	case s.held.at == 0:
		if len(s.runs) == 0 && s.last != 0 {
			s.held = holding{s.last, s.positions(), s.fullAt}
		}
		return nil
	case s.safeOutput() >= s.held.at:
		held := s.held
		s.held = holding{}
		return s.release(held.positions, held.fullAt, progress.Basis{Copy: s.home, At: held.at})
	}
	return nil
}

// release lets retention delete the inputs through their positions, and a replicated output before an entry.
func (s *Service) release(done []Hop, output queue.Index, basis progress.Basis) error {
	if s.holdsOutput() {
		s.home.Hold(s.cfg.Name, before(output), basis)
	}
	return s.moveTo(done, basis)
}

// moveTo moves the positions to the entries after those in done.
func (s *Service) moveTo(done []Hop, basis progress.Basis) error {
	for _, h := range done {
		in := s.byID[h.Source]
		next := behind(h.Index)
		if in == nil || next == in.set {
			continue
		}
		if in.pos != nil {
			if err := in.pos.Set(next); err != nil {
				return fmt.Errorf("move the position on input %d: %w", in.ID, err)
			}
		}
		if in.copy != nil {
			s.share(in, h.Index, basis)
		}
		in.set = next
	}
	return nil
}
