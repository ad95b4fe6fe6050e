//go:build systems

package main

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestOneURL gives the same URL of a real Kafka and Redis to pawl serve, a program and the commands.
func TestOneURL(t *testing.T) {
	t.Parallel()
	redis := strings.Replace(rig.Redis(t, "--requirepass", password).URL(), "//", "//:"+password+"@", 1)
	u := "kafka://" + rig.Kafka(t, 1).Brokers() + "?single=yes&redis=" + redis
	operate := func(exit v1.Exit, want string, args ...string) {
		t.Helper()
		out, got := command(t, append(args, "--engine", u, "--app", "orders")...)
		if got != exit || !strings.Contains(out, want) || strings.Contains(out, password) {
			t.Fatalf("pawl %v: exit %d, want %d and %q, and no password:\n%s", args, got, exit, want, out)
		}
		t.Log(out)
	}
	keeps := func(pid, candidates int) {
		t.Helper()
		if k := awaitLeader(t, candidates, "--engine", u, "--app", "orders"); !strings.Contains(k.Worker, "-"+strconv.Itoa(pid)+"-") {
			t.Errorf("the keeper is %+v, want process %d", k, pid)
		}
	}
	operate(v1.ExitNobody, "--app NAME", "ps")

	server := rig.Start(t, "server", nil, "pawl", "serve", "--app", "orders", "--engine", u, "--listen", "127.0.0.1:0")
	addr := server.Line("/ui/ tcp=")
	program := spawnPawl(t, "shelf", u)
	keeps(server.PID(), 1)
	operate(v1.ExitDone, "  lag ", "ps")
	operate(v1.ExitDone, "1", "call", "Stock/a", "Take")
	prints(t, v1.ExitDone, "2", "call", "Stock/a", "Take", "--engine", "http://"+addr)
	operate(v1.ExitDone, "Stock/a", "invocations", "ls")
	operate(v1.ExitDone, "Stock/a", "events")
	copies := filepath.Join(t.TempDir(), "copies")
	operate(v1.ExitDone, "orders", "backup", copies)
	operate(v1.ExitDone, "restored", "restore", copies, "--to", u+"&topic=other")

	server.Kill()
	keeps(program.PID(), 0)
	operate(v1.ExitDone, "2", "state", "get", "Stock/a", "out")
	quit(t, program)
	operate(v1.ExitNobody, "the engine has no leader", "ps") // and the command does not either
}

// The application is the leader, so each of its lives is another.
func TestErasureOnPostgreSQL(t *testing.T) {
	t.Parallel()
	erasureOutlastsItsLeader(t, rig.Postgres(t, "").URL(), func() {})
}
