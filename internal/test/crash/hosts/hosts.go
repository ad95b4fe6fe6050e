package hosts

import (
	"context"
	secret "crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// names are the names of the hosts, in the order in which they take over.
var names = [...]string{"one", "two", "three"}

// patience is the maximum time for a host to start, and then to take over: another host
// whose promise it needs may still be starting.
const patience = 2 * time.Minute

// Hosts manages three hosts. Its methods must be called on one goroutine.
type Hosts struct {
	dir     string // for the data of each host, and their common files
	sockets string // a short path, since the length of a socket's path is limited
	file    *config.File
	source  int // number of the current or last source; -1: none yet
	job     crash.Job

	standbys [len(names)]*crash.Life // nil: the source, or not running
}

// New prepares three hosts, with their data in an existing directory, and with free
// ports. Close ends them.
func New(ctx context.Context, dir string) (*Hosts, error) {
	sockets, err := os.MkdirTemp("", "hosts-")
	if err != nil {
		return nil, fmt.Errorf("prepare hosts: %w", err)
	}
	h := &Hosts{dir: dir, sockets: sockets, source: -1}
	if err := h.configure(); err != nil {
		return nil, errors.Join(fmt.Errorf("prepare hosts: %w", err), h.Close())
	}
	return h, nil
}

// configure writes the configuration file of the hosts, and loads it.
func (h *Hosts) configure() error {
	if err := os.WriteFile(h.path("secret"), []byte(secret.Text()), 0o600); err != nil {
		return err
	}
	addresses, err := ports.Addresses(len(names))
	if err != nil {
		return err
	}
	var rows strings.Builder
	for i, name := range names {
		fmt.Fprintf(&rows, "  %s: { hostId: %d, connectUri: %q }\n", name, i+1, addresses[i])
	}
	text := fmt.Sprintf(`context:
  baseSourcePath: %[1]q
  baseSinkPath: %[1]q
  secretFile: %[2]q
  heartbeatIntervalMs: 200
  heartbeatTimeoutMs: 2000
  leaseTimeoutMs: 2000
hosts:
%[3]sreplicaSets: { all: [ %[4]s ] }
queues:
  journal: { replicaSets: [ all ], masterId: 1, acknowledge: true, strategy: majority }
`, h.sockets, h.path("secret"), rows.String(), strings.Join(names[:], ", "))
	if err := os.WriteFile(File(h.dir), []byte(text), 0o600); err != nil {
		return err
	}
	h.file, err = config.Load(File(h.dir))
	return err
}

// File returns the path of the configuration of the hosts in a directory, for `pawl
// queue replication`.
func File(dir string) string { return filepath.Join(dir, "hosts.yaml") }

func (h *Hosts) path(name string) string { return filepath.Join(h.dir, name) }

// on returns the job for a host.
func (h *Hosts) on(host int) crash.Job {
	job := h.job
	job.Dir, job.Durability, job.Standby = h.path(names[host]), "replicated", true
	more := "standby=wait&host=" + names[host] + "&replication=" + url.QueryEscape(File(h.dir))
	if job.Tuning != "" {
		more = job.Tuning + "&" + more
	}
	job.Tuning = more
	return job
}

// Next is for crash.Run.Next: it makes the host that has been a standby for longest the
// source, and starts hosts that are not running. All end with ctx. The caller must wait
// for the end of the returned life.
func (h *Hosts) Next(ctx context.Context, job crash.Job) (*crash.Life, error) {
	first := h.source < 0
	h.job = job
	h.source = (h.source + 1) % len(names)
	if !first { // before the former source is running again, since it would continue as the source
		if err := h.takeOver(ctx); err != nil {
			return nil, err
		}
	}
	for host := range names {
		if err := h.standBy(ctx, host); err != nil {
			return nil, err
		}
	}
	life := h.standbys[h.source]
	if err := life.Begin(job.From); err != nil {
		return nil, err
	}
	h.standbys[h.source] = nil
	return life, nil
}

// standBy starts a host that is not running.
func (h *Hosts) standBy(ctx context.Context, host int) error {
	if h.standbys[host] != nil {
		return nil
	}
	life, err := crash.Start(ctx, h.on(host))
	if err != nil {
		return fmt.Errorf("host %s: %w", names[host], err)
	}
	life.Name, h.standbys[host] = names[host], life
	return nil
}

// Fenced is for crash.Run.Fenced: a source ends when another host has become the
// source, and then Next starts it again as a standby.
func Fenced(err error) bool {
	return err != nil && strings.Contains(err.Error(), replica.ErrTenureOver.Error())
}

// takeOver makes the next source take over. If that host was the source for a moment,
// by itself, it was fenced, and is started again.
func (h *Hosts) takeOver(ctx context.Context) error {
	for {
		name, life := names[h.source], h.standbys[h.source]
		err := h.command(ctx, name, life)
		if !errors.Is(err, errEnded) {
			return err
		}
		h.standbys[h.source] = nil
		ended := life.Wait()
		if !Fenced(ended) {
			return fmt.Errorf("host %s %w: %w", name, errEnded, ended)
		}
		if err := h.standBy(ctx, h.source); err != nil {
			return err
		}
	}
}

var errEnded = errors.New("ended while it stood by")

// command sends the take-over command to a host. A host that was just started may not
// have a socket yet, so command tries again. If the host is a separate process, life,
// it may also end meanwhile.
func (h *Hosts) command(ctx context.Context, name string, life *crash.Life) error {
	host, _ := h.file.Host(name)
	client := control.NewClient(h.file.ControlPath(host))
	again := time.NewTicker(20 * time.Millisecond)
	defer again.Stop()
	late := time.NewTimer(patience)
	defer late.Stop()
	var events <-chan crash.Event
	if life != nil {
		events = life.Events
	}
	for {
		_, err := client.TakeOver(ctx, "journal", false, patience)
		if err == nil {
			return nil
		}
		if !errors.Is(err, fs.ErrNotExist) && !system.Refused(err) {
			return fmt.Errorf("host %s: %w", name, err)
		}
		select {
		case <-again.C:
		case <-late.C:
			return fmt.Errorf("host %s: %w", name, err)
		case <-ctx.Done():
			return context.Cause(ctx)
		case _, ok := <-events: // a standby sends no events
			if !ok {
				return errEnded
			}
			return fmt.Errorf("host %s has become the source without a command", name)
		}
	}
}

// Last returns the job of the last source, after the run. A process that opens its engine
// becomes the source again, since the other two hosts are still running.
func (h *Hosts) Last() crash.Job { return h.on(h.source) }

// Close kills the standbys, and waits for them. It does not delete the data.
func (h *Hosts) Close() error {
	var errs []error
	for host := range names {
		errs = append(errs, h.end(host))
	}
	return errors.Join(append(errs, os.RemoveAll(h.sockets))...)
}
