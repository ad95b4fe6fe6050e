package servers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// count is the number of servers.
const count = 3

// Layout is the command lines of the servers of one application.
type Layout struct {
	URL   string          // for workers, which never become the leader
	Trace string          // the file with the trace of all leaders
	Args  [count][]string // of the command pawl
	Addrs []string        // at which /v1 answers

	doors []string // at which a leader takes workers
}

// Layout finds ports for the servers of an application, whose files are in a directory.
func (e *Fleet) Layout(app, dir string) (Layout, error) {
	addrs, err := ports.Addresses(2 * count)
	if err != nil {
		return Layout{}, err
	}
	all := strings.Join(addrs[:count], ",")
	l := Layout{URL: "pawl://" + all, Trace: filepath.Join(dir, "trace"), Addrs: addrs[:count], doors: addrs[:count]}
	if e.URL != nil {
		l.URL, l.doors = e.URL(app)+"&keeper=no", addrs[count:]
	}
	for i, addr := range l.Addrs {
		where := []string{"--hosts", all, "--host", addr, "--data", filepath.Join(dir, fmt.Sprint("host", i+1))}
		if e.URL != nil { // with many checkpoints, so that a short run depends on the state too
			where = []string{"--listen", addr, "--engine", e.URL(app) + "&checkpoint=256KiB&listen=" + l.doors[i]}
		}
		l.Args[i] = slices.Concat([]string{"serve", "--app", app, "--trace", l.Trace}, where, e.Flags)
	}
	return l, nil
}

// Servers are the processes of pawl serve of one application. One goroutine may use them at a time.
type Servers struct {
	Layout

	pawl, dir string
	running   [count]*spawn.Process
	newest    int // the server that was started last
	ended     []*spawn.Process
}

// Serve starts the servers of an application, with the command pawl at a path. Their files are
// in an existing directory. Close ends them.
func (e *Fleet) Serve(pawl, app, dir string) (*Servers, error) {
	l, err := e.Layout(app, dir)
	if err != nil {
		return nil, err
	}
	s := &Servers{Layout: l, pawl: pawl, dir: dir}
	for i := range s.running {
		if err := s.Start(i); err != nil {
			return nil, errors.Join(err, s.Close())
		}
	}
	return s, nil
}

// HTTP returns the URL at which a server has /v1 and the console.
func (s *Servers) HTTP(i int) string { return "http://" + s.Addrs[i] }

// Start starts a server that does not run.
func (s *Servers) Start(i int) (err error) {
	s.newest = i
	s.running[i], err = spawn.Start(fmt.Sprint("server ", i+1), nil, s.pawl, s.Args[i]...)
	return err
}

// Kill ends a server as kill -9 does.
func (s *Servers) Kill(i int) {
	if p := s.running[i]; p != nil {
		p.Kill()
		s.running[i], s.ended = nil, append(s.ended, p)
	}
}

// Leader waits until one server is the leader and all others are candidates, and returns the
// leader. All servers must have been started.
func (s *Servers) Leader(ctx context.Context) (int, error) {
	for {
		leader, err := s.look(ctx)
		if err == nil {
			return leader, nil
		}
		for i, p := range s.running {
			select {
			case <-p.Done():
				return 0, fmt.Errorf("server %d has ended by itself:\n%s", i+1, p.Output())
			default:
			}
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			return 0, fmt.Errorf("wait for the servers: %w: %w", context.Cause(ctx), err)
		}
	}
}

// listedLeader is a leader or a candidate in the answer of /v1/components.
type listedLeader struct {
	Role    engine.LeaderRole
	Address string
}

// askForLeaders does without the client of /v1, which imports the dispatcher. The tests of the queue and the mesh import this
// package, and would otherwise lose their cached results with each change of the dispatcher.
func askForLeaders(ctx context.Context, addr string) ([]listedLeader, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/v1/components", nil)
	if err != nil {
		return nil, err
	}
	r.Close = true
	answer, err := owner.Client(nil).Do(r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("get %s: %s", r.URL, answer.Status)
	}
	var workers struct {
		Leaders []listedLeader `json:"Keepers"`
	}
	err = json.NewDecoder(answer.Body).Decode(&workers)
	return workers.Leaders, err
}

// look asks the server that was started last, so that it has joined when it returns nil.
func (s *Servers) look(ctx context.Context) (leader int, err error) {
	addr := s.Addrs[s.newest]
	leaders, err := askForLeaders(ctx, addr)
	if err != nil {
		return 0, err
	}
	candidates := 0
	leader = -1
	for _, k := range leaders {
		switch k.Role {
		case engine.RoleLeader:
			leader = slices.Index(s.doors, k.Address)
		case engine.RoleCandidate:
			candidates++
		}
	}
	if leader < 0 || candidates != count-1 {
		return 0, fmt.Errorf("%s knows of %+v", addr, leaders)
	}
	return leader, nil
}

// Close kills the servers, and writes the output of all their lives into servers.log in their
// directory. It may be called again.
func (s *Servers) Close() error {
	for i := range s.running {
		s.Kill(i)
	}
	var log []byte
	for _, p := range s.ended {
		<-p.Silent()
		log = fmt.Appendf(log, "--- process %d\n%s\n", p.PID(), p.Output())
	}
	return os.WriteFile(filepath.Join(s.dir, "servers.log"), log, 0o600)
}
