package leadertest

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

const (
	poll     = 5 * time.Millisecond
	patience = 2 * time.Minute
	callers  = 4
)

// Site is an application under load. Its candidates are child processes. The process of the test, which is never
// the leader, calls counters all the time, and fails the test if a call fails, is lost or counts twice.
type Site struct {
	App *pawl.App // of the test's process

	t         *testing.T
	url, dir  string
	processes map[string]*spawn.Process

	calling sync.WaitGroup
	pausing atomic.Bool
	ended   sessionEnd // of the test's process
	counts  [callers]atomic.Int64
}

// Open starts a number of candidates on an empty engine, and the callers. The URL has parameters already; it gets
// those for a trace and for frequent checkpoints.
func Open(t *testing.T, engineURL string, candidates int) *Site {
	t.Helper()
	s := newSite(t, engineURL)
	for range candidates {
		s.Start("")
	}
	s.join()
	return s
}

func newSite(t *testing.T, engineURL string) *Site {
	s := &Site{t: t, dir: t.TempDir(), processes: map[string]*spawn.Process{}}
	s.url = engineURL + "&checkpoint=32KiB&trace=" + url.QueryEscape(s.trace())
	t.Cleanup(func() {
		s.calling.Wait()
		for name, p := range s.processes {
			if p.Kill(); t.Failed() {
				t.Logf("process %s:\n%s", name, p.Output())
			}
		}
	})
	return s
}

func (s *Site) trace() string { return filepath.Join(s.dir, "trace") }

// Must fails the test if there is an error.
func (s *Site) Must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *Site) join() {
	s.t.Helper()
	s.connect()
	s.Resume()
	s.Works()
}

func (s *Site) connect() {
	s.t.Helper()
	app, err := pawl.Open(s.t.Context(), s.url+"&keeper=no", pawl.Config{App: App, Component: "caller", Logger: slog.New(slog.NewTextHandler(io.MultiWriter(s.t.Output(), &s.ended), nil))})
	s.Must(err)
	s.t.Cleanup(func() { _ = app.Close() }) // the engine may be gone
	pawl.Register[Counter](app)
	s.Must(app.Start(s.t.Context()))
	s.App = app
}

// Start starts a candidate with further parameters, each behind "&", and waits until it has joined.
func (s *Site) Start(parameters string) *spawn.Process { return s.start(parameters, "") }

func (s *Site) start(parameters, fault string) *spawn.Process {
	s.t.Helper()
	name := fmt.Sprint("p", len(s.processes)+1)
	p, err := spawn.Start(name, nil, os.Args[0], spawn.Arguments("candidate", s.url+parameters, s.dir, name, fault)...)
	s.Must(err)
	s.processes[name] = p
	ctx, stop := context.WithTimeout(s.t.Context(), patience)
	defer stop()
	_, err = p.Line(ctx, "started")
	s.Must(err)
	return p
}

// Leader returns the process that has taken over last.
func (s *Site) Leader() *spawn.Process { return s.processes[s.leaderName()] }

func (s *Site) leaderName() string {
	var name []byte
	s.Await("a keeper", func() bool {
		name, _ = os.ReadFile(filepath.Join(s.dir, "keeper")) // it is empty while it is written
		return len(name) > 0
	})
	return string(name)
}

// Await waits until a condition holds.
func (s *Site) Await(what string, holds func() bool) {
	s.t.Helper()
	for began := time.Now(); !holds(); time.Sleep(poll) {
		if s.t.Failed() || time.Since(began) > patience {
			s.t.Fatalf("gave up waiting for %s", what)
		}
	}
}

// Logs waits until a candidate has logged a text.
func (s *Site) Logs(text string) {
	s.t.Helper()
	s.Await(strconv.Quote(text), func() bool {
		for _, p := range s.processes {
			if strings.Contains(p.Output(), text) {
				return true
			}
		}
		return false
	})
}

// Add adds one to a counter.
func (s *Site) Add(id string, options ...pawl.CallOption) (int, error) {
	return pawl.Call(s.App.Context(s.t.Context()), pawl.Actor[*Counter](id), (*Counter).Add, 1, options...)
}

// Counts requires that Add returns a value.
func (s *Site) Counts(id string, want int, options ...pawl.CallOption) {
	s.t.Helper()
	if got, err := s.Add(id, options...); (err != nil || got != want) && s.t.Context().Err() == nil {
		s.t.Errorf("counter %s is %d, want %d: %v", id, got, want, err)
	}
}

// Remembers requires that the index has the value of a counter, and that journal and history have all its calls.
func (s *Site) Remembers(id string, value int) {
	s.t.Helper()
	ctx, found, calls := s.App.Context(s.t.Context()), false, 0
	for counter, err := range pawl.Find[*Counter](ctx, "n", value) {
		s.Must(err)
		found = found || counter.Ref.ID == id
	}
	for _, err := range s.App.Admin().Invocations(ctx, pawl.Query{ID: id, Method: "Add"}) {
		s.Must(err)
		calls++
	}
	if !found || calls != value {
		s.t.Errorf("counter %s is %d: %d calls are kept; found by its value: %v", id, value, calls, found)
	}
}

// Stamp calls Counter.Stamp.
func (s *Site) Stamp(id string) Stamp {
	s.t.Helper()
	stamp, err := pawl.Call(s.App.Context(s.t.Context()), pawl.Actor[*Counter](id), (*Counter).Stamp, pawl.None{})
	s.Must(err)
	return stamp
}

// Resume starts the callers again after Pause.
func (s *Site) Resume() {
	s.pausing.Store(false)
	for i := range s.counts {
		s.calling.Go(func() {
			for !s.pausing.Load() && !s.t.Failed() && s.t.Context().Err() == nil {
				s.Counts(strconv.Itoa(i), int(s.counts[i].Load())+1)
				s.counts[i].Add(1)
				time.Sleep(poll) // leaves the processors to the servers
			}
		})
	}
}

// Pause stops the callers after their current calls.
func (s *Site) Pause() {
	s.pausing.Store(true)
	s.calling.Wait()
}

// Works waits until each caller has had enough further answers for a checkpoint.
func (s *Site) Works() {
	s.t.Helper()
	var goal [callers]int64
	for i := range goal {
		goal[i] = s.counts[i].Load() + 60
	}
	for i := range goal {
		s.Await("answers", func() bool { return s.counts[i].Load() >= goal[i] })
	}
}

// Check requires that the application still works, ends it, and checks its trace against the semantics.
func (s *Site) Check() {
	s.t.Helper()
	s.Works()
	s.Pause()
	s.Must(s.App.Close())
	last := s.Leader()
	for _, p := range s.processes {
		if p != last {
			p.Stop()
		}
	}
	last.Stop()
	_, err := check.File(s.trace(), check.Options{Settled: true})
	s.Must(err)
}
