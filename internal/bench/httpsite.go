package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// site holds the processes for one durability: a pair with its own engine, and a server
// with a pair.
type site struct {
	pawl, dir, durability string
	heartbeat             time.Duration // of a server; 0: the default
	processes             []*spawn.Process
	alone, served, bare   *target
}

// open starts the processes.
func (s *site) open(ctx context.Context) error {
	base := filepath.Join(s.dir, s.durability)
	alone, app, err := s.pair(ctx, "local:"+escape(base)+"?durability="+s.durability)
	if err != nil {
		return err
	}
	s.alone = newTarget(runtimePath(app), alone.PID(), app.PID)
	s.bare = newTarget(app.URL()+"/bare/%d/%s", app.PID)
	data := base + "-served"
	server, err := s.serve(ctx, data)
	if err != nil {
		return err
	}
	served, app, err := s.pair(ctx, "pawl:"+escape(data))
	if err != nil {
		return err
	}
	s.served = newTarget(runtimePath(app), served.PID(), app.PID, server.PID())
	return nil
}

// serve starts a server, and waits until it is ready.
func (s *site) serve(ctx context.Context, data string) (*spawn.Process, error) {
	flags := []string{"--durability", s.durability}
	if s.heartbeat > 0 {
		flags = append(flags, "--heartbeat-timeout", s.heartbeat.String())
	}
	p, err := counter.StartServer(ctx, s.pawl, data, flags...)
	if err == nil {
		s.processes = append(s.processes, p)
	}
	return p, err
}

// pair starts a runtime with its application, and waits until the application is ready.
func (s *site) pair(ctx context.Context, engine string) (*spawn.Process, spawn.App, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, spawn.App{}, err
	}
	args := append([]string{"run", "--app", "bench", "--actors", "Counter", "--engine", engine, "--", self}, job{Do: "application"}.arguments()...)
	return s.ready(ctx, "pawl run", s.pawl, args)
}

// child starts this program with a job, and waits until it is ready.
func (s *site) child(ctx context.Context, j job) (*spawn.Process, spawn.App, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, spawn.App{}, err
	}
	return s.ready(ctx, j.Do, self, j.arguments())
}

func (s *site) ready(ctx context.Context, name, command string, args []string) (*spawn.Process, spawn.App, error) {
	p, err := spawn.Start(name, nil, command, args...)
	if err != nil {
		return nil, spawn.App{}, err
	}
	s.processes = append(s.processes, p)
	app, err := p.Ready(ctx)
	return p, app, err
}

// close ends the processes, the last one first.
func (s *site) close() {
	for _, p := range slices.Backward(s.processes) {
		p.Stop()
	}
}

func escape(path string) string { return (&url.URL{Path: path}).EscapedPath() }

func runtimePath(a spawn.App) string {
	return fmt.Sprintf("http://127.0.0.1:%d/v1/actors/Counter/%%d/call/%%s", a.Runtime)
}

// target is the destination of calls, with the processes that serve them.
type target struct {
	path   string // path of a method, with %d for the actor and %s for its name
	client *http.Client
	pids   []int
}

// maxClients is the maximum number of idle connections to a target.
const maxClients = 1024

func newTarget(path string, pids ...int) *target {
	return &target{path: path, pids: pids, client: owner.Client(&http.Transport{MaxIdleConnsPerHost: maxClients})}
}

// cpu returns the processor time of the other processes.
func (t *target) cpu() (sum time.Duration) {
	for _, pid := range t.pids {
		sum += measure.CPUOf(pid)
	}
	return sum
}

// call calls a method with one number, and returns another one.
func (t *target) call(ctx context.Context, actor int, method string, in int64) (out int64, err error) {
	b, err := t.post(ctx, fmt.Sprintf(t.path, actor, method), strconv.AppendInt(nil, in, 10))
	if err != nil {
		return 0, err
	}
	return out, json.Unmarshal(b, &out)
}

// post sends a request, and returns the body of the response.
func (t *target) post(ctx context.Context, url string, body []byte) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	resp, err := t.client.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("post %s: %s: %s", url, resp.Status, b)
	}
	return b, err
}
