package httpapi_test

import (
	"context"
	"errors"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// fake is a runtime and its engine in memory: it records what the face asks of
// them and answers as it was told.
type fake struct {
	uncommitted     bool // reads are never committed
	engine.Operator      // other methods panic

	mu      sync.Mutex
	next    uint64
	infos   []engine.Info // newest first
	fields  map[engine.Key][]byte
	actors  []engine.Actor
	paused  []engine.Actor
	calls   []dispatch.Call
	acts    []string
	refuse  error                               // of the next act or send
	outcome func(dispatch.Call) *engine.Outcome // nil: it never ends
	ended   chan struct{}
	fenced  chan struct{}

	attached atomic.Int32
}

func newFake() *fake {
	return &fake{fields: map[engine.Key][]byte{}, ended: make(chan struct{}), fenced: make(chan struct{})}
}

func (f *fake) Session() engine.Session { return &fakeSession{f: f} }

func (f *fake) Go(_ context.Context, c dispatch.Call) (v1.Wait, error) {
	id, err := f.send(c, engine.KindCall)
	if err != nil {
		return nil, err
	}
	return &fakeWait{f: f, id: id, call: c}, nil
}

func (f *fake) Tell(_ context.Context, c dispatch.Call) (engine.ID, error) {
	return f.send(c, engine.KindTell)
}

func (f *fake) SendStart(_ context.Context, c dispatch.Call) (func(context.Context) (dispatch.Started, error), error) {
	id, err := f.send(c, engine.KindTell)
	return func(context.Context) (dispatch.Started, error) { return dispatch.Started{ID: id}, nil }, err
}

func (f *fake) send(c dispatch.Call, kind engine.Kind) (engine.ID, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.refuse != nil {
		return engine.ID{}, f.refuse
	}
	f.calls = append(f.calls, c)
	f.next++
	id := engine.ID{Hi: 7, Lo: f.next}
	f.infos = slices.Insert(f.infos, 0, engine.Info{
		Request: &engine.Request{
			Frame: engine.Frame{ID: id, Actor: c.To}, Step: 1, Kind: kind, Method: c.Method,
			Payload: c.Payload, Created: time.Unix(int64(1000+f.next), 0), NotBefore: c.NotBefore,
		},
		Status: engine.StatusQueued,
		Cursor: engine.Cursor{At: engine.Position(f.next)},
	})
	return id, nil
}

func (f *fake) Attach(id engine.ID, _ dispatch.Handle) v1.Wait {
	f.attached.Add(1)
	return &fakeWait{f: f, id: id}
}

// Read waits as the runtime does: for a commit, not beyond ctx.
func (f *fake) Read(ctx context.Context, _ dispatch.Call) (*engine.Outcome, error) {
	if f.uncommitted {
		<-ctx.Done()
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return &engine.Outcome{Value: []byte(`"read"`)}, nil
}

func (f *fake) Call(_ context.Context, c dispatch.Call) (*engine.Outcome, error) {
	if _, err := f.send(c, engine.KindCall); err != nil {
		return nil, err
	}
	return &engine.Outcome{Value: []byte("true")}, nil
}

func (f *fake) Remind(context.Context, engine.ReminderChange) error { return f.refuse }

func (f *fake) Reminder(_ context.Context, a engine.Actor, name string) (*engine.Reminder, error) {
	return nil, engine.NoReminder(a, name)
}

func (f *fake) PageOfReminders(context.Context, string, string, int) ([]engine.Reminder, string, error) {
	return nil, "", f.refuse
}

func (f *fake) Trigger(context.Context, engine.Actor, string, string) (dispatch.Triggered, error) {
	return dispatch.Triggered{}, f.refuse
}

func (f *fake) Backfill(context.Context, dispatch.Backfill) (dispatch.Backfilled, error) {
	return dispatch.Backfilled{}, f.refuse
}

func (f *fake) Holders(context.Context, engine.Actor) ([]engine.ID, error) { return nil, f.refuse }

func (f *fake) Stop(context.Context, []engine.ID, string) error { return f.refuse }

type fakeWait struct {
	f    *fake
	id   engine.ID
	call dispatch.Call
}

func (p *fakeWait) ID() engine.ID { return p.id }

func (p *fakeWait) Outcome(ctx context.Context) (*engine.Outcome, error) {
	if p.f.outcome != nil {
		return p.f.outcome(p.call), nil
	}
	select {
	case <-p.f.ended:
		return &engine.Outcome{Value: []byte("1")}, nil
	case <-ctx.Done():
		return nil, &engine.Error{Code: engine.ErrOutcomeUnknown, Invocation: p.id.String(), Err: ctx.Err()}
	}
}

// drawn gives the ids of fakes that they give to nothing.
var drawn = engine.NewSeries(engine.Random)

type fakeSession struct {
	engine.Session // other methods panic
	f              *fake
}

func (s *fakeSession) Last() engine.Position                       { return 42 }
func (s *fakeSession) Origin() engine.Origin                       { return 1 }
func (s *fakeSession) Wait(context.Context, engine.Position) error { return nil }
func (s *fakeSession) Operator() engine.Operator                   { return s.f }
func (s *fakeSession) Fenced() <-chan struct{}                     { return s.f.fenced }
func (s *fakeSession) NewID() engine.ID                            { return drawn.Next() }

// PutChunk keeps nothing.
func (s *fakeSession) PutChunk(context.Context, large.ID, []byte) error { return nil }

func (s *fakeSession) KeepChunks(context.Context, []large.ID) error { return engine.ErrNotFound }

func (s *fakeSession) Chunk(context.Context, large.ID) ([]byte, error) {
	return nil, engine.ErrNotFound
}

func (s *fakeSession) Ask(context.Context, *engine.Question) ([]byte, error) {
	return nil, engine.ErrNotFound
}

func (s *fakeSession) Members() *engine.Members {
	var r engine.Roster
	r.Change([]engine.Member{{
		Worker: engine.Worker{Name: "one", Types: []engine.Type{{Name: "Account", Methods: []engine.Method{
			{Name: "Balance", ReadOnly: true}, {Name: "Deposit"}, {Name: "Withdraw"},
		}}}},
		Session: 7, Joined: time.Unix(900, 0),
	}})
	return r.Members()
}

func (s *fakeSession) Load(context.Context, engine.Actor) ([]engine.Field, error) {
	var out []engine.Field
	for k, v := range s.f.fields {
		if !k.InMap {
			out = append(out, engine.Field{Key: k, Value: v})
		}
	}
	return out, nil
}

func (s *fakeSession) Lookup(_ context.Context, _ engine.Actor, k engine.Key) ([]byte, bool, error) {
	v, ok := s.f.fields[k]
	return v, ok, nil
}

func (f *fake) Maps(context.Context, engine.Actor) (names []string, err error) {
	for k := range f.fields {
		if k.InMap {
			names = append(names, k.Field)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

func (s *fakeSession) Scan(_ context.Context, _ engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	var out []engine.Field
	for k, v := range s.f.fields {
		if k.InMap && k.Field == field && k.Entry >= from {
			out = append(out, engine.Field{Key: k, Value: v})
		}
	}
	slices.SortFunc(out, func(a, b engine.Field) int {
		if a.Entry < b.Entry {
			return -1
		}
		return 1
	})
	return out[:min(limit, len(out))], nil
}

func (f *fake) Invocations(_ context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return func(yield func(engine.Info, error) bool) {
		n := 0
		for _, in := range f.infos {
			if q.Status != "" && in.Status != q.Status || q.Method != "" && in.Request.Method != q.Method ||
				!q.Behind.IsZero() && !in.Cursor.Behind(q.Behind) {
				continue
			}
			if !yield(in, nil) {
				return
			}
			if n++; n == q.Limit {
				return
			}
		}
	}
}

func (f *fake) Invocation(_ context.Context, id engine.ID) (engine.Info, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, in := range f.infos {
		if in.Request.ID == id {
			return in, nil
		}
	}
	return engine.Info{}, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String()}
}

func (f *fake) act(what string, id engine.ID, to engine.Status) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.refuse != nil {
		return f.refuse
	}
	f.acts = append(f.acts, what)
	for i := range f.infos {
		if f.infos[i].Request.ID == id {
			f.infos[i].Status = to
		}
	}
	return nil
}

func (f *fake) Cancel(_ context.Context, id engine.ID, reason string, force bool) error {
	what := "cancel " + reason
	if force {
		what += " by force"
	}
	return f.act(what, id, engine.StatusCanceled)
}

func (f *fake) Answer(_ context.Context, id engine.ID, o *engine.Outcome) error {
	what := "answer " + string(o.Value)
	if o.Failure != nil {
		what = "answer error " + o.Failure.Code + " " + o.Failure.Message
	}
	return f.act(what, id, engine.StatusDone)
}

func (f *fake) ResumeAccepting(_ context.Context, id engine.ID, _ engine.Acceptance) error {
	return f.act("resume", id, engine.StatusQueued)
}

func (f *fake) Skip(_ context.Context, id engine.ID) error {
	err := f.act("skip", id, engine.StatusCanceled)
	f.infos = slices.DeleteFunc(f.infos, func(in engine.Info) bool { return in.Request.ID == id })
	return err
}

func (f *fake) Pause(_ context.Context, a engine.Actor) error {
	return f.act("pause "+a.String(), engine.ID{}, "")
}

func (f *fake) Unpause(_ context.Context, a engine.Actor) error {
	return f.act("unpause "+a.String(), engine.ID{}, "")
}

func (f *fake) Purge(_ context.Context, a engine.Actor) error {
	return f.act("purge "+a.String(), engine.ID{}, "")
}

func (f *fake) Actors(_ context.Context, _, from string, limit int) ([]engine.Actor, error) {
	var out []engine.Actor
	for _, a := range f.actors {
		if a.ID >= from && len(out) < limit {
			out = append(out, a)
		}
	}
	return out, nil
}

// Write takes the acts of the audit trail.
func (f *fake) Write(context.Context, engine.Actor, []engine.Write) error { return nil }

func (f *fake) Types(context.Context) ([]string, error) { return []string{"Account", "Old"}, nil }

func (f *fake) Ready(context.Context) error { return f.refuse }

func (f *fake) Stats(context.Context) (engine.Stats, error) {
	return engine.Stats{InFlow: len(f.infos), Paused: f.paused, Durability: "process", Last: 42, Committed: 42, Live: map[uint64]int{7: 3}}, nil
}

var errBusy = errors.New("purge actor Account/a: code runs on it")

func (f *fake) Questions(context.Context, engine.AskQuery) ([]engine.Ask, string, error) {
	return nil, "", nil
}

func (f *fake) Reply(_ context.Context, id engine.ID, _ []byte) error {
	return engine.NoQuestion(id.String())
}

func (f *fake) Report(context.Context, engine.Inquiry) ([]byte, error) { return []byte("{}"), nil }

func (*fake) SendRequest(context.Context, dispatch.Offer) (func(context.Context) (*engine.Outcome, error), error) {
	return nil, errors.ErrUnsupported
}

func (*fake) Offer(context.Context, dispatch.Offer) error { return nil }
