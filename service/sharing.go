package service

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/replica/progress"
	"github.com/pawl-go/pawl/queue"
)

// A service on replicated queues may continue at another host, so it shares its positions, its holds and its snapshots with those hosts.

// findHome returns the copy with whose source the service moves from host to host, or nil if the service stays on this host.
func (s *Service) findHome() (progress.Copy, error) {
	if !s.c.mute || s.cfg.Start != Named { // without an output, no other start has any progress
		return progress.Of(s.cfg.Output.Queue), nil
	}
	var copies []progress.Copy
	for _, in := range s.ins {
		if c := progress.Of(in.Queue); c != nil {
			copies = append(copies, c)
		}
	}
	if len(copies) == 0 {
		return nil, nil
	}
	if s.followsSource {
		return copies[0], nil
	}
	// A program may run the service on each host, as for a cache, and then each host must handle each input. Such a program shows
	// itself by starting the service on a sink.
	isSource := slices.ContainsFunc(copies, progress.Copy.IsSource)
	note, err := copies[0].RunsApart(s.cfg.Name, !isSource)
	if note == "" {
		return copies[0], err
	}
	if isSource {
		s.cfg.Logger.Warn("the service has once started on this host as a sink, so it keeps its own position, and handles the inputs of other hosts again. "+
			"If it runs on one host at a time, stop it and delete the file", "file", note)
	}
	return nil, err
}

// joinHosts fetches the progress that the service has made on other hosts, and makes sure that each host keeps what a start needs.
func (s *Service) joinHosts(ctx context.Context) (err error) {
	if s.home, err = s.findHome(); s.home == nil || err != nil {
		return err
	}
	s.snaps.home = s.home
	for _, in := range s.ins {
		switch in.copy = progress.Of(in.Queue); {
		case in.copy == nil:
			continue
		case s.cfg.Start == Named:
			in.copy.Handled(s.cfg.Name, 0, s.cfg.HoldBack)
		case s.cfg.HoldBack:
			in.copy.Hold(s.cfg.Name, 0, progress.Basis{})
		}
	}
	if s.holdsOutput() {
		s.home.Hold(s.cfg.Name, 0, progress.Basis{})
	}
	if err := s.refresh(ctx); err != nil {
		return fmt.Errorf("ask the other hosts for the progress: %w", err)
	}
	return nil
}

func (s *Service) refresh(ctx context.Context) error {
	for _, in := range s.ins {
		if in.copy == nil {
			continue
		}
		lacks, err := in.copy.Refresh(ctx, s.cfg.Name)
		if err == nil && lacks != 0 {
			if err = s.awaitCopies(ctx, []Hop{{in.ID, lacks}}); err == nil {
				_, err = in.copy.Refresh(ctx, s.cfg.Name)
			}
		}
		if err != nil {
			return err
		}
	}
	if s.c.mute {
		return nil
	}
	_, err := s.home.Refresh(ctx, s.cfg.Name)
	return err
}

// awaitCopies waits until this host has the inputs that the service has handled on other hosts. The source of the output may be
// a host whose copy of an input is behind.
func (s *Service) awaitCopies(ctx context.Context, handled []Hop) error {
	for _, h := range handled {
		in := s.byID[h.Source]
		if in == nil || in.copy == nil || imagined(h.Index) || in.copy.Counted() >= h.Index {
			continue
		}
		if !in.copy.IsSource() {
			s.cfg.Logger.Info("the start waits until this host has copied an input, which needs a source for that queue", "input", h)
		}
		if err := in.copy.CatchUp(ctx, h.Index); err != nil {
			return fmt.Errorf("wait for the copy of input %s: %w", h, err)
		}
	}
	return nil
}

// holdsOutput reports whether the service holds back the retention of its output, whose end a start reads.
func (s *Service) holdsOutput() bool { return s.home != nil && s.cfg.HoldBack && s.cfg.Start != Named }

// openSharedPosition opens the position on a replicated input. The shared position holds back retention in its place, since
// this host's own position stands still while the service runs elsewhere.
func (s *Service) openSharedPosition(in *input) (err error) {
	if s.cfg.Start != Named { // release 0.9 has left its hold there
		if err = in.Queue.RemovePosition(s.cfg.Name); errors.Is(err, queue.ErrNotFound) {
			return nil
		}
		return err
	}
	if in.pos, err = in.Queue.OpenPosition(s.cfg.Name, queue.PositionOptions{}); err != nil {
		return err
	}
	next, err := in.copy.Position(s.cfg.Name)
	if err == nil && next > in.pos.Index() {
		return in.pos.Set(next)
	}
	in.receipt = in.copy.Handled(s.cfg.Name, before(in.pos.Index()), s.cfg.HoldBack)
	return err
}

// share tells the other hosts that a start no longer needs an input through done.
func (s *Service) share(in *input, done queue.Index, basis progress.Basis) {
	if s.cfg.Start == Named {
		in.receipt = in.copy.Handled(s.cfg.Name, done, s.cfg.HoldBack)
	} else {
		in.copy.Hold(s.cfg.Name, done, basis)
	}
}

// awaitReceipt is called before the entry next has an effect. It waits until a takeover would find the last position, so that
// the new host repeats only the inputs of one step.
func (in *input) awaitReceipt(ctx context.Context, next queue.Index) error {
	receipt := in.receipt
	if in.receipt = nil; receipt == nil {
		return nil
	}
	if err := receipt(ctx, next); err != nil {
		return fmt.Errorf("wait until other hosts have the position on input %d: %w", in.ID, err)
	}
	return nil
}

// safeOutput returns the last entry of the output queue that a restart, here or on another host, will find.
func (s *Service) safeOutput() queue.Index {
	if s.home != nil {
		return min(s.home.Counted(), s.cfg.Output.Queue.Durable())
	}
	return s.cfg.Output.Queue.Durable()
}
