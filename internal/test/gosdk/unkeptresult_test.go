package gosdk

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

const insertion pawl.Workflow[int, any] = "insertion"

type rowInserter struct {
	insert func(context.Context, int) (any, error)
}

func (r *rowInserter) Insert(ctx context.Context, n int) (any, error) { return r.insert(ctx, n) }

// unkeptInsert is a run, or a method, whose action inserts a row and returns a result that cannot be recorded.
type unkeptInsert struct {
	inMethod bool
	inCallee bool // a run calls that method
	result   any
	options  []pawl.ActOption
}

// parks plays the case until it is parked. The function release deploys a correction, and resumes what that leaves parked.
func (u unkeptInsert) parks(w *pawltest.World) (operator engine.Operator, id engine.ID, rows *int, release func()) {
	rows, result := new(int), u.result
	insert := func(ctx context.Context, n int) (any, error) {
		return pawl.ActOn(ctx, "insert", func(context.Context, int) (any, error) { *rows++; return result, nil }, n, u.options...)
	}
	operator = probe.Worker(w.Host(func(*pawl.App) {}).App()).Session().Operator()
	worker := w.Host(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: time.Second})
		pawl.RegisterWorkflow(app, insertion, func(ctx context.Context, n int) (any, error) {
			if u.inCallee {
				return pawl.Call(ctx, pawl.Actor[*rowInserter]("a"), (*rowInserter).Insert, n)
			}
			return insert(ctx, n)
		})
		pawl.RegisterFunc(app, func(string) *rowInserter { return &rowInserter{insert} })
	})
	if u.inMethod {
		wantNoError(w, pawl.Tell(w.Context(), pawl.Actor[*rowInserter]("a"), (*rowInserter).Insert, 1))
	} else {
		wantNoError(w, insertion.Start(w.Context(), "a", 1).Err())
	}
	w.Advance(time.Minute)
	pending := w.Pending()
	id, _ = engine.ParseID(pending[len(pending)-1].ID) // the oldest
	return operator, id, rows, func() {
		result = 7
		worker.Restart()
		_ = w.Admin().Resume(w.Context(), id.String()) // a settlement has resumed it already
		w.Advance(time.Minute)
	}
}

const runsAgain = "A resume or the next release runs the action again"

// TestResultThatCannotBeKept: the error says that the action will run again, and the way that it names prevents that.
func TestResultThatCannotBeKept(t *testing.T) {
	results := map[string]any{"no JSON": math.NaN(), "too large": strings.Repeat("x", 1<<20)}
	for _, inMethod := range []bool{false, true} {
		for name, result := range results {
			for _, settles := range []bool{false, true} {
				t.Run(fmt.Sprintf("in a method %t, %s, settled %t", inMethod, name, settles), func(t *testing.T) {
					pawltest.Run(t, func(w *pawltest.World) {
						testUnkeptInsert(w, unkeptInsert{inMethod: inMethod, result: result}, settles)
					}, pawltest.Config(pawl.Config{Limits: pawl.Limits{Payload: 1 << 20}}))
				})
			}
		}
	}
}

func settleInsert(w *pawltest.World, operator engine.Operator, id engine.ID) {
	wantNoError(w, operator.Settle(context.Background(), id, engine.Settlement{}))
	in, err := operator.Invocation(context.Background(), id)
	if err != nil || len(in.Doubts) != 1 {
		w.Fatalf("the actions to settle are %+v: %v", in.Doubts, err)
	}
	wantNoError(w, operator.Settle(context.Background(), id, engine.Settlement{Step: "insert", Seen: in.Doubts[0].Seen, Outcome: &engine.Outcome{Value: []byte("7")}}))
}

func testUnkeptInsert(w *pawltest.World, u unkeptInsert, settles bool) {
	operator, id, rows, release := u.parks(w)
	in, err := operator.Invocation(context.Background(), id)
	wantNoError(w, err)
	if text := in.Outcome.Failure.Message; !strings.Contains(text, runsAgain) || !strings.Contains(text, "settle") {
		w.Errorf("the error is %q", text)
	}
	if a := report.AdviseOn(&in); !u.inMethod && (a.Act != report.Settle || !strings.Contains(a.Text, runsAgain)) {
		w.Errorf("the advice is %+v", a)
	}
	want := 2
	if settles {
		want = 1
		settleInsert(w, operator, id)
	}
	release()
	if *rows != want || len(w.Pending()) > 0 {
		w.Errorf("%d rows were inserted, want %d; pending: %+v", *rows, want, w.Pending())
	}
}

// TestResultOfCalleeThatCannotBeKept: a resume of the run would repeat the callee's action, so the advice is to settle the callee.
func TestResultOfCalleeThatCannotBeKept(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		operator, id, rows, release := unkeptInsert{inCallee: true, result: math.NaN()}.parks(w)
		in, err := operator.Invocation(context.Background(), id)
		wantNoError(w, err)
		advice := report.AdviseOn(&in)
		callee, err := engine.ParseID(advice.Callee)
		if advice.Act != report.Settle || err != nil {
			w.Fatalf("the advice is %+v", advice)
		}
		settleInsert(w, operator, callee)
		if release(); *rows != 1 || len(w.Pending()) > 0 {
			w.Errorf("%d rows were inserted; pending: %+v", *rows, w.Pending())
		}
	})
}

// TestResultThatCannotBeKeptByDeclaration: the error warns of a repetition only if one will come, and can do harm.
func TestResultThatCannotBeKeptByDeclaration(t *testing.T) {
	for name, c := range map[string]struct {
		option pawl.ActOption
		rows   int
		says   string
	}{
		"a read":       {pawl.ReadStep, 2, "NaN"},
		"at most once": {pawl.AtMostOnce, 1, "settle the action with its result"},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				_, _, rows, release := unkeptInsert{result: math.NaN(), options: []pawl.ActOption{c.option}}.parks(w)
				if text := w.Pending()[0].Err.Error(); strings.Contains(text, runsAgain) || !strings.Contains(text, c.says) {
					w.Errorf("the error is %q", text)
				}
				if release(); *rows != c.rows {
					w.Errorf("the action has run %d times, want %d", *rows, c.rows)
				}
			})
		})
	}
}
