//go:build systems

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// unmount hides the content of a data directory, as a disk does that is not mounted.
func unmount(t *testing.T, dir string) { succeeds(t, os.Rename(dir, dir+".disk")) }

// mount undoes unmount, and hides what was written meanwhile.
func mount(t *testing.T, dir string) {
	succeeds(t, os.RemoveAll(dir))
	succeeds(t, os.Rename(dir+".disk", dir))
}

func startShelf(t *testing.T, engineURL string) *rig.Process {
	p := rig.Start(t, "shelf", nil, "shelf", engineURL)
	p.Line("ready")
	return p
}

// take makes calls that are acknowledged.
func take(t *testing.T, engineURL string, calls int) {
	t.Helper()
	for range calls {
		prints(t, v1.ExitDone, "", "call", "Stock/a", "Take", "--engine", engineURL, "--app", "orders")
	}
}

// refuses checks that a worker does not join an engine with other data, and that both say so.
func refuses(t *testing.T, worker *rig.Process, engineURL string) {
	t.Helper()
	worker.Line("different data than this process worked with")
	out := comesToPrint(t, "workers that worked with different data before refuse this engine", "doctor", "--engine", engineURL, "--app", "orders")
	if ps, _ := command(t, "ps", "--engine", engineURL, "--app", "orders"); strings.Contains(ps, "Stock") {
		t.Errorf("the worker has joined:\n%s\n%s", ps, out)
	}
}

func TestServerStartsWithoutItsDisk(t *testing.T) {
	t.Parallel()
	addrs, err := ports.Addresses(1)
	succeeds(t, err)
	data, url := filepath.Join(t.TempDir(), "data"), "pawl://"+addrs[0]
	serve := func() *rig.Process {
		return rig.Start(t, "server", nil, "pawl", "serve", "--app", "orders", "--data", data, "--listen", addrs[0])
	}
	server := serve()
	worker := startShelf(t, url+"?rejoin=2s") // it waits for its data beyond that time
	take(t, url, 3)
	server.Kill()
	unmount(t, data)
	server = serve()
	refuses(t, worker, url)
	worker.Line("joining it again")
	worker.Line("joining it again")
	server.Kill()
	mount(t, data)
	serve().Line(" tcp=")
	prints(t, v1.ExitDone, "4", "call", "Stock/a", "Take", "--engine", url)
}

func TestHostsStartWithoutTheirDisks(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	h.start(0, 1, 2)
	h.leader(2)
	worker := startShelf(t, h.url())
	take(t, h.url(), 3)
	for i, p := range h.hosts {
		p.Kill()
		unmount(t, h.data(i))
	}
	h.start(0, 1, 2)
	h.leader(2)
	refuses(t, worker, h.url())

	for i := range h.hosts { // the first real directory meets two of the empty application
		h.hosts[i].Kill()
		mount(t, h.data(i))
		if h.start(i); i == 0 {
			comesToPrint(t, "no history in common", "doctor", "--engine", h.url(), "--data", h.data(0))
		}
	}
	h.leader(2)
	prints(t, v1.ExitDone, "4", "call", "Stock/a", "Take", "--engine", h.url())
}

func TestDatabaseStartsWithoutItsDisk(t *testing.T) {
	t.Parallel()
	pg := rig.Postgres(t, "")
	serve := func() *rig.Process {
		p := rig.Start(t, "keeper", nil, "pawl", "serve", "--app", "orders", "--engine", pg.URL()+"?lost=accept", "--listen", "127.0.0.1:0")
		p.Line("/ui/ tcp=")
		return p
	}
	rename := func(from, to string) {
		postgresTool(t, "psql", nil, "--set=ON_ERROR_STOP=1", "-c", "ALTER SCHEMA "+from+" RENAME TO "+to, pg.URL())
	}
	server := serve()
	worker := startShelf(t, pg.URL()+"?keeper=no&lost=accept")
	take(t, pg.URL(), 3)
	worker.Apply(system.Pause)
	server.Kill()
	rename("pawl", "disk")
	postgresTool(t, "psql", nil, "-c", "CREATE SCHEMA pawl", pg.URL()) // an empty disk would not show the renamed schema
	// As after a restart of the database, the paused worker has no connection, and so no lock that would hold the new server back.
	postgresTool(t, "psql", nil, "-c", "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND datname = 'postgres'", pg.URL())
	serve()
	worker.Apply(system.Resume)
	refuses(t, worker, pg.URL())
}

// behind returns a trio, stopped, whose third host lacks acknowledged records that the first two have.
func behind(t *testing.T) *trio {
	h := newTrio(t, "")
	h.start(0, 1, 2)
	h.leader(2)
	worker := startShelf(t, h.url())
	take(t, h.url(), 2)
	h.hosts[2].Kill()
	take(t, h.url(), 5)
	worker.Kill()
	h.hosts[0].Kill()
	h.hosts[1].Kill()
	return h
}

// The first host is dead. The second one, which alone has all records, starts once on an empty directory.
func TestEmptyDirectoryBarsNothing(t *testing.T) {
	t.Parallel()
	h := behind(t)
	unmount(t, h.data(1))
	h.start(1, 2)
	out := comesToPrint(t, h.addrs[1]+" has a new data directory", "doctor", "--engine", h.url(), "--data", h.data(2))
	if strings.Contains(out, "deadline exceeded") || strings.Contains(out, "--force") {
		t.Errorf("the doctor misleads:\n%s", out)
	}
	h.hosts[1].Kill()
	mount(t, h.data(1))

	prints(t, v1.ExitUsage, "records more than "+h.addrs[2], "hosts", "replace", "--data", h.data(1))
	prints(t, v1.ExitUsage, "records more than "+h.addrs[2], "queue", "replication", "repair", "--always", filepath.Join(h.data(1), "journal"))
	h.start(1)
	h.leader(1)
	prints(t, v1.ExitDone, "7", "state", "get", "Stock/a", "out", "--engine", h.url())
}

// The third host is elected, and cannot get the promises of the others, whose disks are lost.
func TestForceDuringAnElection(t *testing.T) {
	t.Parallel()
	h := behind(t)
	unmount(t, h.data(0))
	unmount(t, h.data(1))
	h.start(0, 1, 2)
	h.hosts[2].Line("this host is elected, and takes over")
	prints(t, v1.ExitDone, "now the source", "queue", "replication", "takeover", "journal", "--force", "--socket", filepath.Join(h.data(2), "host.sock"))
	h.leader(2)
}

// The second host comes back from a snapshot, and elects a leader with the third one, which is behind.
func TestDoctorOnTheHostWithTheMissingRecords(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	h.start(0, 1, 2)
	h.leader(2)
	h.hosts[2].Kill()
	h.hosts[1].Kill()
	succeeds(t, os.CopyFS(h.data(1)+".disk/journal", os.DirFS(h.data(1)+"/journal")))
	h.start(1)
	worker := startShelf(t, h.url())
	take(t, h.url(), 20)
	worker.Kill()
	h.hosts[0].Apply(system.Terminate) // it notes that all of its records are committed
	h.hosts[0].Wait()
	h.hosts[1].Kill()
	mount(t, h.data(1))
	h.start(1, 2)
	h.leader(1)
	h.start(0)
	eventually(t, func() error {
		if stopped, _ := filepath.Glob(h.dir + "/[12]/loss"); len(stopped) < 2 {
			return fmt.Errorf("only these hosts have stopped: %v", stopped)
		}
		return nil
	})
	out := comesToPrint(t, "this host has acknowledged records that", "doctor", "--engine", h.url(), "--data", h.data(0))
	if strings.Contains(out, "deadline exceeded") {
		t.Errorf("the doctor misleads:\n%s", out)
	}
}

func TestAScriptSetsNoDataAsideThatItCannotCompare(t *testing.T) {
	t.Parallel()
	prints(t, v1.ExitUsage, "no host answers", "hosts", "replace", "--data", behind(t).data(0))
}
