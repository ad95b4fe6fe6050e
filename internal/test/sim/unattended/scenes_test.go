package unattended

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/pawltest"
)

// The scenes have the repairs and the releases that the random programs lack.

const (
	transfer pawl.Workflow[pawl.None, string] = "transfer"
	recall   pawl.UndoFunc[int, string]       = "recall"
)

// scene is one transfer, whose first answer is lost.
type scene struct {
	*pawltest.World
	host     *pawltest.Component
	id       string
	isUp     bool
	keys     []string
	requests []string // each distinct one, as in "key 1: 9900"
	last     time.Time
}

func playScene(t *testing.T, play func(s *scene)) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := &scene{World: w}
		s.deploy("1", 9900)
		s.id = transfer.Start(w.Context(), "ann", pawl.None{}).ID()
		play(s)
	})
}

func (s *scene) wire(ctx context.Context, cents int) (string, error) {
	s.keys, s.last = slices.Compact(append(s.keys, pawl.StepID(ctx))), time.Now()
	if s.requests = slices.Compact(append(s.requests, fmt.Sprintf("key %d: %d", len(s.keys), cents))); !s.isUp {
		return "", errUnavailable
	}
	return "wired", nil
}

func (s *scene) deploy(version string, cents int) {
	if s.host != nil {
		s.host.Kill()
	}
	s.host = host(s.World, version, func(app *pawl.App) {
		pawl.DefaultPolicy(app, asTaught.policy)
		pawl.RegisterUndo(app, recall, func(_ context.Context, cents int, _ string, receipt *string) error {
			s.requests = append(s.requests, fmt.Sprintf("recall %d: %s", cents, *receipt))
			return nil
		})
		pawl.RegisterWorkflow(app, transfer, func(ctx context.Context, _ pawl.None) (string, error) {
			if _, err := pawl.ActOn(ctx, "wire", s.wire, cents, recall.Undo()); err != nil {
				return "", err
			}
			return "", errGivenUp
		})
	})
}

func (s *scene) info() engine.Info {
	s.Advance(time.Minute)
	id, _ := engine.ParseID(s.id)
	in, err := operatorOf(s.host).Invocation(context.Background(), id)
	must(s, err)
	return in
}

// settle follows the advice, which must be to settle.
func (s *scene) settle(o *engine.Outcome) {
	in := s.info()
	if in.Status != engine.StatusParked || report.Advise(in.Request, in.Status, in.Outcome.Failure).Act != report.Settle || strings.Contains(in.Why, "--accept") {
		s.Fatalf("the run is %s: %s", in.Status, in.Why)
	}
	for _, remedy := range in.Outcome.Failure.Causes {
		if strings.Contains(remedy.Message, "--accept") {
			s.Fatalf("the run has the remedy %q", remedy.Message)
		}
	}
	must(s, operatorOf(s.host).Settle(context.Background(), in.Request.ID, engine.Settlement{Step: "wire", Seen: in.Doubts[0].Seen, Outcome: o}))
}

func (s *scene) expect(requests ...string) {
	if in := s.info(); !slices.Equal(s.requests, requests) || s.Pending() != nil {
		s.Errorf("the bank has got %q, want %q. The run is %s: %s", s.requests, requests, in.Status, in.Why)
	}
}

func (s *scene) expectInput(want string) {
	s.Advance(time.Minute)
	if steps, err := transfer.Steps(s.Context(), "ann"); len(steps) != 1 || string(steps[0].Input) != want {
		s.Errorf("the steps are %+v: %v", steps, err)
	}
}

var found = &engine.Outcome{Value: []byte(`"found"`)}

func TestOnlyASettlementPassesTheAgeOfAKey(t *testing.T) {
	playScene(t, func(s *scene) {
		s.Advance(time.Minute)
		s.host.Kill()
		s.Advance(3 * keyMemory)
		friday := s.last
		s.isUp = true
		s.host.Restart()
		for _, repair := range []func() error{
			func() error { return s.Admin().Resume(s.Context(), s.id) },
			func() error { return s.Admin().ResumeAccepting(s.Context(), s.id, pawl.AcceptNew) },
			func() error { return s.Admin().Redo(s.Context(), s.id, "", nil) },
			func() error { return s.Admin().Redo(s.Context(), s.id, "wire", nil) },
			func() error { s.deploy("2", 9900); return nil },
		} {
			s.Advance(time.Minute)
			s.Crash()
			must(s, repair())
		}
		s.settle(found)
		s.expect("key 1: 9900", "recall 9900: found")
		steps, err := transfer.Steps(s.Context(), "ann")
		if must(s, err); !s.last.Equal(friday) || !strings.Contains(steps[0].Settled, "has happened") {
			s.Errorf("the last request has come at %v, and the steps are %+v", s.last, steps)
		}
	})
}

func TestOneKeyHasOneInput(t *testing.T) {
	for name, end := range map[string]func(*scene){
		"it has happened": func(s *scene) { s.settle(found); s.expect("key 1: 9900", "recall 9900: found") },
		"it has not":      func(s *scene) { s.settle(nil); s.expect("key 1: 9900", "key 2: 9000", "recall 9000: wired") },
		"an acceptance": func(s *scene) {
			if s.Admin().ResumeAccepting(s.Context(), s.id, pawl.AcceptRecorded) == nil {
				s.Error("the key may get another input")
			}
		},
		"a redo": func(s *scene) {
			must(s, s.Admin().Redo(s.Context(), s.id, "wire", nil))
			s.expectInput("9900")
			s.settle(found)
			s.expect("key 1: 9900", "recall 9900: found")
			s.expectInput("9900")
		},
		"a roll-back": func(s *scene) { s.deploy("1", 9900); s.expect("key 1: 9900", "recall 9900: wired") },
	} {
		t.Run(name, func(t *testing.T) {
			playScene(t, func(s *scene) {
				s.Advance(time.Minute)
				s.deploy("2", 9000)
				s.isUp = true
				s.Advance(time.Hour)
				end(s)
			})
		})
	}
}

func TestAReleaseEndsALongWait(t *testing.T) {
	playScene(t, func(s *scene) {
		for s.Advance(5 * time.Hour); time.Since(s.last) > time.Minute; {
			s.Advance(time.Minute)
		}
		s.isUp = true
		s.deploy("2", 9900)
		s.expect("key 1: 9900", "recall 9900: wired")
	})
}
