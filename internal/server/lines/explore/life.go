package explore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"slices"
	"sync"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/topics"
	"github.com/pawl-go/pawl/queue"
)

// life is the engine and the link of one process. It is the link's connection.
type life struct {
	eng    engine.Engine
	client *dispatch.Worker // nil before the hello
	hellos int              // those that have made a worker
	in     chan *lines.Message
	wake   chan struct{} // out has a message
	ctx    context.Context
	end    context.CancelFunc
	served sync.WaitGroup

	mu  sync.Mutex
	out []*lines.Message
}

func newLife(disk *memdisk.Disk, rests bool, onReplay func(engine.ID), log *slog.Logger) (*life, error) {
	sleepers := 0
	if rests {
		sleepers = -1
	}
	eng, err := disk.Open(queue.Process, engine.Options{App: "test", Logger: log})
	if err != nil {
		return nil, err
	}
	l := &life{eng: eng, in: make(chan *lines.Message), wake: make(chan struct{}, 1)}
	l.ctx, l.end = context.WithCancel(context.Background())
	cfg := lines.Config{Engine: eng, Logger: log, Stepwise: true, New: func(h lines.Hosting) (_ *dispatch.Worker, err error) {
		c := dispatch.Config{
			Name: "test", Answers: h.Answers, Types: append(h.Types, topics.Types(0)...), Logger: log, Sleepers: sleepers, Linger: dispatch.LingerInTests,
			Jitter: func(time.Duration) time.Duration { return 0 }, OnTestReplay: onReplay, ShowsValues: true,
		}
		if l.hellos++; l.hellos > 1 { // a worker with the same name would wait for the end of the earlier one
			c.Name = fmt.Sprint("test-", l.hellos)
		}
		if err = c.SetGroups(os.Getenv(dispatch.ShardsVariable)); err == nil {
			l.client, err = dispatch.New(c)
		}
		return l.client, err
	}}
	l.served.Go(func() { _ = lines.Serve(l.ctx, l, cfg) }) // its bye has the error
	return l, nil
}

// Receive implements lines.Conn.
func (l *life) Receive() (*lines.Message, error) {
	select {
	case m := <-l.in:
		return m, nil
	case <-l.ctx.Done():
		return nil, io.EOF
	}
}

// Send implements lines.Conn.
func (l *life) Send(m *lines.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.out = append(l.out, m)
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// Close implements lines.Conn.
func (l *life) Close() { l.end() }

// give passes a message to the link, and returns when the engine is at rest.
func (l *life) give(m *lines.Message) {
	select {
	case l.in <- m:
	case <-l.ctx.Done():
	}
	synctest.Wait()
}

// take returns the new messages of the link, in an order that does not depend on its
// goroutines.
func (l *life) take() []*lines.Message {
	synctest.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	out := l.out
	l.out = nil
	select {
	case <-l.wake:
	default:
	}
	slices.SortStableFunc(out, func(a, b *lines.Message) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), slices.Compare(a.To[:], b.To[:]), cmp.Compare(a.Method, b.Method))
	})
	return out
}

// rank orders answers by their requests. The question idle goes last, since it is about the code behind those answers.
func rank(m *lines.Message) int64 {
	if m.Op == "idle" {
		return math.MaxInt64
	}
	return m.N
}

// parked returns an error if an invocation needs an operator. After a lost answer, that is the right
// end of a tell whose outcome is unknown. An event that comes too late for its run is no fault of the code, and neither is
// an action that a cancel or a death has left in doubt at the end of its run, or a failed run that the next run replaces.
// An unconfirmed action is meant to wait for its settlement.
func (l *life) parked(answerLost bool) error {
	for in, err := range l.client.Session().Operator().Invocations(l.ctx, engine.Query{Status: engine.StatusParked}) {
		if err != nil {
			return err
		}
		if o := in.Outcome; o != nil && o.Failure != nil && ((answerLost || in.Request.IsReport()) && o.Failure.InDoubt() ||
			o.Failure.Code == engine.CodeUnusedEvent || o.Failure.Code == engine.CodeReplacedRun || engine.FlagUnconfirmed.IsOn(o.Failure)) {
			continue
		}
		return needsOperator(&in)
	}
	return nil
}

// held returns an error if a method has stopped after an effect. In production its actor would wait for a fix or an operator.
func (l *life) held() error {
	for in, err := range l.client.Session().Operator().Invocations(l.ctx, engine.Query{Status: engine.StatusParked}) {
		if err != nil {
			return err
		}
		if r, f := in.Request, in.LastError; f.Holds() {
			_, fixes := wording.Explain(engine.HintOn(f), f.Message)
			return fmt.Errorf("%s has stopped: %s\n%s", wording.Call(r.Actor.Type, r.Actor.ID, r.Method), in.Why, fixes)
		}
	}
	return nil
}

func needsOperator(in *engine.Info) error {
	parked := wording.Call(in.Request.Actor.Type, in.Request.Actor.ID, in.Request.Method)
	if in.Request.Method == engine.UndoMethod {
		parked = "the undo " + parked
	}
	return fmt.Errorf("%s is parked, and needs an operator: %s", parked, in.Why)
}

func (l *life) close() {
	l.end()
	l.served.Wait()
	_ = l.eng.Close() // it may have died
}
