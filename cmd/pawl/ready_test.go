package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestReady asks three hosts through a relay.
func TestReady(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	prints(t, v1.ExitNobody, "nobody answers", "ready", "--wait", "0", "--engine", h.url())
	prints(t, v1.ExitUsage, "nats", "ready", "--engine", "nats://host")
	h.start(0, 1, 2)
	relay := rig.Start(t, "relay", nil, "pawl", "serve", "--app", "orders", "--engine", h.url(), "--listen", "127.0.0.1:0")
	at := "--engine=http://" + relay.Line(" tcp=")
	prints(t, v1.ExitDone, "", "ready", at)
	finds(t, "0 of 1 workers host Stock", "ready", at, "--wait", "0", "--replicas", "Stock=1")
	shelf := spawnPawl(t, "shelf", h.url())
	prints(t, v1.ExitDone, "", "ready", at, "--replicas", "Stock=1")

	k := h.leader(2)
	h.hosts[k].Kill()
	finds(t, h.addrs[k]+" is down", "ready", at, "--wait", "0")
	finds(t, h.addrs[k]+" is down", "doctor", at)
	h.start(k)
	prints(t, v1.ExitDone, "", "ready", at)
	quit(t, shelf)
}

// finds repeats a check until it reports a problem with the text.
func finds(t *testing.T, text string, args ...string) {
	t.Helper()
	eventually(t, func() error {
		if out, exit := command(t, args...); exit != v1.ExitFound || !strings.Contains(out, text) {
			return fmt.Errorf("pawl %v: exit %d, want %q:\n%s", args, exit, text, out)
		}
		return nil
	})
}
