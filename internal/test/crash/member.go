package crash

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// Member is a program of a [Cast], in any language. The cast starts it again whenever
// it has ended. The methods may be called concurrently.
type Member struct {
	Name    string
	Command []string // the program and its arguments
	Env     []string // variables that are added to the environment
	// Ready waits until a new process can work. Its context ends with the process. The
	// default waits for the line `ready {"pid":4711}`: see package spawn.
	Ready func(context.Context, *spawn.Process) (spawn.App, error)
	// Needs is a member that must be ready before this one starts. When the cast kills
	// that member, this one may end too.
	Needs *Member
	// MayEnd permits the member to end by itself at any time. Without it, an unplanned
	// exit fails the run.
	MayEnd bool

	state  monitor  // guards the following fields, and Command during a run
	latest *process // nil before the first start
	ready  bool     // latest is ready, and has not been seen to end
}

// process is one start of a member.
type process struct {
	*spawn.Process
	app     spawn.App
	killed  atomic.Bool // the cast has killed it
	stopped atomic.Bool // the cast has asked it to end
}

func (p *process) doomed() bool { return p.killed.Load() || p.stopped.Load() }

const (
	restartDelay = 50 * time.Millisecond // after an exit that the cast did not cause
	closingTime  = 15 * time.Second      // for the children of a process to end when the run is over
)

// Wait waits until the member is ready, and returns the contents of its ready line.
func (m *Member) Wait(ctx context.Context) (spawn.App, error) {
	p, err := m.running(ctx)
	if err != nil {
		return spawn.App{}, err
	}
	return p.app, nil
}

// Kill waits until the member is ready, and ends its process like kill -9. It does not
// wait for the next process.
func (m *Member) Kill(ctx context.Context) error {
	return m.kill(ctx, func(p *process) int { return p.PID() })
}

// KillApp is like Kill, but hits the process named in the ready line, such as the
// application under pawl run. The member's own process must then end by itself.
func (m *Member) KillApp(ctx context.Context) error {
	return m.kill(ctx, func(p *process) int { return p.app.PID })
}

func (m *Member) kill(ctx context.Context, pidOf func(*process) int) error {
	p, err := m.running(ctx)
	if err != nil {
		return err
	}
	pid := pidOf(p)
	if pid <= 0 { // the system would signal a whole group
		return fmt.Errorf("%s has reported no process id in a ready line", m.Name)
	}
	p.killed.Store(true)
	return system.Kill(pid)
}

// Replace asks the member to end, starts it with the given command from now on, and
// waits until it is ready again. The old process must exit with status 0.
func (m *Member) Replace(ctx context.Context, command []string) error {
	m.state.update(func() { m.Command = command })
	p, err := m.running(ctx)
	if err != nil {
		return err
	}
	p.stopped.Store(true)
	p.Stop()
	_, err = m.running(ctx)
	return err
}

// running waits for a process that is ready, and that the cast has not begun to end.
func (m *Member) running(ctx context.Context) (p *process, err error) {
	err = m.state.await(ctx, func() bool {
		p = m.latest
		return m.ready && !p.doomed()
	})
	return p, err
}

// keep keeps the member running until ctx ends, or returns an error that fails the run.
func (m *Member) keep(ctx context.Context, log io.Writer) error {
	for ctx.Err() == nil {
		if err := m.live(ctx, log); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// live runs one process of the member, and returns an error if its end was not planned.
func (m *Member) live(ctx context.Context, log io.Writer) (err error) {
	var needed *process
	if m.Needs != nil {
		if needed, err = m.Needs.running(ctx); err != nil {
			return err
		}
	}
	var command []string
	m.state.read(func() { command = m.Command })
	p := new(process)
	if p.Process, err = spawn.Start(m.Name, m.Env, command[0], command[1:]...); err != nil {
		return err
	}
	m.state.update(func() { m.latest = p })
	err = m.follow(ctx, p)
	p.bury(ctx)
	output := p.Output()
	fmt.Fprintf(log, "--- %s, process %d, exit status %d\n%s\n", m.Name, p.PID(), p.ExitCode(), output)
	switch {
	case strings.Contains(output, raceReport):
		return fmt.Errorf("the race detector found something in %s:\n%s", m.Name, output)
	case err != nil:
		return err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case p.killed.Load(), p.stopped.Load() && p.ExitCode() == 0:
		return nil
	case m.MayEnd, needed != nil && needed.doomed():
		Pause(ctx, restartDelay)
		return nil
	}
	return fmt.Errorf("%s has ended unexpectedly, with exit status %d:\n%s", m.Name, p.ExitCode(), output)
}

// follow marks the member as ready while it is, until the process or ctx ends. It kills
// a process that fails to become ready but continues running, and returns that failure.
func (m *Member) follow(ctx context.Context, p *process) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		<-p.Done()
		cancel()
	}()
	if m.Ready != nil {
		p.app, err = m.Ready(ctx, p.Process)
	} else {
		p.app, err = p.Ready(ctx)
	}
	if err != nil {
		if !Pause(ctx, time.Second) { // the output of a dying process ends before its exit is seen
			return nil
		}
		p.KillGroup()
		return fmt.Errorf("%s does not become ready: %w", m.Name, err)
	}
	m.state.update(func() { m.ready = true })
	<-ctx.Done()
	m.state.update(func() { m.ready = false })
	return nil
}

// bury waits until the process and its children have ended. During a run the children
// must end by themselves; when ctx ends, bury kills them.
func (p *process) bury(ctx context.Context) {
	select {
	case <-p.Silent():
		select {
		case <-p.Done():
			return
		case <-ctx.Done():
		}
	case <-ctx.Done():
	}
	p.KillGroup()
	select {
	case <-p.Silent():
	case <-time.After(closingTime):
	}
}

// describe returns the state of the member and its latest output, for the report of a stall.
func (m *Member) describe() string {
	var p *process
	var ready bool
	m.state.read(func() { p, ready = m.latest, m.ready })
	if p == nil {
		return "--- " + m.Name + " has not started"
	}
	state := "is not ready"
	if p.doomed() {
		state = "was told to end, but it or one of its children is still running"
	} else if ready {
		state = "is ready"
	}
	lines := strings.Split(p.Output(), "\n")
	return fmt.Sprintf("--- %s %s\n%s", m.Name, state, strings.Join(lines[max(0, len(lines)-20):], "\n"))
}
