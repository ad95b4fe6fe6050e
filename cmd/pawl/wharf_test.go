//go:build systems

package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// release010 is the last release whose processes cannot work beside those of this build.
const release010 = "eccc8fce"

// build is the command pawl and the worker testdata/wharf of one release.
type build struct{ name, pawl, worker string }

func oldAndNewBuilds(t *testing.T) (older, newer build) {
	const source = "./cmd/pawl/testdata/wharf"
	return build{"old", rig.Released(t, release010), rig.BuildReleased(t, release010, source)}, build{"new", "pawl", rig.Build(t, source)}
}

// wharf is an installation of testdata/wharf.
type wharf struct {
	t       *testing.T
	url     string     // of the workers and commands
	stopped string     // opens the data while no server runs; empty for several hosts
	flags   [][]string // of pawl serve, for each server
}

// wharves make an installation on each kind of engine.
var wharves = map[string]func(*testing.T) *wharf{
	"directory": func(t *testing.T) *wharf {
		dir, addr := t.TempDir()+"/data", unusedAddress(t)
		return &wharf{t, "pawl://" + addr, "local:" + dir, [][]string{{"--data", dir, "--listen", addr}}}
	},
	"hosts": func(t *testing.T) *wharf {
		h := newTrio(t, "")
		w := &wharf{t: t, url: h.url()}
		for i, addr := range h.addrs {
			w.flags = append(w.flags, []string{"--data", h.data(i), "--hosts", strings.Join(h.addrs, ","), "--host", addr})
		}
		return w
	},
	"postgres": func(t *testing.T) *wharf { return sharedWharf(t, rig.Postgres(t, "").URL()+"?", "") },
	"shards":   func(t *testing.T) *wharf { return sharedWharf(t, rig.Postgres(t, "").URL()+"?shards=3&", "") },
	"kafka":    func(t *testing.T) *wharf { return sharedWharf(t, newGoldenKafka(t).url(), "") },
}

// sharedWharf has one server on a URL that ends with ? or &. That server has further parameters.
func sharedWharf(t *testing.T, url, ofServer string) *wharf {
	return &wharf{t, url + "keeper=no", url + "lost=stop", [][]string{{"--engine", url + ofServer + "lost=stop", "--listen", "127.0.0.1:0"}}}
}

func unusedAddress(t *testing.T) string {
	addrs, err := ports.Addresses(1)
	succeeds(t, err)
	return addrs[0]
}

// serve starts a server, and does not wait for it.
func (w *wharf) serve(b build, server int) *rig.Process {
	return rig.Start(w.t, fmt.Sprint(b.name, " server ", server), nil, b.pawl, append([]string{"serve", "--app", "orders"}, w.flags[server]...)...)
}

func (w *wharf) serveAll(b build) (servers []*rig.Process) {
	for server := range w.flags {
		servers = append(servers, w.serve(b, server))
	}
	return servers
}

// startWorker does not wait for the worker.
func (w *wharf) startWorker(b build) *rig.Process {
	return rig.Start(w.t, b.name+" worker", nil, b.worker, w.url, b.name, "run")
}

// startAll returns the servers and, behind them, a worker that has joined.
func (w *wharf) startAll(b build) []*rig.Process {
	servers := w.serveAll(b)
	w.await(b, "", "ready")
	worker := w.startWorker(b)
	worker.Line("cargo is hosted")
	return append(servers, worker)
}

// stopAll ends processes in order, the last first.
func stopAll(all []*rig.Process) {
	last := len(all) - 1
	terminate(all[last])
	for _, p := range all[:last] {
		p.Apply(system.Terminate)
	}
	for _, p := range all[:last] {
		p.Wait()
	}
}

func killAll(all []*rig.Process) {
	for _, p := range all {
		p.Kill()
	}
}

// output runs a program to its end.
func (w *wharf) output(program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), rig.Patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	return string(out), err
}

func (w *wharf) command(b build, args ...string) (string, error) {
	return w.output(b.pawl, append(args, "--app", "orders", "--engine", w.url)...)
}

// await repeats a command until it succeeds, and prints a text.
func (w *wharf) await(b build, text string, args ...string) {
	w.t.Helper()
	eventually(w.t, func() error {
		if out, err := w.command(b, args...); err != nil || !strings.Contains(out, text) {
			return fmt.Errorf("the %s pawl %v does not print %q: %w", b.name, args, text, errors.Join(err, errors.New(out)))
		}
		return nil
	})
}

// begin leaves a run that has charged, and waits.
func (w *wharf) begin(b build, id string) {
	w.t.Helper()
	w.await(b, "", "start", "cargo/"+id, `""`)
	w.await(b, "cleared", "questions", "cargo/"+id)
}

// finish ends a run, and checks which releases have performed its steps. A repeated charge would name the release of the shipment.
func (w *wharf) finish(b build, id string, chargedBy build) {
	w.t.Helper()
	w.await(b, "", "offer", "cargo/"+id, "cleared", "true", "--key", "once")
	want := "charge by " + chargedBy.name + ", ship by " + b.name
	if out, err := w.command(b, "start", "cargo/"+id, `""`, "--wait=5m"); err != nil || !strings.Contains(out, want) {
		w.t.Fatalf("the run %s does not end with %q: %v\n%s", id, want, err, out)
	}
}

// hasEnded checks that the actor has counted so many runs, and that there are no further runs.
func (w *wharf) hasEnded(b build, runs int) {
	w.t.Helper()
	eventually(w.t, func() error {
		if out, err := w.command(b, "call", "Tally/all", "Add", "0"); err != nil || !strings.HasSuffix("\n"+out, fmt.Sprintf("\n%d\n", runs)) {
			return fmt.Errorf("the tally is not %d: %w", runs, errors.Join(err, errors.New(out)))
		}
		return nil
	})
	if out, err := w.command(b, "runs", "ls", "-o", "id"); err != nil || strings.Count(out, "cargo/") != runs {
		w.t.Errorf("there are not %d runs: %v\n%s", runs, err, out)
	}
}
