package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/pawl-go/pawl/examples/shipping/results"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// single is the engine that is one pawl serve.
const single = "server"

// replicas are the workers of the three nodes. Any two nodes have a replica of each.
var replicas = [][]string{{"booking-1", "voyages-1"}, {"voyages-2", "depots-1"}, {"depots-2", "booking-2"}}

// site is the systems of an engine, and the programs that run on it.
type site struct {
	results.Engine
	pawl, self, dir string
	language        string        // of the depots
	depots          foreignDepots // nil if they are in Go
	large           bool
	systems         *servers.Fleet // nil for the single server
}

func (s *site) flags(f *flag.FlagSet) {
	f.StringVar(&s.Name, "engine", "hosts", "kafka, hosts, postgres or server")
	f.StringVar(&s.pawl, "pawl", "", "path of the command pawl (default: it is built)")
	f.StringVar(&s.language, "depots", "go", "language of the depots' workers: go, typescript (needs node and npm) or java (needs a JDK)")
	f.BoolVar(&s.large, "three-brokers", false, "with Kafka: three brokers instead of one")
}

// open starts the systems. close must follow, also after an error.
func (s *site) open(ctx context.Context) (err error) {
	i := slices.IndexFunc(results.Engines, func(e results.Engine) bool { return e.Name == s.Name })
	if i < 0 {
		return fmt.Errorf("--engine: %q is not one of kafka, hosts, postgres, server", s.Name)
	}
	s.Engine = results.Engines[i]
	if s.language != "go" {
		if s.depots, err = compileDepots(ctx, s.language); err != nil {
			return err
		}
		s.Title += ", depots in " + languages[s.language].title
	}
	if s.self, err = os.Executable(); err != nil {
		return err
	}
	if s.dir, err = os.MkdirTemp("", "shipping-"); err != nil {
		return err
	}
	if s.pawl == "" {
		if s.pawl, err = spawn.Pawl(ctx, s.dir); err != nil {
			return err
		}
	}
	if s.Name != single {
		s.systems, err = servers.StartFleet(ctx, s.Name, s.dir, !s.large)
	}
	return err
}

func (s *site) close() {
	if s.systems != nil {
		s.systems.Close()
	}
	_ = os.RemoveAll(s.dir) // it is temporary
}

// plan returns a plan without failures, for a new application. The simulator gets further
// arguments, and listens at an address, or at any port if that is empty.
func (s *site) plan(seed uint64, listen string, simulate ...string) (*chaos.Plan, error) {
	addrs, err := ports.Addresses(4)
	if err != nil {
		return nil, err
	}
	if listen == "" {
		listen = addrs[0]
	}
	app, sim := fmt.Sprint("shipping", seed), "http://"+listen
	p := &chaos.Plan{
		Name: s.Title, Trace: filepath.Join("${DIR}", "trace"), Events: sim + "/events", Timeout: 2 * time.Minute,
		Works: chaos.Probe{URL: sim + "/works"}, Check: chaos.Probe{URL: sim + "/check"}, Finish: chaos.Probe{URL: sim + "/finish"},
	}
	layout := servers.Layout{URL: "pawl://" + addrs[1], Addrs: slices.Repeat(addrs[1:2], len(replicas))}
	if s.systems == nil {
		server := s.server(single, "serve", "--app", app, "--data", "${DIR}/data", "--listen", addrs[1], "--trace", p.Trace)
		p.Nodes, p.Signs.Leader = []chaos.Node{{Name: single, Spared: true, Processes: []chaos.Process{server}}}, server.Ready
	} else if layout, err = s.systems.Layout(app, "${DIR}"); err != nil {
		return nil, err
	}
	own := func(name, role string, args ...string) chaos.Process {
		return chaos.Process{Name: name, Ready: ready, Run: append([]string{s.self, role, "--engine", layout.URL, "--app", app}, args...)}
	}
	webs := map[string]string{"booking-1": addrs[2], "booking-2": addrs[3]}
	for i, names := range replicas {
		n := chaos.Node{Name: fmt.Sprint("node-", i+1)}
		if s.systems != nil {
			n.Processes = append(n.Processes, s.server(fmt.Sprint("engine-", i+1), layout.Args[i]...))
		}
		for _, name := range names {
			proc := own(name, "worker", "--name", name, "--listen", webs[name])
			if s.depots != nil && strings.HasPrefix(name, "depots") {
				proc.Run, proc.Env = s.depots(name), []string{"PAWL_ENGINE=http://" + layout.Addrs[i]}
			}
			n.Processes = append(n.Processes, proc)
		}
		p.Nodes = append(p.Nodes, n)
	}
	simulate = append(simulate, "--listen", listen, "--web", "http://"+addrs[2], "--web", "http://"+addrs[3], "--seed", "${SEED}")
	p.Nodes = append(p.Nodes, chaos.Node{Name: "simulator", Spared: true, Processes: []chaos.Process{own("simulator", "simulate", simulate...)}})
	return p, nil
}

// server returns a pawl serve. Here workers die together with the leader on their node, so the next leader
// always waits for the whole resume timeout. That is why the timeout is half of the default.
func (s *site) server(name string, args ...string) chaos.Process {
	return chaos.Process{Name: name, Ready: "msg=serving", Run: slices.Concat([]string{s.pawl}, args, []string{"--resume-timeout", "500ms"})}
}

// chaos runs pawl chaos on a plan.
func (s *site) chaos(ctx context.Context, p *chaos.Plan, seed uint64, dir string, out io.Writer) error {
	text, err := yaml.Marshal(p)
	if err != nil {
		return err
	}
	file := filepath.Join(s.dir, fmt.Sprintf("chaos-%d.yaml", seed))
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, s.pawl, "chaos", file, "--seed", fmt.Sprint(seed), "--results", dir)
	cmd.Stdout, cmd.Stderr = out, out
	cmd.Cancel = func() error { return system.Terminate(cmd.Process.Pid) } // it has processes to end
	if _, err := system.StartGroup(cmd); err != nil {                      // a Ctrl-C must reach it once only
		return err
	}
	return cmd.Wait()
}
