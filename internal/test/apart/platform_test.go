//go:build linux && (systems || packages)

package apart

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// patience is the time after which a platform gives up a start or a command, and a customer an order. It is a part of the verdict.
const patience = 20 * time.Second

// platform runs the processes of one scene. Only the goroutine of the test starts and ends them.
type platform struct {
	setup
	t       *testing.T
	network network

	servers    []*servers.Postgres // all are in the URL
	primary    *servers.Postgres
	parameters url.Values // of the URL, for the processes that start from now on
	processes  []*process

	background sync.WaitGroup // ends with the context of the test
	books      books
}

// process is a shop or a command, in a container of its own.
type process struct {
	*spawn.Process
	name, address string
	socket, log   string // paths
	serves        bool   // it is ready, and the scene has not ended it
	lost          bool   // the scene has killed or paused it
}

func newPlatform(t *testing.T, n network, s setup) *platform {
	p := &platform{setup: s, t: t, network: n, parameters: url.Values{"sslmode": {"disable"}}}
	prepareNetwork(t)
	must(t, os.WriteFile(p.path("ledger"), nil, 0o600))
	p.startDatabase()
	t.Cleanup(func() {
		p.background.Wait()
		for _, c := range p.processes {
			c.KillGroup()
			if lines := strings.SplitAfter(p.read(c.log), "\n"); t.Failed() && len(lines) > 1 {
				t.Logf("the log of %s ends with:\n%s", c.name, strings.Join(lines[max(0, len(lines)-10):], ""))
			}
		}
	})
	return p
}

func (p *platform) path(name string) string { return filepath.Join(p.Dir, name) }

func (p *platform) read(file string) string {
	text, _ := os.ReadFile(file) // a container makes its log a moment after its start
	return string(text)
}

// note logs an event with its time, to be read beside the logs of the processes.
func (p *platform) note(format string, args ...any) {
	p.t.Helper()
	p.t.Log(now().Format("15:04:05.000 ") + fmt.Sprintf(format, args...))
}

func now() time.Time { return time.Now() } //nolint:forbidigo // the scenes happen in real time

// lasts lets a state of the world, such as an outage, continue for a time.
func lasts(d time.Duration) { <-time.After(d) }

// await fails the scene unless a condition holds within the platform's patience.
func (p *platform) await(event string, holds func() bool) {
	p.t.Helper()
	for deadline := now().Add(patience); !holds(); lasts(20 * time.Millisecond) {
		if now().After(deadline) {
			p.t.Fatalf("waited %v for %s", patience, event)
		}
	}
}

// run starts a program in a new container, with the URL for a role of the database.
func (p *platform) run(user string, program ...string) *process {
	number := len(p.processes) + 1
	name := fmt.Sprint("p", number)
	c := &process{name: name, address: addressOf(number), socket: p.path(name + ".sock"), log: p.path(name + ".log")}
	env := []string{"PAWL_ENGINE=" + p.url(user), "PAWL_APP=shop", "PAWL_BIN=" + p.Pawl, "SHOP_DIR=" + p.Dir, "SHOP_NAME=" + name}
	line := p.network.contain(number, c.log, program)
	var err error
	c.Process, err = spawn.Start(name, env, line[0], line[1:]...)
	must(p.t, err)
	p.processes = append(p.processes, c)
	return c
}

// launch starts a shop in a role, and does not wait for it.
func (p *platform) launch(role string) *process {
	return p.run(owner, append(slices.Clip(p.Shop), role)...)
}

// start starts a shop in a role, and waits until it takes orders.
func (p *platform) start(role string) *process {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	began, c := now(), p.launch(role)
	must(p.t, c.Listening(ctx, c.socket))
	c.serves = true
	p.note("%s (%s) is ready after %.1f s", c.name, role, now().Sub(began).Seconds())
	return c
}

// startHosts starts shops that host the workflow, one after the other.
func (p *platform) startHosts(count int) (started []*process) {
	p.t.Helper()
	for range count {
		started = append(started, p.start(host))
	}
	return started
}

// serving returns the shops that are ready, and that the scene has not ended.
func (p *platform) serving() []*process {
	return slices.DeleteFunc(slices.Clone(p.processes), func(c *process) bool { return !c.serves })
}

// exitCode waits for the end of a process.
func (p *platform) exitCode(c *process) int {
	p.t.Helper()
	select {
	case <-c.Silent():
	case <-time.After(patience):
		p.t.Fatalf("%s has not ended within %v", c.name, patience)
	}
	return c.ExitCode()
}

// succeeds waits for the end of a process, and returns its standard output.
func (p *platform) succeeds(c *process) string {
	p.t.Helper()
	if code := p.exitCode(c); code != 0 {
		p.t.Fatalf("%s has ended with the code %d:\n%s", c.name, code, c.Output())
	}
	return c.Output()
}

// pawl starts the command line in a new container.
func (p *platform) pawl(user string, args ...string) *process {
	return p.run(user, append([]string{p.Pawl}, args...)...)
}

// leader returns the process that pawl ps shows as the leader, or nil. The command takes none of the owner's connections.
func (p *platform) leader() *process {
	p.t.Helper()
	var ps struct {
		Leaders []struct {
			Role   string
			Worker string `json:"component"`
		} `json:"keepers"`
	}
	must(p.t, json.Unmarshal([]byte(p.succeeds(p.pawl(superuser, "ps", "--output", "json"))), &ps))
	for _, k := range ps.Leaders {
		if i := slices.IndexFunc(p.processes, func(c *process) bool { return c.name == k.Worker }); k.Role == "keeper" && i >= 0 {
			return p.processes[i]
		}
	}
	return nil
}

// roles returns the leader among some processes, and the others.
func (p *platform) roles(all []*process) (leader *process, workers []*process) {
	p.t.Helper()
	p.await("pawl ps to show a keeper", func() bool {
		leader = p.leader()
		return slices.Contains(all, leader)
	})
	return leader, slices.DeleteFunc(slices.Clone(all), func(c *process) bool { return c == leader })
}

func (p *platform) terminate(c *process) {
	p.note("%s gets SIGTERM", c.name)
	c.serves = false
	if err := system.Terminate(c.PID()); err != nil {
		p.t.Fatalf("%s has ended by itself: %v", c.name, err)
	}
}

func (p *platform) kill(c *process) {
	p.note("%s is killed", c.name)
	c.serves, c.lost = false, true
	c.KillGroup()
}

func (p *platform) pause(c *process) {
	p.note("%s is paused", c.name)
	c.lost = true
	must(p.t, c.Group().Pause(true))
}
