package flow_test

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/queue"
)

// A file in testdata has scenarios, each of which begins with the command open. A paragraph has some commands, and below its dashes
// what the workers and the client have heard. -rewrite writes that into the files.
//
//	call pay alice.Pay
//	----
//	w1 gets pay: alice.Pay
//
// The commands take the place of the workers' code. The engine turns them into records, since the flow decides nothing itself.
// Each actor has a type of its own, so "alice" names both. The handlers explain their arguments:
//
//	here                       the engine, its workers, and time
//	scenario_requests_test.go  calls, tells and actions
//	scenario_attempts_test.go  how an attempt begins and ends
//	scenario_operator_test.go  cancels, and the acts of an operator
//	scenario_views_test.go     the lines, the record of a method, and state
//
// After each command the flow must be valid, and equal to those that its journal and its rows give (scenario_twins_test.go).

var commands = map[string]func(*scene, command){
	"open": (*scene).open, "join": (*scene).join, "die": (*scene).die, "restart": (*scene).restart, "advance": (*scene).advance,
	"call": (*scene).call, "tell": (*scene).tell, "act": (*scene).act, "take-back": (*scene).takeBack,
	"begin": (*scene).begin, "return": (*scene).succeed, "fail": (*scene).fail, "tail": (*scene).tail,
	"retry": (*scene).retry, "outlast": (*scene).outlast, "park": (*scene).park, "hold": (*scene).hold,
	"cancel": (*scene).cancel, "abort": (*scene).abort, "resume": (*scene).resume, "skip": (*scene).skip,
	"flow": (*scene).showFlow, "record": (*scene).showRecord, "state": (*scene).showState,
}

// scene is the state of a scenario.
type scene struct {
	t      *testing.T
	disk   *memdisk.Disk
	engine engine.Engine
	flow   *flow.Flow // the engine's own, which may be read while all goroutines wait
	twins  *twins

	client  *worker
	workers map[string]*worker
	acts    sync.WaitGroup // of an operator

	mu struct {
		sync.Mutex
		ids     map[string]engine.ID // the newest of each name
		names   map[engine.ID]string
		running map[engine.ID]engine.Attempt
		said    []string
	}
}

// command has the words of a line: first the operands, and then flags and options.
type command []datadriven.CmdArg

func (c command) word(i int) string { return c[i].Key }

func (c command) has(flag string) bool {
	return slices.ContainsFunc(c, func(a datadriven.CmdArg) bool { return a.Key == flag })
}

func (c command) option(name string) string {
	if i := slices.IndexFunc(c, func(a datadriven.CmdArg) bool { return a.Key == name && len(a.Vals) > 0 }); i >= 0 {
		return c[i].Vals[0]
	}
	return ""
}

func TestScenarios(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if len(files) == 0 {
		t.Fatalf("there are no scenarios: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &scene{t: t}
				defer s.close()
				datadriven.RunTestAny(quiet{t}, file, s.play)
			})
		})
	}
}

// quiet drops the notes of package datadriven on slow commands, which virtual time causes by the hundred.
type quiet struct{ *testing.T }

func (q quiet) Logf(format string, args ...any) {
	if !strings.Contains(format, "still running") {
		q.T.Logf(format, args...)
	}
}

func (s *scene) play(t testing.TB, d *datadriven.TestData) string {
	s.run(d, d.Cmd, d.CmdArgs)
	for line := range strings.Lines(d.Input) {
		name, args, err := datadriven.ParseLine(strings.TrimSpace(line))
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		s.run(d, name, args)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	said := strings.Join(s.mu.said, "\n")
	if s.mu.said = nil; said == "" {
		return "ok"
	}
	return said
}

func (s *scene) run(d *datadriven.TestData, name string, c command) {
	if commands[name] == nil {
		d.Fatalf(s.t, "%q is no command", name)
	}
	commands[name](s, c)
	synctest.Wait()
	if err := s.twins.check(s.flow); err != nil {
		d.Fatalf(s.t, "after %s %v: %v", name, c, err)
	}
	s.client.session.Release() // takes the engine's mutex, which orders these reads before the writes of a later timer
}

func (s *scene) say(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.said = append(s.mu.said, fmt.Sprintf(format, args...))
}

// sayRefusal shows an error of the engine, which may be nil.
func (s *scene) sayRefusal(err error) {
	if err != nil {
		s.say("refused: %s", string(engine.CodeOf(err)))
	}
}

func (s *scene) must(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

// open begins a scenario with an empty engine.
func (s *scene) open(command) {
	s.close()
	s.disk, s.twins = memdisk.New(1), newTwins()
	s.mu.ids, s.mu.names = map[string]engine.ID{}, map[engine.ID]string{}
	s.start()
}

func (s *scene) start() {
	var err error
	s.engine, err = s.disk.Open(queue.Process, engine.Options{App: "test", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	s.flow, s.twins.journal = partsOf(s.engine)
	s.workers, s.mu.running = map[string]*worker{}, map[engine.ID]engine.Attempt{}
	s.client = s.joinAs(engine.Worker{Name: "client"})
}

func (s *scene) close() {
	if s.engine != nil {
		s.must(s.engine.Close())
		s.acts.Wait()
	}
}

// restart closes the engine, and opens it from its checkpoint. The workers have to join again.
func (s *scene) restart(command) {
	s.close()
	s.start()
}

// join WORKER ACTOR... [version=V]
func (s *scene) join(c command) {
	w := engine.Worker{Name: c.word(0), Version: c.option("version")}
	for _, a := range c[1:] {
		if len(a.Vals) == 0 {
			w.Types = append(w.Types, engine.Type{Name: a.Key})
		}
	}
	s.joinAs(w)
}

func (s *scene) joinAs(described engine.Worker) *worker {
	w := &worker{scene: s, name: described.Name}
	var err error
	w.session, err = s.engine.Join(s.t.Context(), described, w)
	s.must(err)
	s.workers[w.name] = w
	return w
}

// die WORKER
func (s *scene) die(c command) {
	s.mu.Lock()
	for id := range s.mu.running {
		if p := s.flow.Requests[id]; p == nil || p.Worker != nil && p.Worker.Name == c.word(0) {
			delete(s.mu.running, id)
		}
	}
	s.mu.Unlock()
	s.must(s.engine.(interface{ Fail(engine.Session) error }).Fail(s.workers[c.word(0)].session))
}

// advance DURATION
func (s *scene) advance(c command) { <-time.After(s.duration(c.word(0))) }

func (s *scene) duration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	s.must(err)
	return d
}
