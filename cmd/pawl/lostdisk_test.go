package main

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/cmd/pawl/internal/serve"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/hosts"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// age runs the hosts in this process, with a short journal, until all have deleted the cycle that
// pick chooses from the names of the present ones.
func (h *trio) age(pick func([]string) string) {
	t, log := h.t, slog.New(slog.DiscardHandler)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	own, err := owner.Make()
	succeeds(t, err)
	for i, addr := range h.addrs {
		l, err := v1.ListenTCP(ctx, addr, "", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		tokens := []string{own.For("hosts"), own.At(l.Addr())}
		host := hosts.New(hosts.Config{
			Hosts: h.addrs, Self: i, Options: engine.Options{App: "orders", Logger: log},
			Token: tokens[0], Server: remote.ServerConfig{App: "orders", Logger: log, Tokens: func() []string { return tokens }},
			Engine: &url.URL{Scheme: "local", Opaque: url.PathEscape(h.data(i)), RawQuery: "checkpoint=2MiB&retain_bytes=0"},
		})
		go serve.Splitter{Host: host.ReceiveHost, Worker: func(c net.Conn) { host.ReceiveWorker(ctx, c) }}.Accept(l)
		running.Go(func() {
			if err := host.Run(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	app, err := pawl.Open(ctx, h.url(), pawl.Config{App: "orders", Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[Account](app)
	if err := app.Start(ctx); err != nil {
		t.Fatal(err)
	}
	cycles, _ := filepath.Glob(filepath.Join(h.dir, "*", "journal", "*.cycle"))
	for i, path := range cycles {
		cycles[i] = filepath.Base(path)
	}
	eventually(t, func() error {
		_, err := pawl.Call(app.Context(ctx), pawl.Actor[*Account]("a"), (*Account).Note, note{"k", strings.Repeat("x", 500_000)})
		if left, _ := filepath.Glob(filepath.Join(h.dir, "*", "journal", pick(cycles))); len(left) > 0 {
			return errors.Join(errors.New("the cycle is not deleted"), err)
		}
		return err
	})
}

// TestHostLosesItsDisk follows the guide: a new host copies a complete journal by itself. If the
// beginning is deleted, it gets the leader's state while callers are answered, or the directory of a standby.
func TestHostLosesItsDisk(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	replace := func(i int) {
		h.hosts[i].Kill()
		if err := os.RemoveAll(h.data(i)); err != nil {
			t.Fatal(err)
		}
	}
	keeps := func(i int) {
		t.Helper()
		eventually(t, func() error {
			if out, exit := command(t, "queue", "replication", "takeover", "journal", "--socket", filepath.Join(h.data(i), "host.sock")); exit != v1.ExitDone {
				return errors.New(out)
			}
			return nil
		})
		h.hosts[i].Line("this process keeps the engine")
		h.leader(2)
		prints(t, v1.ExitDone, "7", "state", "get", "Stock/a", "out", "--engine", h.url())
	}
	h.start(0, 1, 2)
	h.leader(2)
	shelf := spawnPawl(t, "shelf", h.url())
	for range 7 {
		prints(t, v1.ExitDone, "", "call", "Stock/a", "Take", "--engine", h.url())
	}
	quit(t, shelf)
	replace(0) // the first host must not begin a new journal
	h.start(0)
	h.leader(2)
	keeps(0)

	for _, p := range h.hosts {
		p.Apply(system.Terminate)
		p.Wait()
	}
	h.age(slices.Min)
	h.start(0, 1, 2)
	k := h.leader(2)
	lost := (k + 1) % 3
	replace(lost)
	load := startTakers(t, h.url())
	defer load.end()
	h.start(lost)
	h.hosts[lost].Line("received the state of the leader")
	h.leader(2)
	keeps(lost)
	load.after("the new host is the keeper")
	load.end()

	k = h.leader(2)
	lost, standby := (k+1)%3, (k+2)%3
	replace(lost)
	h.hosts[standby].Apply(system.Terminate)
	h.hosts[standby].Wait()
	if err := os.CopyFS(h.data(lost), os.DirFS(h.data(standby))); err != nil {
		t.Fatal(err)
	}
	os.Remove(filepath.Join(h.data(lost), "journal", "replica.promises"))
	h.start(lost, standby)
	h.leader(2)
	keeps(lost)
}
