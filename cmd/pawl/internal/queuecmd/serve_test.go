package queuecmd

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// queueHost is a running `pawl queue serve`.
type queueHost struct {
	stop context.CancelFunc
	done chan error
	said string       // the line that it printed when it started
	log  bytes.Buffer // to be read once it has ended
}

// serveQueue runs the command until the test ends, and returns once its socket is there.
func serveQueue(t *testing.T, args ...string) *queueHost {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	s := &queueHost{stop: cancel, done: make(chan error, 1)}
	r, w := io.Pipe()
	c := queueRoot(nil, w, &s.log, append([]string{"serve"}, args...)...)
	go func() {
		err := c.ExecuteContext(ctx)
		w.CloseWithError(err)
		s.done <- err
	}()
	t.Cleanup(cancel)
	line, err := bufio.NewReader(r).ReadString('\n')
	if err != nil || !strings.Contains(line, "control socket") {
		t.Fatalf("serve: %q %v", line, err)
	}
	s.said = line
	go io.Copy(io.Discard, r)
	return s
}

func (s *queueHost) end(t *testing.T) {
	t.Helper()
	s.stop()
	if err := <-s.done; err != nil {
		t.Fatalf("serve: %v\n%s", err, s.log.String())
	}
}

// shortDir returns a directory whose path is short enough for a socket.
func shortDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "q") //nolint:usetesting // t.TempDir may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

func writeFile(t *testing.T, path, text string, mode os.FileMode) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), mode); err != nil {
		t.Fatal(err)
	}
	return path
}

// twoHosts writes a file with two hosts and one queue, and returns its path.
func twoHosts(t *testing.T) string {
	t.Helper()
	dir := shortDir(t)
	addresses, err := ports.Addresses(2)
	if err != nil {
		t.Fatal(err)
	}
	secret := writeFile(t, filepath.Join(dir, "secret"), "0123456789abcdef0123456789abcdef\n", 0o600)
	return writeFile(t, filepath.Join(dir, "file.yaml"), fmt.Sprintf(`
!ChronicleQueueReplicationCfg {
  context: { baseSourcePath: %[1]q, baseSinkPath: %[2]q, secretFile: %[3]q, heartbeatIntervalMs: 100, heartbeatTimeoutMs: 2000 },
  hosts: { one: { hostId: 1, connectUri: %[4]q }, two: { hostId: 2, connectUri: %[5]q } },
  replicaSets: { both: [ one, two ] },
  queues: { orders: { replicaSets: [ both ], masterId: 1, acknowledge: true, strategy: all } }
}`, filepath.Join(dir, "source"), filepath.Join(dir, "sink"), secret, addresses[0], addresses[1]), 0o600)
}

func TestServeSwitchTakeOver(t *testing.T) {
	file := twoHosts(t)
	one := serveQueue(t, "-c", file, "--host", "one", "--cycle-bytes", "65536")
	two := serveQueue(t, "-c", file, "--host", "two", "--cycle-bytes", "65536")
	mustRun := func(want string, args ...string) string {
		t.Helper()
		out, err := inQueue(t, "", append([]string{"replication"}, args...)...)
		if err != nil || !strings.Contains(out, want) {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
		return out
	}
	mustRun("this host is now the source of orders", "takeover", "orders", "-c", file, "--host", "1")
	var status control.Overview
	if err := json.Unmarshal([]byte(mustRun("orders", "status", "-c", file, "--host", "one", "-o", "json")), &status); err != nil {
		t.Fatal(err)
	}
	if status.Host != 1 || len(status.Queues) != 1 || status.Queues[0].Source != 1 || len(status.Queues[0].Hosts) != 2 {
		t.Fatalf("%+v", status)
	}
	mustRun("a take-over needs the promises of 1", "status", "-c", file, "--host", "one")
	for { // until the other host has caught up
		out, err := inQueue(t, "", "replication", "switch", "orders", "--to", "2", "-c", file, "--host", "one", "-o", "json")
		if err == nil {
			var s switched
			if err := json.Unmarshal([]byte(out), &s); err != nil || s.Queue != "orders" || s.Source != 2 {
				t.Fatalf("%v\n%s", err, out)
			}
			break
		}
		if !strings.Contains(err.Error(), "not connected and caught up") {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	mustRun("orders: source host 2", "status", "-c", file, "--host", "two")
	mustRun("host 2 is now the source", "switch", "orders", "--to", "2", "-c", file, "--host", "one") // at a sink, and a second time
	if _, err := inQueue(t, "", "replication", "takeover", "others", "-c", file, "--host", "one"); err == nil || !strings.Contains(err.Error(), "no such queue") {
		t.Fatalf("takeover of a queue that does not exist: %v", err)
	}
	two.end(t)
	mustRun("this host is now the source of orders", "takeover", "orders", "-c", file, "--host", "one")
	one.end(t)
	if _, err := inQueue(t, "", "replication", "status", "-c", file, "--host", "one"); err == nil || !strings.Contains(err.Error(), "is it running") {
		t.Fatalf("status of a stopped host: %v", err)
	}
}

func TestServeMetrics(t *testing.T) {
	file := twoHosts(t)
	one := serveQueue(t, "-c", file, "--host", "one", "--metrics", "127.0.0.1:0")
	_, url, ok := strings.Cut(strings.TrimSpace(one.said), "; metrics ")
	if !ok {
		t.Fatal(one.said)
	}
	for client, want := range map[*http.Client]string{
		owner.Client(nil):  `pawl_queue_role{queue="orders",role="sink"} 1`,
		http.DefaultClient: "this server needs a token",
	} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if err != nil || !strings.Contains(string(b), want) {
			t.Errorf("want %s: %v\n%s", want, err, b)
		}
	}
	one.end(t)
}

// TestTakeOverByForce: the command prints the state of each host, and which entries may be lost.
func TestTakeOverByForce(t *testing.T) {
	file := twoHosts(t)
	two := serveQueue(t, "-c", file, "--host", "two")
	awaitStuck(t, "hosts [1]", func(timeout string) (string, error) {
		return inQueue(t, "", "replication", "takeover", "orders", "--timeout", timeout, "-c", file, "--host", "two")
	})
	two.end(t)
	two = serveQueue(t, "-c", file, "--host", "two")
	out, err := inQueue(t, "", "replication", "takeover", "orders", "--force", "-c", file, "--host", "two")
	if err != nil || !strings.Contains(out, "1     no: entries that counted and that only it has are lost") {
		t.Fatalf("%v\n%s", err, out)
	}
	two.end(t)
}

func TestServeRefuses(t *testing.T) {
	file := twoHosts(t)
	dir := filepath.Dir(file)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	noSecret := strings.Replace(string(text), fmt.Sprintf("secretFile: %q,", filepath.Join(dir, "secret")), "", 1)
	bare := writeFile(t, filepath.Join(dir, "bare.yaml"), noSecret, 0o600)
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"-c", file}, "--host NAME"},
		{[]string{"-c", file, "--host", "three"}, `no host "three"`},
		{[]string{"-c", filepath.Join(dir, "none.yaml"), "--host", "one"}, "no such file"},
		{[]string{"-c", bare, "--host", "one"}, "Insecure"},
	} {
		if _, err := inQueue(t, "", append([]string{"serve"}, c.args...)...); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %v, want %q", c.args, err, c.want)
		}
	}
	if err := errors.Join(os.Chmod(dir, 0o755), os.Chmod(filepath.Join(dir, "secret"), 0o644)); err != nil {
		t.Fatal(err)
	}
	if _, err := inQueue(t, "", "serve", "-c", file, "--host", "one"); err == nil || !strings.Contains(err.Error(), "chmod go=") {
		t.Errorf("a secret that others can read: %v", err)
	}
}

// TestServeRetains: a sink deletes old cycles according to the retention in the file.
func TestServeRetains(t *testing.T) {
	path := twoHosts(t)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const cycle, keep, cycles = 64 << 10, 200_000, 20
	writeFile(t, path, strings.Replace(string(text), "strategy: all", fmt.Sprintf("strategy: all, retain: { bytes: %d }", keep), 1), 0o600)
	two := serveQueue(t, "-c", path, "--host", "two", "--cycle-bytes", strconv.Itoa(cycle))
	file, err := config.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	one, _ := file.Host("one")
	q, _ := file.Queue("orders")
	cfg, err := file.HostConfig(one)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Queues = []replica.QueueConfig{{
		Name: q.Name, Dir: file.Dir(q, one.ID), Replica: file.Replica(q, one.ID), Queue: queue.Config{CycleBytes: cycle},
	}}
	host, err := replica.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	orders := host.Queue(q.Name)
	if _, err := orders.Tenure(ctx); err != nil {
		t.Fatal(err)
	}
	for range cycles * 8 {
		if _, err := orders.Append(ctx, make([]byte, cycle/8)); err != nil {
			t.Fatal(err)
		}
	}
	files := func() int {
		names, err := filepath.Glob(filepath.Join(file.Dir(q, 2), "*.cycle"))
		if err != nil {
			t.Fatal(err)
		}
		return len(names)
	}
	again := time.NewTicker(20 * time.Millisecond) // another process, as in production, would not notify this one
	defer again.Stop()
	for n := files(); n == 0 || n > keep/cycle+3; n = files() {
		select {
		case <-again.C:
		case <-ctx.Done():
			t.Fatalf("the sink keeps %d files of %d", n, cycles)
		}
	}
	if err := host.Close(); err != nil {
		t.Error(err)
	}
	two.end(t)
}
