package member

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// silence is the time after which a silent application on TCP has failed.
const silence = 10 * time.Second

// links are the connections of applications in other languages. Each becomes a worker of
// its own, on the member's engine and with its limits.
type links struct {
	cfg  lines.Config
	ctx  context.Context
	end  context.CancelFunc
	open sync.RWMutex // each connection holds it for reading

	mu     sync.Mutex
	count  int           // of the connections
	vacant chan struct{} // closed when the last connection has ended; nil unless Outlast waits
}

func newLinks(eng engine.Engine, of *Config, log *slog.Logger) *links {
	ls := &links{cfg: lines.Config{Engine: eng, Hosted: of.Hosted, Logger: log}}
	ls.ctx, ls.end = context.WithCancel(context.Background())
	ls.cfg.New = func(h lines.Hosting) (*dispatch.Worker, error) {
		m, err := New(eng, Config{API: v1.Config{App: of.API.App, Schema: h.Schema}, Drain: h.Drain, guest: true, Worker: dispatch.Config{
			Name: fmt.Sprintf("%.12s-%s", h.SDK, newName()), Version: h.Version, Types: h.Types, Answers: h.Answers, Logger: h.Logger,
			Depth: of.Worker.Depth, PayloadLimit: of.Worker.PayloadLimit, OutcomeLimit: of.Worker.OutcomeLimit, Linger: of.Worker.Linger,
			EndsProcess: h.EndsProcess,
		}})
		if err != nil {
			return nil, err
		}
		return m.Worker, nil
	}
	return ls
}

// Link speaks with the application that has started this process, as [lines.Serve] does, at most until
// the member is closed.
func (m *Member) Link(ctx context.Context, conn lines.Conn) error {
	cfg := m.links.cfg
	cfg.Parent = true
	return m.links.serve(ctx, conn, cfg)
}

func (ls *links) serve(ctx context.Context, conn lines.Conn, cfg lines.Config) error {
	ls.open.RLock()
	defer ls.open.RUnlock()
	ls.add(1)
	defer ls.add(-1)
	life, cancel := context.WithCancel(ls.ctx)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	return lines.Serve(life, conn, cfg)
}

func (ls *links) add(n int) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if ls.count += n; ls.count == 0 && ls.vacant != nil {
		ls.end()
		close(ls.vacant)
		ls.vacant = nil
	}
}

// Outlast returns when no application is connected, and accepts none from then on. It also
// returns if the member is fenced. If it has to wait, it calls waiting first.
func (m *Member) Outlast(waiting func()) {
	ls, vacant := m.links, make(chan struct{})
	ls.mu.Lock()
	ls.vacant = vacant
	ls.mu.Unlock()
	ls.add(0)
	select {
	case <-vacant:
		return
	default:
	}
	waiting()
	select {
	case <-vacant:
	case <-m.Fenced():
	}
}

// accept implements [v1.Config.Lines].
func (ls *links) accept(ctx context.Context, conn io.ReadWriteCloser, distant bool) {
	cfg := ls.cfg
	if distant {
		cfg.Silence = silence
	}
	if err := ls.serve(ctx, lines.NewConn(conn), cfg); err != nil {
		cfg.Logger.Warn("an application could not join", "error", err)
	}
}

// close ends the connections, and waits for the end of their workers.
func (ls *links) close() {
	ls.end()
	ls.open.Lock()
	defer ls.open.Unlock()
}
