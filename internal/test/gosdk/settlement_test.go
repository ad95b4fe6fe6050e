package gosdk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

type wireReceipt struct {
	ID    string `json:"id"`
	Cents int    `json:"cents"`
}

type overdrawnError struct{ By int }

func (overdrawnError) Error() string { return "overdrawn" }

func init() { pawl.RegisterErrorType[overdrawnError]("wire.overdrawn") }

const (
	remittance pawl.Workflow[int, pawl.None]   = "remittance"
	recallWire pawl.UndoFunc[int, wireReceipt] = "recall"
)

// doubtfulWire is a run that is parked with its wire in doubt. An attempt with a new key succeeds.
type doubtfulWire struct {
	*pawltest.World
	worker   *pawltest.Component
	operator engine.Operator
	id       engine.ID
	doubt    engine.Doubt
	story    []string
}

func withDoubtfulWire(t *testing.T, test func(*doubtfulWire)) {
	pawltest.Run(t, func(w *pawltest.World) {
		d := &doubtfulWire{World: w}
		d.operator = probe.Worker(w.Host(func(*pawl.App) {}).App()).Session().Operator()
		d.worker = w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, remittance, d.remit)
			pawl.RegisterUndo(app, recallWire, func(_ context.Context, _ int, _ string, r *wireReceipt) error {
				d.story = append(d.story, fmt.Sprint("recall ", r))
				return nil
			})
		})
		d.id, _ = engine.ParseID(remittance.Start(w.Context(), "ann", 99).ID())
		w.Advance(time.Minute)
		wantNoError(w, d.operator.Settle(context.Background(), d.id, engine.Settlement{}))
		d.doubt = d.info().Doubts[0]
		test(d)
	})
}

func (d *doubtfulWire) wire(ctx context.Context, cents int) (wireReceipt, error) {
	if d.doubt.Key == "" {
		return wireReceipt{}, pawl.RetryAfter(io.ErrUnexpectedEOF, time.Hour)
	}
	if pawl.StepID(ctx) == d.doubt.Key {
		d.Error("the settled key is sent again")
	}
	return wireReceipt{"new", cents}, nil
}

func (d *doubtfulWire) remit(ctx context.Context, cents int) (pawl.None, error) {
	r, err := pawl.ActOn(ctx, "wire", d.wire, cents, recallWire.Undo())
	event := fmt.Sprint("ship ", r)
	switch e, isOverdrawn := errors.AsType[overdrawnError](err); {
	case isOverdrawn:
		event = fmt.Sprint("overdrawn by ", e.By)
	case err != nil:
		event = "refused"
	case r.Cents < 0:
		panic("a negative amount")
	}
	return pawl.Act(ctx, "go on", func(context.Context) (pawl.None, error) {
		d.story = append(d.story, event)
		return pawl.None{}, nil
	})
}

func (d *doubtfulWire) info() engine.Info {
	d.Advance(time.Minute)
	in, err := d.operator.Invocation(context.Background(), d.id)
	wantNoError(d.World, err)
	return in
}

// settle takes "new key", "CODE: DETAIL" or a value.
func (d *doubtfulWire) settle(finding string) {
	d.Helper()
	o := &engine.Outcome{Value: []byte(finding)}
	if code, detail, isRefusal := strings.Cut(finding, ": "); isRefusal {
		o = &engine.Outcome{Failure: &engine.Failure{Code: code, Message: "no", Detail: []byte(detail)}}
	} else if finding == "new key" {
		o = nil
	}
	wantNoError(d.World, d.operator.Settle(context.Background(), d.id, engine.Settlement{Step: "wire", Seen: d.doubt.Seen, Outcome: o}))
}

func (d *doubtfulWire) expect(status engine.Status, story string) {
	d.Helper()
	if in, got := d.info(), strings.Join(d.story, ", "); in.Status != status || got != story {
		d.Fatalf("the run is %s with the story %q, want %s with %q: %s", in.Status, got, status, story, in.Why)
	}
}

const wholeReceipt = `{"id":"w1","cents":99}`

var rightFindings = map[string]string{
	wholeReceipt: "ship {w1 99}", "new key": "ship {new 99}", `wire.overdrawn: {"By":5}`: "overdrawn by 5", "Failure: ": "refused",
}

func TestAnUnfitSettlementCanBeCorrectedToAnything(t *testing.T) {
	for right, story := range rightFindings {
		withDoubtfulWire(t, func(d *doubtfulWire) {
			for _, wrong := range []string{"null", "{}", `{"id":"w1"}`, `{"id":"w1","cents":null}`, `{"id":"w1","cents":9,"fee":1}`, `"w1"`, "wire.overdarwn: ", "wire.overdrawn: "} {
				d.settle(wrong)
				d.expect(engine.StatusParked, "")
				wantNoError(d.World, d.operator.Resume(context.Background(), d.id))
				d.expect(engine.StatusParked, "")
			}
			d.settle(right)
			d.expect(engine.StatusDone, story)
		})
	}
}

func TestASettlementCanBeCorrectedWhileNoWorkerIsUp(t *testing.T) {
	for right, story := range rightFindings {
		withDoubtfulWire(t, func(d *doubtfulWire) {
			d.worker.Kill()
			d.settle(`{"id":"w2","cents":1}`)
			d.Advance(time.Minute)
			d.settle(right)
			d.worker.Restart()
			d.expect(engine.StatusDone, story)
		})
	}
}

func TestNoUndoGetsAnUnacceptedSettlement(t *testing.T) {
	for _, wrong := range []string{`{"id":"w1"}`, "wire.overdarwn: "} {
		for _, end := range []func(*doubtfulWire) error{
			func(d *doubtfulWire) error { return d.operator.Skip(context.Background(), d.id) },
			func(d *doubtfulWire) error { return d.operator.Cancel(context.Background(), d.id, "", false) },
		} {
			withDoubtfulWire(t, func(d *doubtfulWire) {
				d.settle(wrong)
				d.expect(engine.StatusParked, "")
				wantNoError(d.World, end(d))
				d.expect(engine.StatusCanceled, "recall <nil>")
			})
		}
	}
}

func TestTheCorrectionOfAnAcceptedValueIsExaminedToo(t *testing.T) {
	withDoubtfulWire(t, func(d *doubtfulWire) {
		for _, wrong := range []string{`{"id":"w1","cents":-99}`, "null"} {
			d.settle(wrong)
			d.expect(engine.StatusParked, "")
			d.doubt = d.info().Doubts[0]
		}
		d.settle(wholeReceipt)
		d.expect(engine.StatusDone, "ship {w1 99}")
	})
}

func TestASettledRequestIsNotSent(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var h warehouse
		var isFixed atomic.Bool
		h.open(w, 100, func(ctx context.Context) (int, error) {
			if isFixed.Load() {
				return pawl.Request[int](ctx, aFlow.Ref("a"), "add", 2, aPutBack.Undo())
			}
			return reserveAsStep(ctx)
		})
		purchase := aPurchase.Start(w.Context(), "p", 0)
		w.Advance(time.Second)
		isFixed.Store(true)
		wantNoError(w, w.Admin().Redo(w.Context(), purchase.ID(), "", nil)) // its replay finds the changed request
		w.Advance(time.Minute)
		operator := probe.Worker(w.Host(func(*pawl.App) {}).App()).Session().Operator()
		id, _ := engine.ParseID(purchase.ID())
		in, err := operator.Invocation(context.Background(), id)
		if err != nil || len(in.Doubts) != 1 {
			t.Fatalf("the run is %s with the doubts %v: %v", in.Status, in.Doubts, err)
		}
		found := engine.Settlement{Step: in.Doubts[0].Step, Seen: in.Doubts[0].Seen, Outcome: &engine.Outcome{Value: []byte("7")}}
		wantNoError(w, operator.Settle(context.Background(), id, found))
		wantResult(w, aPurchase.Attach(w.Context(), "p"), 1, "7")
	})
}

func TestASettledKeyHasNoRequestOnItsWay(t *testing.T) {
	for finding, reports := range map[string][]string{"": {"no reply"}, wholeReceipt: nil, "{}": nil, "Failure: ": nil, "new key": nil} {
		withDoubtfulWire(t, func(d *doubtfulWire) {
			if d.worker.Kill(); finding != "" {
				d.settle(finding)
			}
			wantNoError(d.World, d.operator.Cancel(context.Background(), d.id, "withdrawn", true))
			d.worker.Restart()
			d.Advance(time.Hour)
			wantReports(d.World, reports...)
		})
	}
}
