package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// trio is pawl serve on three hosts, each a process.
type trio struct {
	t     *testing.T
	dir   string
	addrs []string
	query string // of URLs
	args  []string
	hosts [3]*rig.Process

	program string // that start runs; empty: this build
}

func newTrio(t *testing.T, query string, args ...string) *trio {
	t.Helper()
	addrs, err := ports.Addresses(3)
	if err != nil {
		t.Fatal(err)
	}
	return &trio{t: t, dir: t.TempDir(), addrs: addrs, query: query, args: args}
}

func (h *trio) url() string { return "pawl://" + strings.Join(h.addrs, ",") + h.query }

func (h *trio) data(i int) string { return filepath.Join(h.dir, strconv.Itoa(i)) }

func (h *trio) start(which ...int) {
	for _, i := range which {
		args := []string{"serve", "--app", "orders", "--data", h.data(i), "--hosts", strings.Join(h.addrs, ","), "--host", h.addrs[i]}
		h.hosts[i] = rig.Start(h.t, h.addrs[i], nil, cmp.Or(h.program, "pawl"), append(args, h.args...)...)
	}
}

// leader waits until pawl ps shows a leader and so many candidates, and returns the leader.
func (h *trio) leader(candidates int) int {
	h.t.Helper()
	return slices.Index(h.addrs, awaitLeader(h.t, candidates, "--engine", h.url()).Address)
}

// command runs the command line in this process, and returns all that it has printed.
func command(t *testing.T, args ...string) (string, v1.Exit) {
	ctx, cancel := context.WithTimeout(t.Context(), rig.Patience)
	defer cancel()
	var out bytes.Buffer
	exit := run(ctx, args, strings.NewReader(""), &out, &out)
	return out.String(), exit
}

// prints runs the command line, which must end as told and print a text.
func prints(t *testing.T, exit v1.Exit, text string, args ...string) {
	t.Helper()
	if out, got := command(t, args...); got != exit || !strings.Contains(out, text) {
		t.Fatalf("pawl %s: exit %d, want %d and %q:\n%s", strings.Join(args, " "), got, exit, text, out)
	}
}

// eventually asks other processes until they answer as they should.
func eventually(t *testing.T, ask func() error) {
	t.Helper()
	for late := time.After(rig.Patience); ; {
		err := ask()
		if err == nil {
			return
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-late:
			t.Fatal(err)
		}
	}
}

// comesToPrint repeats a command line until it prints a text, and returns all that it has printed.
func comesToPrint(t *testing.T, text string, args ...string) (out string) {
	t.Helper()
	eventually(t, func() error {
		if out, _ = command(t, args...); !strings.Contains(out, text) {
			return fmt.Errorf("pawl %s does not print %q:\n%s", strings.Join(args, " "), text, out)
		}
		return nil
	})
	return out
}

func awaitLeader(t *testing.T, candidates int, flags ...string) (leader v1.Leader) {
	t.Helper()
	eventually(t, func() error {
		out, _ := command(t, append([]string{"ps", "-o", "json"}, flags...)...)
		var ps v1.Workers
		_ = json.Unmarshal([]byte(out), &ps) // an error has no leaders
		leaders, near := 0, 0
		for _, k := range ps.Leaders {
			if k.Role == "keeper" {
				leader, leaders = k, leaders+1
			} else if k.Lag != nil && *k.Lag < 100 {
				near++
			}
		}
		if leaders != 1 || near != candidates {
			return fmt.Errorf("want a keeper and %d candidates: %s", candidates, out)
		}
		return nil
	})
	return leader
}

// takers call stocks, and check that no call fails and each counts once.
type takers struct {
	t     *testing.T
	calls atomic.Int64
	end   func()
}

func startTakers(t *testing.T, engineURL string) *takers {
	t.Helper()
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
	if err != nil {
		t.Fatal(err)
	}
	pawl.Register[Stock](app, pawl.ReadOnly((*Stock).Out))
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	c := &takers{t: t}
	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	for i := range 4 {
		wg.Go(func() {
			for want, pace := 1, time.Tick(5*time.Millisecond); ; want++ {
				got, err := pawl.Call(app.Context(ctx), pawl.Actor[*Stock](strconv.Itoa(i)), (*Stock).Take, pawl.None{})
				if ctx.Err() != nil {
					return
				}
				if err != nil || got != want {
					t.Errorf("stock %d says %d after %d calls: %v", i, got, want, err)
					return
				}
				c.calls.Add(1)
				<-pace
			}
		})
	}
	c.end = func() { stop(); wg.Wait(); app.Close() }
	return c
}

// after waits until calls are answered that began after an event.
func (c *takers) after(event string) {
	c.t.Helper()
	began, upto := time.Now(), c.calls.Load()+12 //nolint:forbidigo // only for the log
	eventually(c.t, func() error {
		if c.calls.Load() < upto && !c.t.Failed() {
			return fmt.Errorf("%s: calls are not answered", event)
		}
		return nil
	})
	c.t.Logf("%s: answers after %v", event, time.Since(began).Round(time.Millisecond)) //nolint:forbidigo // only for the log
}

// TestThreeHosts kills, stops and ends the leader under load.
func TestThreeHosts(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for several elections")
	}
	if runtime.GOOS == "windows" {
		t.Skip("processes cannot be stopped and woken")
	}
	t.Parallel()
	trace := filepath.Join(t.TempDir(), "trace")
	h := newTrio(t, "", "--trace", trace, "--heartbeat-timeout", "10m") // workers must not need it to leave a leader that hangs
	h.start(0, 1, 2)
	k := h.leader(2)
	load := startTakers(t, h.url())
	defer load.end()
	load.after("the start")

	h.hosts[k].Kill()
	load.after("the keeper is killed")
	h.leader(1)
	prints(t, v1.ExitDone, "down       "+h.addrs[k], "ps", "--engine", h.url())
	h.start(k)

	woken := h.leader(2)
	h.hosts[woken].Apply(system.Pause)
	load.after("the keeper is stopped")
	prints(t, v1.ExitDone, "1", "call", "Stock/cli", "Take", "--engine", h.url())
	h.hosts[woken].Apply(system.Resume)
	k = h.leader(2)
	load.after("the old keeper is woken")
	for i, addr := range h.addrs {
		awaitLeader(t, 2, "--engine", h.data(i))
		prints(t, v1.ExitDone, strconv.Itoa(i+2), "call", "Stock/cli", "Take", "--engine", "http://"+addr)
	}

	h.hosts[k].Apply(system.Terminate) // the woken host is needed from here on
	if code := h.hosts[k].Wait(); code != 0 {
		t.Errorf("the keeper ends with %d", code)
	}
	h.hosts[k].Line("the queue is handed over")
	load.after("the keeper has left")

	alone := h.leader(1)
	standby := 3 - k - alone
	h.hosts[standby].Kill()
	eventually(t, func() error { // for a moment the leader does not know that it is alone
		if out, exit := command(t, "ps", "--engine", h.url()); exit == v1.ExitDone {
			return fmt.Errorf("one host of three answers: %s", out)
		}
		return nil
	})
	for _, url := range []string{h.url(), h.data(alone)} {
		prints(t, v1.ExitNobody, "more than half of the hosts must run", "ps", "--engine", url)
	}
	h.start(k, standby)
	load.after("a majority is back")

	for _, p := range h.hosts {
		p.Kill()
	}
	h.start(0, 1, 2)
	load.after("all hosts are killed")

	load.end()
	for _, p := range h.hosts {
		p.Kill()
	}
	if report, err := check.File(trace, check.Options{}); err != nil || report.Lives < 5 {
		t.Errorf("the trace of %d keepers: %v", report.Lives, err)
	}
}

// TestThreeHostsWithSecrets has a token and mutual TLS, and moves the data to three other hosts.
func TestThreeHostsWithSecrets(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	if err := tlstest.Make(dir, "node"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(in("token"), []byte("a token that is long enough"), 0o600); err != nil {
		t.Fatal(err)
	}
	secure := "?ca=" + in("ca.pem") + "&cert=" + in("node.pem") + "&key=" + in("node.key")
	h := newTrio(t, secure+"&token_file="+in("token"),
		"--token-file", in("token"), "--tls-cert", in("node.pem"), "--tls-key", in("node.key"), "--client-ca", in("ca.pem"))
	h.start(0, 1, 2)
	standby := h.data((h.leader(2) + 1) % 3)
	spawnPawl(t, "shelf", h.url())
	prints(t, v1.ExitDone, "1", "call", "Stock/a", "Take", "--engine", h.url())
	for _, c := range []struct{ query, app, want string }{
		{secure, "orders", "the token is missing or wrong"},
		{"", "orders", "this port speaks TLS"},
		{h.query, "other", `belongs to the application "orders"`},
	} {
		_, err := pawl.Open(t.Context(), "pawl://"+strings.Join(h.addrs, ",")+c.query, pawl.Config{App: c.app})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}

	refilled := (h.leader(2) + 1) % 3 // the leader's state comes with the same secrets
	h.hosts[refilled].Kill()
	if err := os.WriteFile(filepath.Join(h.data(refilled), "state-needed"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	h.start(refilled)
	h.hosts[refilled].Line("received the state of the leader")

	awaitLeader(t, 2, "--engine", standby)
	prints(t, v1.ExitDone, "orders", "backup", in("copies"), "--engine", standby)
	next := newTrio(t, "")
	prints(t, v1.ExitDone, "restored", "restore", in("copies"), "--to", "local:"+next.data(0))
	next.start(0, 1, 2)
	spawnPawl(t, "shelf", next.url())
	prints(t, v1.ExitDone, "2", "call", "Stock/a", "Take", "--engine", next.url())
	next.hosts[next.leader(2)].Kill()
	prints(t, v1.ExitDone, "3", "call", "Stock/a", "Take", "--engine", next.url())
}

func TestServeRejectsFlags(t *testing.T) {
	for flags, want := range map[string]string{
		"--hosts a:1,b:1 --host a":              "2 hosts are named",
		"--hosts a:1,b:1,c --host a":            "write HOST:PORT",
		"--hosts a:1,b:1,b:1 --host a":          "named twice",
		"--hosts a:1,a:2,a:3 --host a":          "matches 3 of the hosts",
		"--hosts a:1,b:1,c:1 --host d":          "matches 0 of the hosts",
		"--hosts a:1,b:1,c:1 --durability disk": "it is replicated",
		"--durability replicated":               "need --hosts",
		"--engine kafka://b:1 --data d":         "--data has no effect",
	} {
		prints(t, v1.ExitUsage, want, strings.Fields("serve "+flags)...)
	}
	prints(t, v1.ExitFailed, "give a token", "serve", "--hosts", "a:1,b:1,c:1", "--host", "a")
}

func TestHostsTakeParametersOfTheirEngine(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	for i := range h.hosts {
		h.args = []string{"--engine", "local:" + h.data(i) + "?forget_ids=90d&shards=1&offers_bytes=1"}
		h.start(i)
	}
	h.leader(2)
	comesToPrint(t, "offers_bytes", "offer", "Stock/top", "news", `"more than a byte"`, "--engine", h.url())
}
