package leader

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bus"
	"github.com/pawl-go/pawl/internal/engine/relay"
)

// process is what the engines of all shards in one process share. It is safe for concurrent use.
type process struct {
	balance     balance
	hosts       atomic.Bool               // a worker with types of the application has joined
	distant     atomic.Bool               // this process hosts nothing, and has handed over to a relayed standby. It then takes no shard back, even over TCP
	departure   atomic.Pointer[time.Time] // when the process has begun to drain; nil if it has not
	saidRelayed sync.Once

	mu     sync.Mutex
	nodes  map[string]*relay.Node // by server
	warned time.Time              // of an error of the relay
}

// reservedPrefix begins the names of Pawl's own types. A check hosts the webhook's actor if it has production's variables.
const reservedPrefix = "pawl."

func (p *process) noteJoin(c engine.Worker) {
	if slices.ContainsFunc(c.Types, func(t engine.Type) bool { return !strings.HasPrefix(t.Name, reservedPrefix) }) {
		p.hosts.Store(true)
	}
}

// isIdle reports whether the process hosts nothing.
func (p *process) isIdle() bool { return !p.hosts.Load() }

// node returns this process's node in the relay of a bus, and lets it hear the bell. Shards on one server share a node, and so a connection.
func (p *process) node(b bus.Bus, o *engine.Options) *relay.Node {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := p.nodes[b.Server()]
	if n == nil {
		n = relay.New(b, o.Guest, func(err error) {
			if p.mayWarn() {
				o.Logger.Warn("the relay waits for the database", "error", err)
			}
		})
		if p.nodes == nil {
			p.nodes = map[string]*relay.Node{}
		}
		p.nodes[b.Server()] = n
	}
	b.OnBell(n.Receive)
	return n
}

// mayWarn reports true once a minute.
func (p *process) mayWarn() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.warned) < time.Minute {
		return false
	}
	p.warned = time.Now()
	return true
}

// close ends the nodes, after all engines have closed.
func (p *process) close() {
	p.mu.Lock()
	nodes := p.nodes
	p.nodes = nil
	p.mu.Unlock()
	for _, n := range nodes {
		n.Close()
	}
}
