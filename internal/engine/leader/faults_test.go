package leader_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
)

func TestAKeyFileWithoutTheKeyInUseIsAFault(t *testing.T) {
	withOneAndThreeLogs(t, func(s *estate) {
		change := s.useKeys("1")
		first := s.start("first", leader.Yes)
		defer first.Close()
		for coins, digits := range []string{"2", ""} { // another key, and an empty file
			change(digits)
			text := leadertest.AwaitFaults(s.t, first.App, strings.Fields(strings.Repeat("key_missing ", len(s.systems)))...)
			if !strings.Contains(text, "the file") || strings.Contains(text, "shard 2: ") != (len(s.systems) == 3) {
				s.t.Errorf("the faults are %s", text)
			}
			s.addsUp(first, coins+1)
			change("1")
			leadertest.AwaitFaults(s.t, first.App)
		}
	})
}

// ailing is a system whose shelf rejects writes, and whose settings are unsafe, on demand.
type ailing struct {
	leader.System
	refusal    atomic.Pointer[error]
	isUnsafe   atomic.Bool
	isHindered atomic.Bool
}

func (a *ailing) Shelf(ctx context.Context) (shelf.Shelf, error) {
	s, err := a.System.Shelf(ctx)
	return ailingShelf{s, a}, err
}

func (a *ailing) Recheck(context.Context) []engine.Finding {
	if a.isUnsafe.Load() {
		return []engine.Finding{engine.Found("eviction", engine.Unsafe, "it evicts")}
	}
	return []engine.Finding{engine.Found("persistence", engine.Warning, "it has no replica")}
}

func (a *ailing) Hindrance() error {
	if a.isHindered.Load() {
		return errors.New("session 7 holds a snapshot")
	}
	return nil
}

type ailingShelf struct {
	shelf.Shelf
	a *ailing
}

func (s ailingShelf) Write(ctx context.Context, changes []shelf.Change) error {
	if err := s.a.refusal.Load(); err != nil {
		return *err
	}
	return s.Shelf.Write(ctx, changes)
}

func TestAStateThatCannotBeSavedIsAFault(t *testing.T) {
	for cause, kind := range map[string]error{"state_full": shelf.ErrFull, "state_unsaved": shelf.ErrAway, "unsafe_settings": nil} {
		t.Run(cause, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, a := newEstate(t, 1), &ailing{}
				s.wrap = func(sys leader.System) leader.System { a.System = sys; return a }
				first := s.start("first", leader.Yes)
				defer first.Close()
				s.addsUp(first, 1)
				if a.isUnsafe.Store(kind == nil); kind != nil {
					a.refusal.Store(new(fmt.Errorf("%w: it evicts", kind)))
				}
				if text := leadertest.AwaitFaults(t, first.App, cause); !strings.Contains(text, "it evicts") { // of an idle application
					t.Errorf("the fault is %s", text)
				}
				time.Sleep(5 * time.Minute)
				leadertest.AwaitFaults(t, first.App, cause)
				s.addsUp(first, 2)
				a.refusal.Store(nil)
				a.isUnsafe.Store(false)
				leadertest.AwaitFaults(t, first.App)
			})
		})
	}
}

func TestALongWaitForASnapshotIsAFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, a := newEstate(t, 1), &ailing{}
		s.wrap = func(sys leader.System) leader.System { a.System = sys; return a }
		first := s.start("first", leader.Yes)
		defer first.Close()
		a.isHindered.Store(true)
		if text := leadertest.AwaitFaults(t, first.App, "space_held"); !strings.Contains(text, "session 7") {
			t.Errorf("the fault is %s", text)
		}
		a.isHindered.Store(false)
		leadertest.AwaitFaults(t, first.App)
	})
}
