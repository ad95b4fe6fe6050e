package billingrun

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/examples/billing"
	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
	"github.com/pawl-go/pawl/service"
)

const (
	askAgainAfter = 20 * time.Millisecond // hosts tell other programs of no change
	patience      = time.Minute
)

// Shop is the directory of the three hosts, as seen from outside.
type Shop struct {
	dir  string
	file *config.File
}

// Init writes the configuration, with free ports, and a secret.
func Init(dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	addresses, err := ports.Addresses(3)
	if err != nil {
		return err
	}
	text := strings.ReplaceAll(billing.Hosts, "DIR", filepath.ToSlash(dir))
	for _, address := range addresses {
		text = strings.Replace(text, "ADDRESS", address, 1)
	}
	return errors.Join(os.MkdirAll(dir, 0o700),
		os.WriteFile(filepath.Join(dir, "secret"), []byte(rand.Text()+rand.Text()), 0o600),
		os.WriteFile(filepath.Join(dir, "hosts.yaml"), []byte(text), 0o600))
}

// Open reads the configuration that Init has written.
func Open(dir string) (*Shop, error) {
	file, err := config.Load(filepath.Join(dir, "hosts.yaml"))
	if err != nil {
		return nil, fmt.Errorf("%w; has init run?", err)
	}
	return &Shop{dir, file}, nil
}

func (s *Shop) customers() string { return filepath.Join(s.dir, "customers") }

// Serve runs a host until ctx ends.
func (s *Shop) Serve(ctx context.Context, host string) error {
	customers, err := os.OpenFile(s.customers(), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(billing.Serve(ctx, s.file, host, customers, slog.Default()), customers.Close())
}

// source waits for a source of a queue on which all entries of earlier sources count.
func (s *Shop) source(ctx context.Context, name string) (config.Host, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		for _, h := range s.file.Hosts {
			status, _ := control.NewClient(s.file.ControlPath(h)).Status(ctx) // the host may be down
			for _, q := range status.Queues {
				if q.Queue == name && q.Source == h.ID && q.Locked == "" && (name != "orders" || q.Counted == q.Last) {
					return h, nil
				}
			}
		}
		if !crash.Pause(ctx, askAgainAfter) {
			return config.Host{}, fmt.Errorf("the queue %s has no source; it needs two hosts, and all three at first: %w", name, context.Cause(ctx))
		}
	}
}

// awaitVoters waits until each host may vote on each queue. A new host may not before it has caught up with a source, so without that
// source the queue would wait.
func (s *Shop) awaitVoters(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	isBehind := func(q replica.Stats) bool { return q.Trust != "whole" }
	for _, h := range s.file.Hosts {
		for {
			status, _ := control.NewClient(s.file.ControlPath(h)).Status(ctx) // the host may be down
			if len(status.Queues) == len(s.file.Queues) && !slices.ContainsFunc(status.Queues, isBehind) {
				break
			}
			if !crash.Pause(ctx, askAgainAfter) {
				return fmt.Errorf("the host %s has not caught up, and has the queues %+v: %w", h.Name, status.Queues, context.Cause(ctx))
			}
		}
	}
	return nil
}

// placed returns the source of the orders, and the id of the last order there.
func (s *Shop) placed(ctx context.Context) (source config.Host, id int, err error) {
	if source, err = s.source(ctx, "orders"); err != nil {
		return source, 0, err
	}
	orders, _ := s.file.Queue("orders")
	q, err := queue.OpenReadOnly(s.file.Dir(orders, source.ID), queue.Config{Uncommitted: true})
	if err != nil {
		return source, 0, err
	}
	defer q.Close()
	t := q.NewTailer(q.Last() + 1)
	defer t.Close()
	_, entry, ok, err := t.TryPrev()
	if !ok {
		return source, 0, err
	}
	var last billing.Order
	message, err := service.Decode(entry)
	if err == nil {
		err = json.Unmarshal(message.Payload, &last)
	}
	return source, last.ID, err
}

// Order places n further orders.
func (s *Shop) Order(ctx context.Context, n int) error {
	_, last, err := s.placed(ctx)
	if err != nil {
		return err
	}
	return s.orderThrough(ctx, last+n)
}

// orderThrough places the orders up to an id. A failed append may have been committed, so each attempt first reads the last order on the queue.
func (s *Shop) orderThrough(ctx context.Context, id int) error {
	encoder := service.NewPublisher(nil, service.PublisherConfig{})
	for {
		source, last, err := s.placed(ctx)
		if err != nil || last >= id {
			return err
		}
		var batch [][]byte
		for last < id && len(batch) < 1000 {
			last++
			entry, err := encoder.Encode(nil, order(last))
			if err != nil {
				return err
			}
			batch = append(batch, entry)
		}
		if _, err := control.NewClient(s.file.ControlPath(source)).Append(ctx, "orders", batch, patience); err == nil && last == id {
			return nil
		}
	}
}
