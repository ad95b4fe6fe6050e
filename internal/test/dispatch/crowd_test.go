package dispatch_test

import (
	"bytes"
	"context"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/queue"
)

// stateless is an instance whose methods are one function.
type stateless func(*dispatch.Attempt)

func (f stateless) Invoke(attempt *dispatch.Attempt, _ *dispatch.Method, _ []byte) result {
	f(attempt)
	return result{}
}
func (stateless) Writes(dst []engine.Write) ([]engine.Write, error) { return dst, nil }
func (stateless) Load([]engine.Field) error                         { return nil }
func (stateless) Activate(*dispatch.Attempt) error                  { return nil }
func (stateless) Recorded()                                         {}
func (stateless) Discard()                                          {}
func (stateless) Settle()                                           {}
func (stateless) Deactivate()                                       {}

// TestManyMethods fills the slots and the one beyond them, and looks at the next invocation. Another
// method still runs.
func TestManyMethods(t *testing.T) {
	const slots = 10_000 + 1
	for name, c := range map[string]struct {
		wait func(attempt *dispatch.Attempt, first engine.ID)
		full bool
	}{
		"hang":   {func(attempt *dispatch.Attempt, _ engine.ID) { <-attempt.Done() }, true},
		"attach": {func(attempt *dispatch.Attempt, first engine.ID) { attempt.Worker().Attach(first).Outcome(attempt) }, false},
		"try again": {func(attempt *dispatch.Attempt, _ engine.ID) {
			if a, err := attempt.BeginAction(attempt, "a", nil); err == nil {
				defer a.Close()
				a.Again(attempt, &engine.Failure{Message: "503"}, time.Hour)
			}
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var logged bytes.Buffer
				eng, err := memdisk.New(1).Open(queue.Process, engine.Options{App: "test", Logger: slog.New(slog.DiscardHandler)})
				if err != nil {
					t.Fatal(err)
				}
				defer eng.Close()
				var first, last engine.ID
				n, _ := dispatch.New(dispatch.Config{Name: "n", Logger: slog.New(slog.NewTextHandler(&logged, nil)), Types: []*dispatch.Type{{
					Name: "A", Methods: map[string]*dispatch.Method{"m": {Name: "m"}, "other": {Name: "other"}},
					New: func(string) dispatch.Instance {
						return stateless(func(attempt *dispatch.Attempt) {
							if attempt.Method() == "m" {
								c.wait(attempt, first)
							}
						})
					},
				}}})
				if err := n.Join(t.Context(), eng); err != nil {
					t.Fatal(err)
				}
				start := func(typ string, i int) engine.ID {
					p, err := n.Go(t.Context(), dispatch.Call{To: engine.Actor{Type: typ, ID: strconv.Itoa(i)}, Method: "m"})
					if err != nil {
						t.Fatal(err)
					}
					return p.ID()
				}
				first = start("Missing", 0)
				for i := range slots {
					start("A", i)
				}
				synctest.Wait()
				last = start("A", slots)
				time.Sleep(2 * time.Second) //nolint:forbidigo // virtual time
				in, err := n.Session().Operator().Invocation(t.Context(), last)
				for i := range 3 {
					p, _ := n.Go(t.Context(), dispatch.Call{To: engine.Actor{Type: "A", ID: "other" + strconv.Itoa(i)}, Method: "other"})
					if _, err := p.Outcome(t.Context()); err != nil {
						t.Error(err)
					}
				}
				n.Close(context.Background())
				if err != nil || strings.Contains(in.Why, "slots of n: 10000 of 10000 run, 1 queued") != c.full {
					t.Errorf("%q, %v", in.Why, err)
				}
				if strings.Contains(logged.String(), "slots=10000 waiting=1") != c.full {
					t.Errorf("the log ends with %s", logged.String()[max(0, logged.Len()-300):])
				}
			})
		})
	}
}
