package rig

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// Patience is how long a test waits for another process to say or do something. Its only purpose is to end a test that hangs.
// Beside other suites a process may get a twentieth of a processor, and a Java server then takes minutes to start.
const Patience = 6 * time.Minute

// App describes an application that has reported that it is ready.
type App = spawn.App

// Process is a spawn.Process of a test, which fails where the process does. It is
// killed at the end of the test, with all processes that it has started and that are
// still of its group.
type Process struct {
	t testing.TB
	p *spawn.Process
}

// Start starts a command; name identifies it in logs. Env is added to the environment.
func Start(t testing.TB, name string, env []string, command string, args ...string) *Process {
	t.Helper()
	p, err := spawn.Start(name, env, command, args...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		p.KillGroup() // nothing may be left of it
		<-p.Silent()
		if t.Failed() {
			t.Logf("%s:\n  %s", name, strings.ReplaceAll(p.Output(), "\n", "\n  "))
		}
	})
	return &Process{t, p}
}

// patient is a context for waiting.
func (p *Process) patient() (context.Context, context.CancelFunc) {
	return context.WithTimeout(p.t.Context(), Patience)
}

// Line waits for a line that contains part, and returns the rest of the line.
func (p *Process) Line(part string) string {
	p.t.Helper()
	ctx, cancel := p.patient()
	defer cancel()
	rest, err := p.p.Line(ctx, part)
	if err != nil {
		p.t.Fatal(err)
	}
	return rest
}

// Ready waits for the line of an application that says that it is.
func (p *Process) Ready() App {
	p.t.Helper()
	ctx, cancel := p.patient()
	defer cancel()
	a, err := p.p.Ready(ctx)
	if err != nil {
		p.t.Fatal(err)
	}
	return a
}

// Listening waits until the process takes connections at a Unix socket or a TCP address.
func (p *Process) Listening(socket string) {
	p.t.Helper()
	ctx, cancel := p.patient()
	defer cancel()
	if err := p.p.Listening(ctx, socket); err != nil {
		p.t.Fatal(err)
	}
}

// PID returns the process id of the command itself.
func (p *Process) PID() int { return p.p.PID() }

// Apply calls a function of package system, such as system.Pause, on the command's process.
func (p *Process) Apply(do func(pid int) error) {
	p.t.Helper()
	if err := do(p.PID()); err != nil {
		p.t.Error(err)
	}
}

// Kill ends the command as kill -9 does, and nothing else of its group.
func (p *Process) Kill() {
	p.t.Helper()
	p.p.Kill()
	p.Wait()
}

// Wait waits for the end of the command and returns its exit code, -1 if a signal
// ended it.
func (p *Process) Wait() int {
	p.t.Helper()
	select {
	case <-p.Done():
	case <-time.After(Patience):
		p.t.Fatalf("process %d has not ended within %v", p.PID(), Patience)
	}
	return p.p.ExitCode()
}

// Done is closed when the command has ended.
func (p *Process) Done() <-chan struct{} { return p.p.Done() }

// Gone waits until there is no process with this id, and logs how long that took: on a busy
// machine it may take seconds. A zombie counts as gone.
func Gone(t testing.TB, pid int) {
	t.Helper()
	began := time.Now()
	for system.Alive(pid) {
		if time.Since(began) > Patience {
			t.Fatalf("process %d lives on after %v", pid, Patience)
		}
		<-time.After(5 * time.Millisecond) // nobody tells of the end of a grandchild
	}
	t.Logf("process %d was gone after %v", pid, time.Since(began))
}
