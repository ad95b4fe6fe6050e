package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/viewers"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
)

// neighbourLoad is a request of another client, which is repeated.
type neighbourLoad struct {
	name string
	do   func(ctx context.Context) error
}

// loads returns all loads. Those of the map come first, because a checkpoint makes
// reads of its entries cheap.
func (n *neighbourhood) loads() []neighbourLoad {
	return []neighbourLoad{
		{"map-entry", func(ctx context.Context) error { return n.read(ctx, (*Ledger).Entry) }},
		{"map-page", func(ctx context.Context) error { return n.read(ctx, (*Ledger).Page) }},
		{"list-page", func(ctx context.Context) error { return n.list(ctx, engine.Query{Limit: 100}) }},
		{"list-all", func(ctx context.Context) error { return n.list(ctx, engine.Query{Type: absent}) }},
		{"list-actors", n.listActors},
		{"list-types", n.listTypes},
		{"stats", n.stats},
		{"events", n.events},
		{"viewers", n.view},
		{"cancel", n.cancel},
		{"purge", func(ctx context.Context) error { return n.purge(ctx, 100) }},
		{"cancel-tree", n.cancelTree},
		{"wait-many", n.waitMany},
		{"tell-many", func(ctx context.Context) error { return n.purge(ctx, mailbox) }},
		{"write-many", n.writeMany},
		{"join-fail", n.joinFail},
		{"checkpoint", n.checkpoint},
		{"write-large", n.writeLarge},
		{"garbage", n.allocate},
	}
}

// NeighbourLoads returns the names of the loads of [Neighbours].
func NeighbourLoads() (names []string) {
	for _, l := range (&neighbourhood{}).loads() {
		names = append(names, l.name)
	}
	return names
}

const (
	absent  = "Absent" // a type that is rarely hosted: its invocations wait
	caller  = "Caller" // a type whose invocations run and make calls
	mailbox = 10_000   // maximum number of invocations that wait for one actor
	callees = 1_000    // number of callees of one caller
)

// neighbourhood is an engine with many waiting invocations, and a quiet actor.
type neighbourhood struct {
	size int
	app  *pawl.App
	eng  engine.Engine // the engine of the application
	s    engine.Session
	op   engine.Operator
	next int // cancel: the actor of the next invocation
	wait []engine.ID
	made []*engine.Request // by allocate

	round context.Context // ends with the measurement that the load runs beside
}

// Ledger is an actor with a large map.
type Ledger struct{ entries pawl.Map[string, int] }

// Fill sets the entries from one number to another.
func (l *Ledger) Fill(ctx context.Context, in [2]int) (pawl.None, error) {
	for i := in[0]; i < in[1]; i++ {
		l.entries.Set(ctx, strconv.Itoa(i), i)
	}
	return pawl.None{}, nil
}

// Entry reads one entry.
func (l *Ledger) Entry(ctx context.Context, _ pawl.None) (int, error) {
	v, _, err := l.entries.Get(ctx, "7")
	return v, err
}

// Page reads a hundred entries.
func (l *Ledger) Page(ctx context.Context, _ pawl.None) (n int, err error) {
	for _, err := range l.entries.From(ctx, "5") {
		if n++; err != nil || n == 100 {
			return n, err
		}
	}
	return n, nil
}

// openNeighbourhood opens an engine and fills it.
func openNeighbourhood(ctx context.Context, dir string, o *NeighboursOptions) (_ *neighbourhood, err error) {
	n := &neighbourhood{size: o.Size}
	defer func() {
		if err != nil {
			err = errors.Join(err, n.close(context.WithoutCancel(ctx)))
		}
	}()
	// Loads that write much cause checkpoints too.
	u := url.URL{Scheme: "local", Opaque: (&url.URL{Path: dir}).EscapedPath(), RawQuery: url.Values{
		"durability": {o.Durability}, "checkpoint": {"64MiB"}, "retain": {"0s"},
	}.Encode()}
	cfg := counter.Config("quiet")
	if n.app, err = pawl.Open(ctx, u.String(), cfg); err != nil {
		return nil, err
	}
	pawl.Register[counter.Counter](n.app)
	pawl.Register[Ledger](n.app)
	if err := n.app.Start(ctx); err != nil {
		return nil, err
	}
	if n.eng, err = engine.Open(ctx, u.String(), engine.Options{App: cfg.App, Logger: cfg.Logger}); err != nil {
		return nil, err
	}
	if n.s, err = n.eng.Join(ctx, engine.Worker{Name: "neighbour", Types: []engine.Type{{Name: caller}}}, idleHandler{}); err != nil {
		return nil, err
	}
	n.op = n.s.Operator()
	return n, n.fill(ctx)
}

// fill creates the waiting invocations, the paused actors and the entries.
func (n *neighbourhood) fill(ctx context.Context) error {
	n.wait = make([]engine.ID, n.size)
	for i := range n.wait {
		if err := cmp.Or(ctx.Err(), n.tell(i)); err != nil {
			return err
		}
	}
	for i := range min(n.size, 10_000) {
		if err := n.op.Pause(ctx, engine.Actor{Type: absent, ID: strconv.Itoa(i)}); err != nil {
			return err
		}
	}
	if _, err := n.callMany("busy"); err != nil { // keeps its actor busy, see waitMany
		return err
	}
	actx := n.app.Context(context.WithoutCancel(ctx))
	for i := 0; i < n.size; i += 1000 {
		_, err := pawl.Call(actx, pawl.Actor[*Ledger]("large"), (*Ledger).Fill, [2]int{i, min(i+1000, n.size)})
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func (n *neighbourhood) close(ctx context.Context) (err error) {
	if n.s != nil {
		err = n.s.Leave(ctx)
	}
	if n.eng != nil {
		err = errors.Join(err, n.eng.Close())
	}
	if n.app != nil {
		err = errors.Join(err, n.app.Close())
	}
	return err
}

// tell sends the tell that waits for an actor of the absent type.
func (n *neighbourhood) tell(i int) error {
	r := n.request(strconv.Itoa(i))
	n.wait[i] = r.ID
	_, err := n.s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}})
	return err
}

func (n *neighbourhood) request(id string) *engine.Request {
	return &engine.Request{
		Frame: engine.Frame{ID: n.s.NewID(), Actor: engine.Actor{Type: absent, ID: id}},
		Step:  1, Kind: engine.KindTell, Method: "Do", Payload: []byte("{}"),
	}
}

func (n *neighbourhood) read(ctx context.Context, method func(*Ledger, context.Context, pawl.None) (int, error)) error {
	_, err := pawl.Call(n.app.Context(context.WithoutCancel(ctx)), pawl.Actor[*Ledger]("large"), method, pawl.None{})
	return err
}

func (n *neighbourhood) list(ctx context.Context, q engine.Query) error {
	for _, err := range n.op.Invocations(ctx, q) {
		if err != nil {
			return err
		}
	}
	return nil
}

func (n *neighbourhood) listActors(ctx context.Context) error {
	_, err := n.op.Actors(ctx, absent, "", 100)
	return err
}

func (n *neighbourhood) listTypes(ctx context.Context) error {
	_, err := n.op.Types(ctx)
	return err
}

func (n *neighbourhood) stats(ctx context.Context) error {
	_, err := n.op.Stats(ctx)
	return err
}

// view has 20 viewers look at the console until the round ends. They poll every few seconds, so
// the round should be longer than that.
func (n *neighbourhood) view(ctx context.Context) error {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	console := n.app.Console(pawl.WithLogin(func(*http.Request) (name, role string) { return "", "operator" }))
	server := web.Serve(l, v1.Guard(console, access.DoorOf(l.Addr(), "", slog.Default())), web.Config{})
	crowd := viewers.Crowd{URL: "http://" + l.Addr().String(), Type: absent, Actor: "Counter/quiet", Invocation: n.wait[0].String()}
	return errors.Join(crowd.Watch(n.round), server.Close())
}

// events reads all events of the journal.
func (n *neighbourhood) events(ctx context.Context) error {
	tail, err := n.op.Tail(ctx, 0, engine.EventFilter{Until: n.s.Last()})
	if err != nil {
		return err
	}
	defer tail.Close()
	for {
		if _, err := tail.Next(ctx); err != nil {
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
	}
}

// cancel cancels a thousand invocations, one after the other, and replaces them.
func (n *neighbourhood) cancel(ctx context.Context) error {
	for range min(n.size, 1000) {
		if err := n.op.Cancel(ctx, n.wait[n.next], "", false); err != nil {
			return err
		}
		if err := n.tell(n.next); err != nil {
			return err
		}
		n.next = (n.next + 1) % n.size
	}
	return nil
}

// purge fills the mailbox of an actor, by outcomes with atOnce tells each, and purges it.
func (n *neighbourhood) purge(ctx context.Context, atOnce int) error {
	for range mailbox / atOnce {
		by, err := n.begin("telling")
		if err != nil {
			return err
		}
		ef := &engine.Effects{}
		for range atOnce {
			ef.Requests = append(ef.Requests, n.request("purged"))
		}
		if _, err := n.s.Finish(engine.Attempt{ID: by.ID, Step: 1, N: 1}, ef, &engine.Outcome{}); err != nil {
			return err
		}
	}
	return n.op.Purge(ctx, engine.Actor{Type: absent, ID: "purged"})
}

// begin starts an invocation of the type caller.
func (n *neighbourhood) begin(id string) (*engine.Request, error) {
	r := n.request(id)
	r.Actor.Type = caller
	_, err := n.s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}})
	return r, err
}

// callMany starts an invocation that waits for many others.
func (n *neighbourhood) callMany(id string) (*engine.Request, error) {
	root, err := n.begin(id)
	if err != nil {
		return nil, err
	}
	for i := range callees {
		if err := n.call(root, n.request(id+strconv.Itoa(i))); err != nil {
			return nil, err
		}
	}
	return root, nil
}

// call makes one invocation call another one.
func (n *neighbourhood) call(by, r *engine.Request) error {
	r.Kind, r.Caller, r.Depth = engine.KindNested, &by.Frame, by.Depth+1
	_, err := n.s.Send(engine.Attempt{ID: by.ID, Step: 1, N: 1}, &engine.Effects{Requests: []*engine.Request{r}})
	return err
}

// cancelTree cancels by force an invocation that waits for many others.
func (n *neighbourhood) cancelTree(ctx context.Context) error {
	root, err := n.callMany("tree")
	if err != nil {
		return err
	}
	return n.drop(ctx, root)
}

// drop ends an invocation of the type caller.
func (n *neighbourhood) drop(ctx context.Context, r *engine.Request) error {
	if err := n.op.Cancel(ctx, r.ID, "", true); err != nil {
		return err
	}
	_, err := n.s.Finish(engine.Attempt{ID: r.ID, Step: 1, N: 1}, &engine.Effects{}, &engine.Outcome{})
	if engine.CodeOf(err) == engine.ErrFenced { // expected: its code returns after the cancel
		return nil
	}
	return err
}

// waitMany makes calls that wait for an actor which itself waits for many others, so
// that the engine must check each for a cycle.
func (n *neighbourhood) waitMany(ctx context.Context) error {
	by, err := n.begin("waiting")
	if err != nil {
		return err
	}
	for range 100 {
		r := n.request("busy")
		r.Actor.Type = caller
		if err := n.call(by, r); err != nil {
			return err
		}
		if err := n.drop(ctx, r); err != nil {
			return err
		}
	}
	return n.drop(ctx, by)
}

// writeMany writes many entries in one record.
func (n *neighbourhood) writeMany(ctx context.Context) error {
	writes := make([]engine.Write, mailbox)
	for i := range writes {
		writes[i] = engine.Write{Key: engine.Key{Field: "map", Entry: strconv.Itoa(i), InMap: true}, Value: []byte("value")}
	}
	return n.op.Write(ctx, engine.Actor{Type: absent, ID: "written"}, writes)
}

// joinFail lets a worker join that hosts the type of the waiting invocations, and
// fail.
func (n *neighbourhood) joinFail(ctx context.Context) error {
	eng, ok := n.eng.(interface{ Fail(s engine.Session) error })
	if !ok {
		return fmt.Errorf("%T has no components that fail", n.eng)
	}
	s, err := n.eng.Join(ctx, engine.Worker{Name: "visitor", Types: []engine.Type{{Name: absent}}}, idleHandler{})
	if err != nil {
		return err
	}
	return eng.Fail(s)
}

// checkpoint changes many entries and makes a checkpoint, which also visits all waiting invocations.
func (n *neighbourhood) checkpoint(ctx context.Context) error {
	eng, ok := n.eng.(interface{ Checkpoint() error })
	if !ok {
		return fmt.Errorf("%T makes no checkpoints", n.eng)
	}
	if err := n.writeMany(ctx); err != nil {
		return err
	}
	return eng.Checkpoint()
}

// writeLarge writes a large value. Repeated without pause, it writes faster than a disk.
func (n *neighbourhood) writeLarge(ctx context.Context) error {
	return n.op.Write(ctx, engine.Actor{Type: absent, ID: "written"}, []engine.Write{{
		Key: engine.Key{Field: "cell"}, Value: make([]byte, 64<<10),
	}})
}

// allocate makes requests and sends none. It does not use the engine, and so shows the delay that Go's garbage
// collector and scheduler cause beside any busy goroutine.
func (n *neighbourhood) allocate(context.Context) error {
	n.made = nil
	for i := range 100 {
		n.made = append(n.made, n.request(strconv.Itoa(i)))
	}
	return nil
}

// idleHandler hosts actors and ignores their requests.
type idleHandler struct{}

func (idleHandler) Deliver(engine.Delivery)                       {}
func (idleHandler) Respond(engine.Response)                       {}
func (idleHandler) Cancel(*engine.Request, *engine.Outcome, bool) {}
func (idleHandler) Revoke(*engine.Request)                        {}
func (idleHandler) Interrupt(*engine.Request, engine.Mark)        {}
func (idleHandler) TryNow(*engine.Request, []engine.ID)           {}
func (idleHandler) Move(engine.Actor)                             {}
func (idleHandler) CallerGone(*engine.Request)                    {}
func (idleHandler) Pause(engine.Actor, bool)                      {}
func (idleHandler) Forget(engine.Actor)                           {}
func (idleHandler) Begun(*engine.Request) (time.Time, bool)       { return time.Time{}, false }
func (idleHandler) Read(context.Context, *engine.Request) (*engine.Outcome, error) {
	return nil, errors.New("idleHandler does not read")
}

func (idleHandler) Ask(context.Context, *engine.Question) ([]byte, error) {
	return nil, errors.New("nothing is answered here")
}
