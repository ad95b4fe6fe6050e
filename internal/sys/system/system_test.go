package system_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// role is what the test binary does instead of the tests: "child" starts a "grandchild".
const role = "PAWL_SYSTEM_ROLE"

func TestMain(m *testing.M) {
	switch os.Getenv(role) {
	case "":
		os.Exit(m.Run())
	case "child":
		cmd := exec.CommandContext(context.Background(), os.Args[0])
		cmd.Env = append(os.Environ(), role+"=grandchild")
		cmd.Stdout = os.Stdout
		if err := cmd.Start(); err != nil {
			fmt.Fprintln(os.Stdout, err)
		}
	}
	end := make(chan os.Signal, 1)
	signal.Notify(end, syscall.SIGTERM, os.Interrupt)
	fmt.Fprintln(os.Stdout, "ready", os.Getpid())
	<-end
	fmt.Fprintln(os.Stdout, "asked to end")
}

// start starts a child and a grandchild, and returns what they say.
func start(t *testing.T) (g *system.Group, cmd *exec.Cmd, out *bufio.Reader, pids []int) {
	t.Helper()
	cmd = exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), role+"=child")
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout = w
	g, err = system.StartGroup(cmd)
	_ = w.Close()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		g.Kill()
		_ = cmd.Wait()
		_ = r.Close()
	})
	out = bufio.NewReader(r)
	for range 2 {
		var pid int
		if _, err := fmt.Fscanf(out, "ready %d\n", &pid); err != nil {
			t.Fatal(err)
		}
		pids = append(pids, pid)
	}
	return g, cmd, out, pids
}

// rest reads until all who could say something have ended.
func rest(t *testing.T, out *bufio.Reader) string {
	t.Helper()
	var b strings.Builder
	if _, err := out.WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(b.String(), "\r", "")
}

func TestGroupIsAskedToEnd(t *testing.T) {
	platform.NeedCtrlBreak(t)
	g, _, out, _ := start(t)
	g.Terminate()
	if got := rest(t, out); got != "asked to end\nasked to end\n" {
		t.Fatalf("they say %q", got)
	}
}

func TestGroupIsKilledWhilePaused(t *testing.T) {
	g, cmd, out, pids := start(t)
	for _, pid := range pids {
		if err := system.Pause(pid); err != nil {
			t.Fatal(err)
		}
	}
	g.Kill()
	if got := rest(t, out); got != "" {
		t.Fatalf("they say %q", got)
	}
	if cmd.Wait() == nil {
		t.Error("the killed process has the exit code 0")
	}
	if system.Alive(cmd.Process.Pid) || !system.Alive(os.Getpid()) {
		t.Fatal("Alive is wrong")
	}
	if err := system.Kill(cmd.Process.Pid); err != nil {
		t.Fatalf("Kill of a process that has ended: %v", err)
	}
}

func TestPausedProcessGoesOn(t *testing.T) {
	platform.NeedCtrlBreak(t)
	g, cmd, out, _ := start(t)
	if err := system.Pause(cmd.Process.Pid); err != nil {
		t.Fatal(err)
	}
	g.Terminate()
	if got, err := out.ReadString('\n'); err != nil || strings.TrimSpace(got) != "asked to end" { // the grandchild
		t.Fatal(got, err)
	}
	if err := system.Resume(cmd.Process.Pid); err != nil {
		t.Fatal(err)
	}
	if got := rest(t, out); got != "asked to end\n" {
		t.Fatalf("it says %q", got)
	}
}

func TestKillEndsOneProcess(t *testing.T) {
	platform.NeedCtrlBreak(t)
	g, cmd, out, _ := start(t)
	if err := system.Kill(cmd.Process.Pid); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err == nil {
		t.Fatal("it ended well")
	}
	g.Terminate()
	if got := rest(t, out); got != "asked to end\n" {
		t.Fatalf("the grandchild says %q", got)
	}
}

func TestErrorsOfConnections(t *testing.T) {
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := l.Addr().String()
	if _, err := lc.Listen(t.Context(), "tcp", address); !system.InUse(err) || system.Refused(err) {
		t.Fatalf("listening twice: %v", err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := new(net.Dialer).DialContext(t.Context(), "tcp", address); !system.Refused(err) || system.InUse(err) {
		t.Fatalf("nobody listens: %v", err)
	}
}
