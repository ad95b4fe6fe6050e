package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/queue/replica"
)

// askAgainAfter is the pause between two requests for the queue of dead letters.
const askAgainAfter = time.Second

// runner runs one service of a file whenever this host is the source of its home queue.
type runner struct {
	fileEntry
	here       *hostQueues
	newHandler func(*Config) any
}

// tenures holds this host's tenures of the replicated queues that a service needs, by the name of the queue.
type tenures map[string]*replica.Tenure

// run returns nil when ctx has ended.
func (r *runner) run(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := r.runTenure(ctx); err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

// runTenure waits until the service may run here, and runs it. It returns nil if the service must start anew.
func (r *runner) runTenure(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	held, err := r.awaitTenures(ctx, stop)
	if err != nil {
		if ctx.Err() != nil {
			return nil // the first tenure has ended during the wait for the second
		}
		return fmt.Errorf("service %s: %w", r.name, err)
	}
	s, err := r.newService(held)
	if err != nil {
		return err
	}
	if err = s.Run(ctx); err != nil && !r.hasMoved(s, held) {
		return err
	}
	if err != nil {
		s.cfg.Logger.Info("a queue of the service has changed its source", "error", err)
	}
	s.cfg.Logger.Info("service has stopped on this host")
	return nil
}

// awaitTenures waits until this host is the source of the home queue and of the dead letters. The end of a tenure calls stop.
func (r *runner) awaitTenures(ctx context.Context, stop func()) (held tenures, err error) {
	held = tenures{}
	if home := r.here.host.Queue(r.home().Name); home != nil {
		if held[home.Name()], err = home.Tenure(ctx); err != nil {
			return nil, err
		}
		go stopAtEnd(ctx, held[home.Name()], stop)
	}
	if letters := r.here.host.Queue(r.deadLetters.Name); letters != nil {
		if held[letters.Name()], err = r.fetchSource(ctx, letters); err != nil {
			return nil, err
		}
		go stopAtEnd(ctx, held[letters.Name()], stop)
	}
	return held, nil
}

func stopAtEnd(ctx context.Context, t *replica.Tenure, stop func()) {
	select {
	case <-t.Over():
		stop()
	case <-ctx.Done():
	}
}

// fetchSource makes this host the source of the dead letters, since each queue elects its source by itself.
func (r *runner) fetchSource(ctx context.Context, letters *replica.Queue) (*replica.Tenure, error) {
	for tries := 0; ; tries++ {
		refused := letters.RequestSwitch(ctx, r.here.host.Self())
		limited, cancel := context.WithTimeout(ctx, askAgainAfter)
		t, err := letters.Tenure(limited)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
			return t, err
		}
		if tries == 0 {
			r.here.log.Warn("a service waits until this host is the source of its dead letters", "service", r.name, "error", refused)
		}
	}
}

// hasMoved reports whether a source has changed under a service that has ended, which explains any error of that service.
func (r *runner) hasMoved(s *Service, held tenures) bool {
	for name, t := range held {
		if r.here.host.Queue(name).Stats().Locked != "" { // the tenure is about to end
			return true
		}
		select {
		case <-t.Over():
			return true
		default:
		}
	}
	for k, q := range r.inputs {
		if in := r.here.host.Queue(q.Name); in != nil && in.Local() != s.cfg.Inputs[k].Queue {
			return true // the copy has set entries aside
		}
	}
	return false
}

// newService makes the service for the tenures. With none, the service is only good for checking the settings.
func (r *runner) newService(held tenures) (*Service, error) {
	snapshotDir := r.here.dir(r.home()) + ".snapshots"
	cfg := Config{
		Name: r.name, Start: r.start, Snapshots: Snapshots{Dir: snapshotDir}, Logger: r.here.log,
		Output: r.here.output(r.output, held[r.output.Name]), DeadLetters: r.here.output(r.deadLetters, held[r.deadLetters.Name]),
	}
	for _, q := range r.inputs {
		cfg.Inputs = append(cfg.Inputs, r.here.input(q))
	}
	h, err := Handle(r.newHandler(&cfg))
	if err != nil {
		return nil, err
	}
	if hasSnapshots := h.snapshotter != nil && !cfg.Stateless; !hasSnapshots && cfg.Snapshots.Dir == snapshotDir {
		cfg.Snapshots.Dir = ""
	}
	s, err := New(cfg, h)
	if err == nil {
		s.followsSource = true
	}
	return s, err
}
