package starts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	sale     pawl.Workflow[[]int, string] = "sale"
	giveBack pawl.Workflow[int, string]   = "give-back"
)

// sales has a workflow that charges some amounts and then fails. All its undos name the run give-back/ann.
type sales struct {
	*pawltest.World
	mu      sync.Mutex
	keys    map[string]bool
	refunds []int
}

func hostSales(w *pawltest.World) *sales {
	s := &sales{World: w, keys: map[string]bool{}}
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, giveBack, func(ctx context.Context, amount int) (string, error) {
			if err := pawl.Sleep(ctx, "review", time.Duration(amount)*10*time.Second); err != nil { // a large refund would end last, if nothing waited for it
				return "", err
			}
			return pawl.ActOn(ctx, "refund", s.refund, amount)
		})
		pawl.RegisterWorkflow(app, sale, func(ctx context.Context, amounts []int) (string, error) {
			for n, amount := range amounts {
				charge := func(context.Context) (string, error) { return "", nil }
				if _, err := pawl.Act(ctx, fmt.Sprint(n), charge, pawl.Undo(giveBack.Ref("ann"), giveBack.Run, amount)); err != nil {
					return "", err
				}
			}
			return "", pawl.Final(errors.New("sold out"))
		})
	})
	return s
}

func (s *sales) refund(ctx context.Context, amount int) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if key := pawl.StepID(ctx); !s.keys[key] {
		s.keys[key], s.refunds = true, append(s.refunds, amount)
	}
	return "", nil
}

func (s *sales) sell(id string, amounts ...int) {
	_, _ = sale.Start(s.Context(), id, amounts).Wait(s.Context()) // it is sold out
	s.Advance(24 * time.Hour)
}

func (s *sales) want(reports int, refunds ...int) {
	s.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if pending := s.Pending(); len(pending) != reports || !slices.Equal(s.refunds, refunds) {
		s.Fatalf("the refunds are %v, and %d invocations are pending; want %v and %d", s.refunds, len(pending), refunds, reports)
	}
}

func TestUndosWithOneIDAllRunInOrder(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		s := hostSales(w)
		s.sell("first", 1, 2, 3)
		s.want(0, 3, 2, 1)
		s.sell("second", 3)
		s.want(0, 3, 2, 1, 3)
	}, pawltest.Failures(1))
}

func TestAnUndoRunsBesideOtherWorkWithItsID(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := hostSales(w)
		giveBack.Start(w.Context(), "ann", 5)
		s.sell("first", 1)
		s.want(0, 1, 5)
	})
}

// The other run may be this very refund, so only an operator can decide.
func TestAnUndoAsksIfAnotherRunMayHaveDoneItsWork(t *testing.T) {
	for name, scene := range map[string]func(*sales){
		"by hand":    func(s *sales) { giveBack.Start(s.Context(), "ann", 5); s.sell("first", 5) },
		"as an undo": func(s *sales) { s.sell("first", 5, 5) },
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				s := hostSales(w)
				scene(s)
				s.want(1, 5)
				if err := w.Admin().Resume(w.Context(), w.Pending()[0].ID); err != nil {
					w.Fatal(err)
				}
				w.Advance(24 * time.Hour)
				s.want(0, 5, 5)
			})
		})
	}
}
