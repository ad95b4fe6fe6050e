package service

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// hostQueues gives the services of a file their queues on this host.
type hostQueues struct {
	file     *config.File
	host     *replica.Host
	log      *slog.Logger
	settings queue.Config
	plain    map[string]*queue.Queue // not replicated, by name; not changed once a service runs
}

func newHostQueues(file *config.File, host *config.OpenHost) *hostQueues {
	log := cmp.Or(host.Options.Logger, slog.Default())
	settings := host.Options.Queue
	settings.Logger = cmp.Or(settings.Logger, log)
	return &hostQueues{file: file, host: host.Host, log: log, settings: settings, plain: map[string]*queue.Queue{}}
}

func (h *hostQueues) has(q config.Queue) bool {
	return !isReplicated(q) || slices.Contains(q.Hosts, h.host.Self())
}

func (h *hostQueues) dir(q config.Queue) string { return h.file.Dir(q, h.host.Self()) }

// open opens those of the queues that are neither replicated nor open.
func (h *hostQueues) open(queues []config.Queue, forAppending bool) error {
	open := queue.OpenReader
	if forAppending {
		open = queue.Open
	}
	for _, q := range queues {
		if _, isOpen := h.plain[q.Name]; isOpen || isReplicated(q) {
			continue
		}
		settings := h.settings
		if settings.Retain = q.Retain; !forAppending {
			settings.Retain = queue.Retention{} // the appender deletes
		}
		opened, err := open(h.dir(q), settings)
		if err != nil {
			return err
		}
		h.plain[q.Name] = opened
	}
	return nil
}

func (h *hostQueues) close() (err error) {
	for _, q := range h.plain {
		err = errors.Join(err, q.Close())
	}
	return err
}

func (h *hostQueues) input(q config.Queue) Input {
	in := Input{ID: uint32(q.SourceID), Queue: h.plain[q.Name]}
	if r := h.host.Queue(q.Name); r != nil {
		in.Queue, in.Acknowledged = r.Local(), r.WaitReplicated
	}
	return in
}

// output returns an Output that appends only during a tenure, which is nil for a queue that is not replicated.
func (h *hostQueues) output(q config.Queue, t *replica.Tenure) Output {
	r := h.host.Queue(q.Name)
	if r == nil {
		return Output{Queue: h.plain[q.Name]}
	}
	return Output{Queue: r.Local(), Committed: t.Wait, Append: func(ctx context.Context, ps ...[]byte) (first queue.Index, err error) {
		// With whenOver: fail, an append is refused while hosts are away. The service has no caller to tell, so it waits.
		stopped := r.WaitStats(ctx, func(replica.Stats) bool {
			first, err = t.AppendBatch(ctx, ps...)
			_, hasNoLease := errors.AsType[*replica.LeaseError](err)
			_, isTooFarAhead := errors.AsType[*replica.GapError](err)
			return !hasNoLease && !isTooFarAhead
		})
		if stopped != nil {
			return 0, stopped
		}
		return first, err
	}}
}
