//go:build systems

package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/cmd/pawl/internal/doctor"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The tests of this file walk docs/operate/hosts.md.

// stocked starts three hosts and a worker, and takes one from a stock. It returns the leader and the standbys.
func stocked(t *testing.T, args ...string) (h *trio, shelf *rig.Child, k, a, b int) {
	h = newTrio(t, "", args...)
	h.start(0, 1, 2)
	k = h.leader(2)
	shelf = spawnPawl(t, "shelf", h.url())
	h.take(1)
	return h, shelf, k, (k + 1) % 3, (k + 2) % 3
}

func (h *trio) take(want int) {
	h.t.Helper()
	prints(h.t, v1.ExitDone, strconv.Itoa(want), "call", "Stock/a", "Take", "--engine", h.url())
}

func (h *trio) taken(want int) {
	h.t.Helper()
	if out, _ := command(h.t, "state", "get", "Stock/a", "out", "--engine", h.url()); strings.TrimSpace(out) != strconv.Itoa(want) {
		h.t.Fatalf("%d were taken: %s", want, out)
	}
}

func (h *trio) stop(which ...int) {
	for _, i := range which {
		h.hosts[i].Apply(system.Terminate)
		h.hosts[i].Wait()
	}
}

func (h *trio) move(from, to string) {
	h.t.Helper()
	if err := errors.Join(os.RemoveAll(to), os.Rename(from, to)); err != nil {
		h.t.Fatal(err)
	}
}

func (h *trio) replace(i int) {
	h.t.Helper()
	prints(h.t, v1.ExitDone, "The old data is in", "hosts", "replace", "--yes", "--data", h.data(i))
}

// ends waits until a host has ended with an error.
func (h *trio) ends(i int, text string) {
	h.t.Helper()
	h.hosts[i].Line(text)
	if h.hosts[i].Wait() == 0 {
		h.t.Errorf("host %d ends with 0", i)
	}
}

// doctor looks at the directory of a host, and must print a text.
func (h *trio) doctor(i int, text string) {
	h.t.Helper()
	if out, _ := command(h.t, "doctor", "--data", h.data(i), "--engine", h.data(i)); !strings.Contains(out, text) {
		h.t.Fatalf("the doctor does not say %q:\n%s", text, out)
	}
}

func (h *trio) takeOver(i int, flags ...string) {
	h.t.Helper()
	eventually(h.t, func() error {
		args := []string{"queue", "replication", "takeover", "journal", "--socket", filepath.Join(h.data(i), "host.sock")}
		if out, exit := command(h.t, append(args, flags...)...); exit != v1.ExitDone {
			return errors.New(out)
		}
		return nil
	})
}

func TestRunbookOtherList(t *testing.T) {
	t.Parallel()
	h, shelf, _, _, _ := stocked(t)
	quit(t, shelf)
	h.stop(0)
	a := h.addrs
	for _, list := range [][]string{{a[0], a[1], a[2], "127.0.0.1:1"}, {a[1], a[0], a[2]}, {a[0], a[2], a[1]}} {
		prints(t, v1.ExitFailed, "the data belongs to the hosts "+strings.Join(a, ","),
			"serve", "--app", "orders", "--data", h.data(0), "--hosts", strings.Join(list, ","), "--host", a[0])
	}
	h.doctor(0, "--hosts "+strings.Join(a, ","))
	h.start(0)
	h.leader(2)
}

// A host gets a new machine at a new address. The old one boots when the hosts with the newest records are away.
func TestRunbookReplacedMachine(t *testing.T) {
	t.Parallel()
	h, shelf, _, _, _ := stocked(t)
	quit(t, shelf)
	h.hosts[2].Kill()
	old := &trio{t: t, dir: t.TempDir(), addrs: slices.Clone(h.addrs)}
	h.move(h.data(2), old.data(2))
	h.addrs[2] = newTrio(t, "").addrs[0]
	h.start(2)
	for i := range 2 {
		h.leader(2)
		h.stop(i)
		h.start(i)
	}
	h.leader(2)
	shelf = spawnPawl(t, "shelf", h.url())
	h.hosts[1].Kill()
	h.take(2)
	quit(t, shelf)
	h.hosts[0].Kill()
	h.hosts[2].Kill()
	h.start(1)
	for range 2 { // it is told, and it remembers
		old.start(2)
		old.ends(2, "another data directory has replaced this one")
	}
	old.doctor(2, "another data directory has replaced this one")
	h.start(0, 2)
	h.leader(2)
	h.taken(2)
}

// rollBack lets the standby a come back from a snapshot, while b has been away, and only the leader k has the
// last calls. All hosts are down afterwards. It returns the number that was taken.
func (h *trio) rollBack(k, a, b int) (taken int) {
	t, snapshot := h.t, filepath.Join(h.dir, "snapshot")
	h.stop(a)
	if err := os.CopyFS(snapshot, os.DirFS(h.data(a))); err != nil {
		t.Fatal(err)
	}
	h.start(a)
	if h.leader(2) != k {
		t.Skip("the machine is so busy that the keeper has changed")
	}
	h.hosts[b].Kill()
	taken = 2
	h.take(taken)
	promises := filepath.Join(h.data(k), "journal", "replica.promises")
	before, _ := os.ReadFile(promises)
	eventually(t, func() error {
		taken++
		h.take(taken)
		if now, _ := os.ReadFile(promises); bytes.Equal(now, before) {
			return errors.New("the keeper does not store how far the records are committed")
		}
		return nil
	})
	h.hosts[k].Kill()
	h.hosts[a].Kill()
	h.move(snapshot, h.data(a))
	return taken
}

// stopped waits until one of the hosts has stopped after a loss.
func (h *trio) stopped(which ...int) (found int) {
	h.t.Helper()
	eventually(h.t, func() error {
		for _, found = range which {
			if _, err := os.Stat(filepath.Join(h.data(found), "loss")); err == nil {
				return nil
			}
		}
		return fmt.Errorf("none of the hosts %v has stopped", which)
	})
	h.ends(found, "pawl hosts accept-loss")
	return found
}

func TestRunbookWorkerProvesALoss(t *testing.T) {
	t.Parallel()
	h, shelf, k, a, b := stocked(t, "--resume-timeout", "5s")
	taken := h.rollBack(k, a, b)
	h.start(a, b)
	first := h.stopped(a, b)
	h.doctor(first, "has seen record")
	h.start(first)
	h.ends(first, "acknowledged records are missing")

	shelf.Kill()
	h.hosts[a+b-first].Kill()
	h.replace(a)
	h.replace(b)
	h.start(0, 1, 2)
	h.takeOver(k, "--force")
	h.leader(2)
	h.taken(taken)
}

func TestRunbookReturningHostProvesALoss(t *testing.T) {
	t.Parallel()
	h, shelf, k, a, b := stocked(t)
	h.rollBack(k, a, b)
	shelf.Kill()
	h.start(a, b)
	h.leader(1)
	h.start(k)
	for _, i := range []int{a, b} {
		h.stopped(i)
		h.doctor(i, h.addrs[k]+" has them")
	}
	h.stop(k)
	h.replace(k)
	for _, i := range []int{a, b} {
		prints(t, v1.ExitDone, "The loss is recorded", "hosts", "accept-loss", "--data", h.data(i))
	}
	h.start(0, 1, 2)
	h.leader(2)
	h.taken(1)
	h.doctor(a, "an operator accepted the loss")
	comesToPrint(t, "data="+h.data(a), "audit", "--action", "accept-loss", "--status", "done", "--engine", h.url())
	prints(t, v1.ExitDone, `"losses"`, "ps", "-o", "json", "--engine", h.url()) // the source of the metric and the alert
}

func TestRunbookSnapshotRestoredSafely(t *testing.T) {
	t.Parallel()
	h, _, k, a, b := stocked(t)
	taken := h.rollBack(k, a, b)
	h.replace(a)
	h.start(a, b)
	prints(t, v1.ExitNobody, "", "ps", "--engine", h.url())
	h.start(k)
	h.leader(2)
	h.take(taken + 1)
}

func TestRunbookTwoHostsLost(t *testing.T) {
	t.Parallel()
	h, _, k, a, b := stocked(t)
	for _, i := range []int{a, b} {
		h.hosts[i].Kill()
		h.replace(i)
	}
	h.stop(k)
	h.start(0, 1, 2)
	h.takeOver(k, "--force")
	h.leader(2)
	h.take(2)
}

// A standby with a damaged table is found by the doctor, and repairs itself when it reads the table.
func TestRunbookDamagedState(t *testing.T) {
	t.Parallel()
	h, shelf, _, _, _ := stocked(t)
	quit(t, shelf)
	h.stop(0, 1, 2)
	h.age(slices.Min)
	tables, _ := filepath.Glob(filepath.Join(h.data(1), "state", "*.sst"))
	for _, path := range tables {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		b[10] ^= 1
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	h.doctor(1, "is damaged")
	h.doctor(0, "of tables are intact")
	h.start(0, 1, 2)
	spawnPawl(t, "shelf", h.url())
	h.hosts[1].Line("received the state of the leader") // although no call has read the damage
	h.take(2)
	h.leader(2)
	h.doctor(1, "of tables are intact")
	prints(t, v1.ExitFailed, "stop it first", "hosts", "replace", "--data", h.data(1))
	h.takeOver(1)
	h.take(3)
}

// A host that ends soon after its start must not let a rolling upgrade continue.
func TestRunbookReadyNeedsSteadyHosts(t *testing.T) {
	t.Parallel()
	h, _, _, a, _ := stocked(t)
	defer time.AfterFunc(doctor.SteadyFor/4, h.hosts[a].Kill).Stop()
	prints(t, v1.ExitFound, h.addrs[a]+" is down", "ready", "--wait", "3s", "--engine", h.url())
}

// A host is intact, but the others have deleted the journal that it needs.
func TestRunbookLateHost(t *testing.T) {
	t.Parallel()
	h, shelf, _, a, _ := stocked(t)
	quit(t, shelf)
	h.stop(0, 1, 2)
	late := filepath.Join(t.TempDir(), "late")
	if err := os.CopyFS(late, os.DirFS(h.data(a))); err != nil {
		t.Fatal(err)
	}
	h.age(slices.Max)
	h.move(late, h.data(a))
	h.start((a+1)%3, (a+2)%3)
	h.leader(1)
	h.start(a)
	h.hosts[a].Line("received the state of the leader")
	h.leader(2)
	h.takeOver(a)
	h.hosts[a].Line("this process keeps the engine")
	h.taken(1)
}
