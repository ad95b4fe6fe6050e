package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// HostSocketName is the control socket of the replication in the data directory of one of several hosts.
const HostSocketName = "host.sock"

// copies say where the copies of the journal are.
type copies struct {
	on      bool
	file    string // the configuration of replication, absolute
	host    string // name or id of this host in it
	queue   string // name of the journal in it
	standby string // the behaviour while another host is the source: wait, or refuse

	given *replica.Config // in the place of file, host and queue
}

func (c *copies) validate() error {
	switch {
	case !c.on && *c != copies{}:
		return errors.New("replication, host, queue and standby mean nothing without durability=replicated")
	case !c.on:
		return nil
	case c.file == "" || c.host == "":
		return errors.New("durability=replicated needs replication=FILE and host=NAME: which file, and which of its hosts this is")
	}
	if c.queue == "" {
		c.queue = "journal"
	}
	if c.standby == "" {
		c.standby = "refuse"
	}
	return nil
}

// durabilityName is the durability as the URL says it.
func (s *settings) durabilityName() string {
	if s.copies.on || s.shared != nil {
		return "replicated"
	}
	return s.durability.String()
}

// copied is a journal with copies on other hosts. Until this host is the source, tenure
// is nil, and it is only read, by follow.
type copied struct {
	cfg    replica.Config
	host   *replica.Host
	q      *replica.Queue
	tenure *replica.Tenure

	onDamage func(error) // is called by a Read that has met damage

	filling sync.Map // the connections of the hosts that are getting the state, by replica.HostID

	endControl context.CancelFunc
	controlled chan struct{} // closed when the control socket is; nil: there is none
}

// openCopied opens this host, with the journal as its only queue.
func openCopied(ctx context.Context, s *settings, dir string, cfg queue.Config) (*copied, error) {
	hc, controlPath, err := s.hostConfig()
	if err != nil {
		return nil, err
	}
	// This age is never reached: the engine decides which cycles are deleted. It keeps the
	// cycles that a sink still lacks, so that every host has the whole journal behind its
	// state.
	cfg.Retain = queue.Retention{Age: forEver}
	hc.Logger = s.Logger
	q := hc.Queues[0]
	q.Dir, q.Queue, q.HoldForSinks = dir, cfg, true
	hc.Queues = []replica.QueueConfig{q}
	host, err := replica.Open(hc)
	if err != nil {
		return nil, err
	}
	c := &copied{cfg: hc, host: host, q: host.Queue(q.Name)}
	c.openControl(ctx, s, controlPath)
	return c, nil
}

// hostConfig returns the configuration of this host, and the path of its control socket.
func (s *settings) hostConfig() (hc replica.Config, controlPath string, err error) {
	if s.copies.given != nil {
		return *s.copies.given, filepath.Join(s.dir, HostSocketName), nil
	}
	file, err := config.Load(s.copies.file)
	if err != nil {
		return hc, "", err
	}
	self, ok := file.Host(s.copies.host)
	if !ok {
		return hc, "", fmt.Errorf("%s has no host %q", s.copies.file, s.copies.host)
	}
	q, ok := file.Queue(s.copies.queue)
	switch {
	case !ok:
		return hc, "", fmt.Errorf("%s has no queue %q: name the journal with the parameter \"queue\"", s.copies.file, s.copies.queue)
	case !q.Acknowledge:
		return hc, "", fmt.Errorf("%s: queue %s needs acknowledge: true, or a take-over loses answered calls", s.copies.file, q.Name)
	}
	hc, err = file.HostConfig(self)
	hc.Queues = []replica.QueueConfig{{Name: q.Name, Replica: file.Replica(q, self.ID), Automatic: q.Automatic}}
	return hc, file.ControlPath(self), err
}

const forEver = 1<<63 - 1

// openControl lets `pawl queue replication` ask this host.
func (c *copied) openControl(ctx context.Context, s *settings, path string) {
	ln, err := socket.Listen(ctx, path)
	if err != nil {
		s.Logger.Warn("local engine: no commands can be given to this host", "error", err)
		return
	}
	life, end := context.WithCancel(context.Background())
	c.endControl, c.controlled = end, make(chan struct{})
	go func() {
		defer close(c.controlled)
		if err := control.Serve(life, ln, c.host); err != nil {
			s.Logger.Warn("local engine: no commands can be given to this host any more", "error", err)
		}
	}()
}

// Append implements Journal.
func (c *copied) Append(parts ...[]byte) (queue.Index, error) { return c.tenure.Append(parts...) }

// Last implements Journal.
func (c *copied) Last() queue.Index { return c.q.Last() }

// Durable implements Journal: the last committed entry.
func (c *copied) Durable() queue.Index { return c.tenure.Counted() }

// WaitDurable implements Journal: a source that is cut off acts on nothing, not even on
// committed records.
func (c *copied) WaitDurable(ctx context.Context, i queue.Index) error {
	if err := c.tenure.Wait(ctx, i); err != nil {
		return err
	}
	return c.tenure.WaitLease(ctx)
}

// waitSafe returns when a record counts, and is on the disk of this host too: the store
// may have it then.
func (c *copied) waitSafe(patience context.Context, i queue.Index) error {
	if c.tenure != nil {
		if err := c.tenure.Wait(patience, i); err != nil {
			return err
		}
	}
	return c.q.WaitDurable(context.Background(), i)
}

// Read implements Journal.
func (c *copied) Read(i queue.Index) ([]byte, error) {
	b, err := c.q.Local().Read(i)
	if _, isDamaged := errors.AsType[*queue.CorruptError](err); isDamaged {
		c.onDamage(err)
	}
	return b, err
}

// NewTailer implements Journal.
func (c *copied) NewTailer(from queue.Index) Tailer { return c.q.Local().NewTailer(from) }

// First implements Journal.
func (c *copied) First() queue.Index { return c.q.Local().First() }

// Cycles implements Journal.
func (c *copied) Cycles() []queue.CycleInfo { return c.q.Local().Cycles() }

// ReleaseBefore implements Journal.
func (c *copied) ReleaseBefore(i queue.Index) error { return c.q.Local().ReleaseBefore(i) }

// Roll ends the present cycle. The sinks follow with the next record.
func (c *copied) Roll() error { return c.q.Local().Roll() }

// AwaitRoom implements Journal.
func (c *copied) AwaitRoom(n int) { c.q.Local().AwaitRoom(n) }

// Unmap implements Journal.
func (c *copied) Unmap(before queue.Index) { c.q.Local().Unmap(before) }

// Over implements Journal.
func (c *copied) Over() <-chan struct{} { return c.tenure.Over() }

// Err implements Journal.
func (c *copied) Err() error {
	if err := c.q.Local().Err(); err != nil || c.tenure == nil {
		return err
	}
	select {
	case <-c.tenure.Over():
		return fmt.Errorf("%w; open the engine again, and it follows the new one", replica.ErrTenureOver)
	default:
		return nil
	}
}

// Close implements Journal.
func (c *copied) Close() error {
	if c.controlled != nil {
		c.endControl()
		<-c.controlled
	}
	return c.host.Close()
}

// elsewhere is the error of a host that is no source.
func (c *copied) elsewhere(s replica.Stats) error {
	return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf(
		"host %d is the source of %s: open the application there, make this host the source with `pawl queue replication takeover`, or wait for that with standby=wait", s.Source, s.Queue)}
}
