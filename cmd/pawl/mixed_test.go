//go:build systems

package main

import (
	"maps"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The messages of a process about another release. Release 0.10 has only one message for all mismatches of a handshake.
const (
	meetsOlder   = "an older release of Pawl"
	meetsAnother = "bring both to the same release"
)

// TestMixedReleases lets the processes of the real release 0.10 and of this build meet, in both directions.
func TestMixedReleases(t *testing.T) {
	t.Parallel()
	older, newer := oldAndNewBuilds(t)
	all := maps.Clone(wharves)
	all["relay"] = func(t *testing.T) *wharf { // nobody listens at the address of the leader
		return sharedWharf(t, rig.Postgres(t, "").URL()+"?", "listen="+unusedAddress(t)+"&advertise="+unusedAddress(t)+"&")
	}
	for name, newWharf := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWharf(t)
			worker := w.waitForOlderLeader(older, newer)
			worker.Line("cargo is hosted")
			if name == "relay" {
				w.await(newer, `"relayed": true`, "ps", "-o", "json")
			}
			w.refuseOlderProcesses(older, newer)
			w.finish(newer, "before", older)
			w.finish(newer, "beside", older)
			w.hasEnded(newer, 2)
		})
	}
	t.Run("host among hosts", func(t *testing.T) {
		t.Parallel()
		wharves["hosts"](t).mixHosts(older, newer)
	})
}

func (w *wharf) isShared() bool { return w.flags[0][0] == "--engine" }

// waitForOlderLeader starts new processes while the old ones work, and then stops the old ones. It returns the new worker.
func (w *wharf) waitForOlderLeader(older, newer build) *rig.Process {
	old := w.startAll(older)
	w.begin(older, "before")
	worker := w.startWorker(newer)
	worker.Line(meetsOlder)
	if w.isShared() {
		w.serve(newer, 0).Line(meetsOlder)
	}
	w.refusesCommand(newer, meetsOlder)
	w.begin(older, "beside")
	stopAll(old)
	if !w.isShared() { // else the standby takes over
		w.serveAll(newer)
	}
	return worker
}

func (w *wharf) refuseOlderProcesses(older, newer build) {
	w.await(newer, "", "ready")
	w.isRefused(w.startWorker(older))
	if !w.isShared() {
		w.refusesCommand(older, meetsOlder)
		return
	}
	w.isRefused(w.serve(older, 0))
	w.refusesCommand(older, meetsAnother)
}

func (w *wharf) isRefused(p *rig.Process) {
	w.t.Helper()
	p.Line(meetsAnother)
	if strings.Contains(w.url, "shards=") { // such a process keeps trying each shard
		p.Kill()
	} else if p.Wait() == 0 {
		w.t.Error("a process that was refused has ended without an error")
	}
}

// refusesCommand tries to start a run, which hasEnded would count.
func (w *wharf) refusesCommand(b build, why string) {
	w.t.Helper()
	if out, err := w.command(b, "start", "cargo/refused", `""`); err == nil || !strings.Contains(out, why) {
		w.t.Fatalf("the %s command is not refused with %q: %v\n%s", b.name, why, err, out)
	}
}

// mixHosts puts a new host among old ones, and then an old host among new ones.
func (w *wharf) mixHosts(older, newer build) {
	all := w.startAll(older)
	w.begin(older, "before")
	terminate(all[0])
	alone := w.serve(newer, 0)
	alone.Line(meetsOlder)
	all[1].Line(meetsAnother)
	w.begin(older, "beside")
	terminate(alone)

	all[0] = w.serve(older, 0) // the meeting has left its directory to that release
	all[0].Line("a connection is established")
	terminate(all[1])
	w.finish(older, "before", older) // which needs host 0
	terminate(all[3])
	terminate(all[0])

	all[0], all[1] = w.serve(newer, 0), w.serve(newer, 1)
	all[2].Line(meetsAnother)
	w.startWorker(newer).Line("cargo is hosted")
	w.url = strings.TrimSuffix(w.url, ","+w.flags[2][len(w.flags[2])-1]) // the commands would also find the old host
	w.finish(newer, "beside", older)
	w.begin(newer, "without")

	terminate(all[2])
	w.serve(newer, 2).Line("a connection is established")
	terminate(all[0])
	w.finish(newer, "without", newer) // which needs host 2
	w.hasEnded(newer, 3)
}
