package queuesoak

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/faultnet"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// host is a child as its parent sees it.
type host struct {
	s       *soak
	orders  orders
	proxies []*faultnet.Proxy // in front of it
	process *spawn.Child      // nil: it is down
	log     *os.File
	done    chan struct{} // closed when the process is gone and all it said is read
	stopped bool
	// attributes are those of its process, and started is told of one; nil: none.
	attributes *syscall.SysProcAttr
	started    func(pid int) error
	mu         struct {
		sync.Mutex
		have  queue.Index // that it said it has
		rests bool        // it appends no more
		stats string
		fails []string
	}
}

// start starts the process.
func (h *host) start() error {
	h.orders.Life++
	b, err := json.Marshal(h.orders)
	if err != nil {
		return err
	}
	cmd := spawn.Command(context.Background(), "host", string(b))
	cmd.Stderr, cmd.SysProcAttr = h.log, h.attributes
	if h.process, err = spawn.StartChild(cmd); err != nil {
		return err
	}
	h.done = make(chan struct{})
	go h.listen(h.process, h.done)
	if h.started != nil {
		return h.started(h.process.PID())
	}
	return nil
}

// listen reads what the process says, until it is gone.
func (h *host) listen(p *spawn.Child, done chan struct{}) {
	defer close(done)
	for line := range p.Lines {
		h.hear(line)
	}
	_ = p.Wait() // killed, as a rule
	h.s.happened()
}

func (h *host) hear(line string) {
	verb, rest, _ := strings.Cut(line, " ")
	switch verb {
	case "ack":
		index, text, _ := strings.Cut(rest, " ")
		n, _ := strconv.ParseUint(index, 10, 64)
		h.s.acknowledged(h.orders.Self, queue.Index(n), text)
	case "up":
		for _, p := range h.proxies {
			p.SetTarget(rest)
		}
	case "have":
		n, _ := strconv.ParseUint(rest, 10, 64)
		h.mu.Lock()
		h.mu.have = queue.Index(n)
		h.mu.Unlock()
	case "resting":
		h.mu.Lock()
		h.mu.rests = true
		h.mu.Unlock()
	case "stats":
		h.mu.Lock()
		h.mu.stats = rest
		h.mu.Unlock()
	case "error":
		h.mu.Lock()
		h.mu.fails = append(h.mu.fails[max(0, len(h.mu.fails)-4):], rest)
		h.mu.Unlock()
	}
	h.s.happened()
}

// tell gives the process a command; one that is dead does not hear it.
func (h *host) tell(format string, args ...any) {
	if h.process != nil {
		_, _ = fmt.Fprintf(h.process.In, format+"\n", args...)
	}
}

// kill ends the process with -9, and waits for all that it said.
func (h *host) kill() {
	if h.process == nil {
		return
	}
	_ = h.process.Signal(os.Kill) // it may have ended
	<-h.done
	h.process, h.stopped = nil, false
}

// gone says whether the process has ended by itself.
func (h *host) gone() bool {
	select {
	case <-h.done:
		return true
	default:
		return false
	}
}

// freeze stops the process, as a long pause of its machine would.
func (h *host) freeze() {
	if h.process != nil && system.Pause(h.process.PID()) == nil {
		h.stopped = true
	}
}

// thaw lets it continue.
func (h *host) thaw() {
	if h.process != nil && h.stopped {
		_ = system.Resume(h.process.PID())
		h.stopped = false
	}
}

func (h *host) id() replica.HostID { return h.orders.Self }

func (h *host) rests() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.mu.rests
}

func (h *host) has() queue.Index {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.mu.have
}

func (h *host) String() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return fmt.Sprintf("host %d, life %d: up %t, stopped %t, %s, errors %q", h.id(), h.orders.Life, h.process != nil, h.stopped, h.mu.stats, h.mu.fails)
}
