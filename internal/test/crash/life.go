package crash

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Event is a line that a child has written.
type Event struct {
	Kind  string // ready, sent, again, answered, at, end
	Unit  int    // of sent, again and answered
	Point string // of at
}

// Life is one child process. Its methods must be called on one goroutine.
type Life struct {
	// Events delivers the child's lines, and is closed after the last one. It is not
	// buffered: a child blocks unless its events are read.
	Events <-chan Event
	Name   string // set by the caller of Start if there are several hosts

	process *spawn.Child
	stderr  *tail
}

// Start starts this program again, with a job. The child is killed when ctx ends.
func Start(ctx context.Context, job Job) (*Life, error) {
	text, err := json.Marshal(job)
	if err != nil {
		return nil, fmt.Errorf("start child: %w", err)
	}
	cmd := spawn.Command(ctx, role, string(text))
	stderr := &tail{}
	cmd.Stderr = stderr
	p, err := spawn.StartChild(cmd)
	if err != nil {
		return nil, err
	}
	events := make(chan Event)
	go read(p, events)
	return &Life{Events: events, process: p, stderr: stderr}, nil
}

// Begin starts the work of a standby, with the lowest unit without an answer. If the
// child has ended, Wait returns the reason.
func (l *Life) Begin(from int) error {
	if _, err := fmt.Fprintf(l.process.In, "from %d\n", from); err != nil && !errors.Is(err, syscall.EPIPE) {
		return fmt.Errorf("tell child %d to begin: %w", l.process.PID(), err)
	}
	return nil
}

// Kill ends the process like kill -9. The lines that it has written before can still be
// read from Events, which must be read to the end before Wait.
func (l *Life) Kill() error {
	return l.process.Signal(os.Kill)
}

// Dump makes the process end with the stacks of its goroutines on standard error, and
// kills it if it has not ended after the grace period.
func (l *Life) Dump(grace time.Duration) {
	_ = l.process.Signal(syscall.SIGQUIT) // it may have ended already
	time.AfterFunc(grace, func() { _ = l.Kill() })
}

// Wait returns when the process has ended, after Events was closed. The error contains
// the end of its standard error.
func (l *Life) Wait() error {
	if err := l.process.Wait(); err != nil {
		return fmt.Errorf("child %d: %w\n%s", l.process.PID(), err, l.stderr)
	}
	return nil
}

// raced reports whether the child was built with the race detector, and that has
// reported a race.
func (l *Life) raced() bool { return strings.Contains(l.stderr.String(), raceReport) }

// raceReport begins a report of the race detector.
const raceReport = "WARNING: DATA RACE"

// read turns lines into events. It ends when the child has closed the pipe.
func read(p *spawn.Child, events chan<- Event) {
	defer close(events)
	for line := range p.Lines {
		kind, rest, _ := strings.Cut(line, " ")
		e := Event{Kind: kind, Point: rest}
		if n, err := strconv.Atoi(rest); err == nil {
			e.Unit = n
		}
		events <- e
	}
}

// tail stores the beginning and the end of the text written to it.
type tail struct {
	mu   sync.Mutex
	text []byte
}

const tailBegin, tailLimit = 16 << 10, 64 << 10

func (t *tail) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, b...)
	if over := len(t.text) - tailLimit; over > 0 {
		t.text = append(t.text[:tailBegin], t.text[tailBegin+over:]...)
	}
	return len(b), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.text)
}
