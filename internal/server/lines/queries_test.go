package lines

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// spoiledEngine lets a test change each invocation that a query reads. Its indexes have a value that is not UTF-8.
type spoiledEngine struct {
	engine.Engine
	spoil func(*engine.Info)
}

type spoiledSession struct {
	engine.Session
	spoil func(*engine.Info)
}

type spoiledOperator struct {
	engine.Operator
	spoil func(*engine.Info)
}

func (e spoiledEngine) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	s, err := e.Engine.Join(ctx, c, h)
	return spoiledSession{s, e.spoil}, err
}

func (s spoiledSession) Operator() engine.Operator {
	return spoiledOperator{s.Session.Operator(), s.spoil}
}

func (o spoiledOperator) Invocation(ctx context.Context, id engine.ID) (engine.Info, error) {
	in, err := o.Operator.Invocation(ctx, id)
	o.spoil(&in)
	return in, err
}

func (o spoiledOperator) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) {
		for in, err := range o.Operator.Invocations(ctx, q) {
			if o.spoil(&in); !yield(in, err) {
				return
			}
		}
	}
}

func (spoiledOperator) Find(context.Context, engine.Search) (engine.Hits, error) {
	return engine.Hits{Items: []engine.Hit{{Value: []byte("\"\xff\"")}}}, nil
}

// startLater starts a run of the workflow W that is not due during the test.
func (w *world) startLater(id, input string) engine.ID {
	call := dispatch.Call{To: engine.Actor{Type: "W", ID: id}, Method: engine.WorkflowMethod, Payload: []byte(input), NotBefore: time.Now().Add(time.Hour)} //nolint:forbidigo // the time is virtual
	run, err := w.client.Tell(w.Context(), call)
	if err != nil {
		w.Fatal(err)
	}
	return run
}

func (w *world) connectReader() *app {
	a := w.connect(0, `{"op":"hello","v":2,"types":{"A":{"methods":["m"]},"W":{"methods":["@workflow"]}}}`)
	a.in.Buffer(nil, lineLimit)
	a.in.Scan()
	return a
}

// asks sends a request with these fields, and returns its answer.
func (a *app) asks(fields string) *Message {
	a.Helper()
	fmt.Fprintf(a, `{"n":1,%s}`+"\n", fields)
	return a.gets("done")
}

func TestQueryFailsAlone(t *testing.T) {
	for code, spoil := range map[engine.Code]func(*engine.Info){
		engine.ErrBadPayload:  func(in *engine.Info) { in.Ended = time.Date(58000, 1, 1, 0, 0, 0, 0, time.UTC) },
		engine.ErrTooLarge:    func(in *engine.Info) { in.Why = strings.Repeat("x", answerLimit) },
		engine.ErrUnavailable: func(*engine.Info) { panic("planted") },
	} {
		inWorld(t, func(w *world) {
			w.eng = spoiledEngine{w.eng, spoil}
			a := w.connectReader()
			id, call := w.startLater("1", "1"), w.call("a", "m", "")
			method := a.gets("run")
			for query, want := range map[string]engine.Code{
				`"op":"operate","name":"runs","input":{"workflow":"W"}`: code,
				`"op":"operate","name":"page","input":{"workflow":"W"}`: code,
				`"op":"status","inv":"` + id.String() + `"`:             code,
				`"op":"select","type":"A","name":"x"`:                   engine.ErrBadPayload,
			} {
				for _, run := range []int64{0, method.Run} {
					if got := a.asks(fmt.Sprintf(`"run":%d,%s`, run, query)).Error; got == nil || got.Code != string(want) {
						w.Errorf("%s in the run %d: %+v, want %s", query, run, got, want)
					}
				}
			}
			a.ends(method)
			if o, err := call.Outcome(w.Context()); err != nil || string(o.Value) != "1" {
				w.Errorf("the method beside the queries: %+v, %v", o, err)
			}
		})
	}
}

func TestPagesAreBoundedByBytes(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.connectReader()
		const runs = 400
		w.startLater("foreign", "\xff")
		for i := range runs - 1 {
			w.startLater(strconv.Itoa(i), `"`+strings.Repeat("<", 20<<10)+`"`)
		}
		listed, unreadable := 0, ""
		for cursor := ""; listed == 0 || cursor != ""; {
			var page struct {
				Runs []struct{ ID, Unreadable string }
				Next string
			}
			m := a.asks(`"op":"operate","name":"page","input":{"workflow":"W","values":true,"cursor":"` + cursor + `"}`)
			if err := json.Unmarshal(m.Value, &page); err != nil || len(page.Runs) == 0 || len(m.Value) > 5<<20 {
				w.Fatalf("a page has %d runs in %d bytes: %v, %+v", len(page.Runs), len(m.Value), err, m.Error)
			}
			for _, run := range page.Runs {
				if run.Unreadable != "" {
					unreadable += run.ID
				}
			}
			listed, cursor = listed+len(page.Runs), page.Next
		}
		var list []any
		json.Unmarshal(a.asks(`"op":"operate","name":"runs","input":{"workflow":"W","limit":1000}`).Value, &list)
		if listed != runs || len(list) != runs || unreadable != "foreign" {
			w.Errorf("the pages have %d runs and the list %d; unreadable: %q", listed, len(list), unreadable)
		}
	})
}
