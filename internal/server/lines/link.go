package lines

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
)

// Config says how the application of a connection becomes a worker.
type Config struct {
	Engine engine.Engine
	// New makes a worker that has not joined yet.
	New func(Hosting) (*dispatch.Worker, error)
	// Hosted is called after the application has begun to host types. It may be nil.
	Hosted func(ctx context.Context, s engine.Session, types map[string]*Type)
	// Console answers a request for the web console, given as JSON. It may be nil.
	Console func(ctx context.Context, request []byte) (any, error)
	// Readers is the memory of follows and watches; nil: the connection shares none.
	Readers *live.Memory
	// Outbox sends the rows that a test announces; nil unless the engine is that of a test.
	Outbox *outboxfeed.Relay
	// Silence is the time after which a silent application has failed; 0: never.
	Silence time.Duration
	// Stepwise sends no answers ahead of a replay, since an exploration has to see each request when it is made.
	Stepwise bool
	// Parent says that the application has started this process: see EmbeddedLog.
	Parent bool
	Logger *slog.Logger
}

// Hosting describes the worker of an application.
type Hosting struct {
	SDK     string // the language, for the name of the worker
	Version string
	Types   []*dispatch.Type
	Drain   func(grace time.Duration)  // asks the application to leave
	Answers map[string]dispatch.Answer // for dispatch.Config
	Logger  *slog.Logger               // likewise; it also reaches the application
	// EndsProcess is true if the application has started this process, which ends when the application has left.
	EndsProcess bool
	// Schema returns the JSON Schema of the input of a method, or nil.
	Schema func(typ, method string) (in, out map[string]any)
}

// leaveWait is the time for the engine after a leave.
const leaveWait = 10 * time.Second

// link is the connection of one application.
type link struct {
	cfg  Config
	conn Conn
	ctx  context.Context // ends with the connection
	end  context.CancelFunc
	wg   sync.WaitGroup

	// The first hello sets these.
	client      *dispatch.Worker // makes the requests from outside of methods
	slots       *slots
	isFull      bool // see HelloOp.Full
	hasDefaults bool // its types may have default values, which it describes if a run has describes
	language    fate.Language
	log         *slog.Logger  // see relayLog
	owner       func() string // see dispatch.KeyOwner

	// Only the reader uses these.
	joined []*dispatch.Worker
	hosted map[string]bool

	readers readers
	workers workers
	decodes sync.Map // see tryAnswer and askToConvert

	numbers  atomic.Int64 // of runs and instances
	requests atomic.Int64 // from outside of methods, unanswered
	heard    atomic.Bool  // a message has come since the last ping
	left     atomic.Bool  // the drain after a leave has ended

	mu struct {
		sync.Mutex
		runs  map[int64]*run
		lanes map[engine.Actor][]outsideRequest // see outside
	}
}

// Serve speaks with an application until it leaves, the connection ends, or ctx ends. It
// closes conn. It returns an error if it has refused the application, which is told why.
func Serve(ctx context.Context, conn Conn, cfg Config) error {
	l := &link{cfg: cfg, conn: conn, hosted: map[string]bool{}}
	l.readers.hub.Memory = cfg.Readers
	l.mu.runs, l.mu.lanes = map[int64]*run{}, map[engine.Actor][]outsideRequest{}
	l.ctx, l.end = context.WithCancel(ctx)
	l.wg.Go(l.watch)
	err := l.read()
	if errors.Is(err, io.EOF) || errors.Is(err, engine.ErrUnavailable) || l.ctx.Err() != nil {
		err = nil // the application may connect again
	} else {
		l.send(&Message{Op: "bye", Body: Body{Error: Refusal(err)}})
	}
	l.end()
	l.close(ctx.Err() == nil && len(l.hosted) > 0 && !l.left.Load())
	l.workers.dismiss()
	l.wg.Wait()
	return err
}

// send sends a message, unless the link is ending: the errors that its end causes are not
// outcomes, and the application repeats its requests on the next connection.
func (l *link) send(m *Message) {
	if l.ctx.Err() == nil {
		l.conn.Send(m.orRefusal())
	}
}

// watch closes the connection when the link ends or the application is silent.
func (l *link) watch() {
	defer l.conn.Close()
	const pings = 5
	tick := time.Tick(l.cfg.Silence / pings)
	for missed := 0; missed < pings; missed++ {
		select {
		case <-l.ctx.Done():
			return
		case <-tick:
		}
		s, isStream := l.conn.(*stream)
		if isBusy := isStream && s.isBusy(); l.heard.Swap(false) || isBusy {
			missed = -1
		}
		l.send(&Message{Op: "ping"})
	}
	l.cfg.Logger.Warn("an application is silent, so Pawl treats it as failed; is its event loop blocked?", "silent_for", l.cfg.Silence)
}

func (l *link) read() error {
	for {
		m, err := l.conn.Receive()
		if err != nil {
			return &engine.Error{Code: engine.ErrBadPayload, Err: err}
		}
		l.heard.Store(true)
		if err := l.take(m); err != nil {
			return err
		}
	}
}

func (l *link) take(m *Message) error {
	switch {
	case m.Op == "pong":
	case m.Op == "hello":
		return l.hello(m)
	case l.client == nil:
		return errorf(engine.ErrBadPayload, "the first message must be hello, not %q", m.Op)
	case m.Op == "leave":
		if l.slots != nil {
			l.slots.drain()
		}
		workers := l.joined
		l.wg.Go(func() { l.leave(workers, cmp.Or(m.Within.Duration(), dispatch.DrainTime)) })
	case m.Op == "follow" || m.Op == "watch":
		l.takeReader(m)
	case m.Op == "forget":
		l.readers.forget(m.Reader)
	case m.Op == "decoded" || m.Op == "converted" || m.Op == "erased":
		l.decoded(m)
	case m.Op == "outbox_row":
		l.announceRow(m)
	case m.Run == 0:
		if l.cfg.Outbox != nil { // so that a test finds the effects of the rows that it has committed
			l.cfg.Outbox.Send(m.LooksForRun())
		}
		return l.outside(m)
	default:
		l.mu.Lock()
		r := l.mu.runs[m.Run]
		if m.Op == "end" {
			delete(l.mu.runs, m.Run)
		}
		l.mu.Unlock()
		if r != nil { // else the message has crossed the end of its run
			return r.take(m)
		}
	}
	return nil
}

func unknownOp(m *Message) error {
	return errorf(engine.ErrBadPayload, "the op %q is unknown here: use an engine that is as new as the SDK", m.Op)
}

// leave lets the running methods end, and then ends the connection.
func (l *link) leave(workers []*dispatch.Worker, grace time.Duration) {
	ctx, cancel := context.WithTimeout(l.ctx, grace)
	defer cancel()
	var draining sync.WaitGroup
	for _, c := range workers { // at the same time, or the later ones would begin actions for which no time is left
		draining.Go(func() {
			if err := c.Drain(ctx); err != nil {
				l.log.Warn("not all methods have ended in time; they will run again", "error", err)
			}
		})
	}
	draining.Wait()
	for _, c := range workers {
		c.Deactivate()
	}
	l.left.Store(l.ctx.Err() == nil)
	l.send(&Message{Op: "bye"})
	l.end()
}

// close ends the workers. If the application has died, its attempts count as lost, so that
// a method that kills its process is parked in the end.
func (l *link) close(died bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(l.ctx), leaveWait)
	defer cancel()
	l.awaitLastRecords(ctx)
	for _, c := range l.joined {
		end := c.Close
		if died {
			end = c.Fail
		}
		if err := end(ctx); err != nil {
			l.cfg.Logger.Warn("cannot remove the worker of an application", "error", err)
		}
	}
}
