package dispatch

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This is the protocol of posted outcomes between a worker and the server of its
// engine, with the mailbox as it is: one actor, a few requests, and in every order what
// may come between. An actor's state is the list of the requests that it has handled.

// postFault is a rule that the walk leaves out, to see that it is needed.
type postFault string

const (
	acceptsAll    postFault = "the server records what rests on a rejected outcome"
	acceptsStale  postFault = "the server records what rests on a state that was changed from outside"
	neverVoid     postFault = "what runs when an outcome is rejected goes on"
	callsAhead    postFault = "an attempt calls before what it rests on is answered"
	keepsInstance postFault = "the instance stays after a recall"
	goesBehind    postFault = "what was rejected goes to the end of the line"
	sendsAllAgain postFault = "what rests on a rejected outcome is sent again, and not run"
	runsAgain     postFault = "a recall ends before all outcomes are answered"
)

// postFrame goes from the worker to the server.
type postFrame struct {
	kind  string // post, finish, begin (with load), call, ack
	id    int
	state []int
	upon  bool
}

// postEvent goes from the server to the worker.
type postEvent struct {
	kind  string // deliver, answer, reply, forget, cancel
	id    int
	ok    bool
	rests bool // not ok, since it rests on what was refused
	state []int
}

const fromOutside = 100 // the value that an operator writes

// postWalk is one state of the whole.
type postWalk struct {
	fault postFault
	n     int

	// The server.
	flow     []int
	recorded []int
	state    []int
	cut      bool
	unseen   int // outcomes since the operator's write that have not seen it
	refusals int // left: a full disk
	forces   int // left: an operator ends a request by force
	writes   int // left: an operator writes state
	deaths   int // left
	toServer []postFrame
	worker   []postEvent

	// The worker.
	box     *mailbox
	all     map[int]*entry
	mem     []int // of the instance
	live    bool  // there is an instance
	stale   bool
	again   map[int][]int // outcomes to be sent again
	run     *entry        // has the turn
	wrote   []int         // the state that it leaves
	waiting string        // for the reply to this
	called  bool

	wrong string
}

func newPostWalk(n int, fault postFault) *postWalk {
	w := &postWalk{fault: fault, n: n, refusals: 1, forces: 1, writes: 1, deaths: 1}
	for i := 1; i <= n; i++ {
		w.flow = append(w.flow, i)
	}
	w.join()
	return w
}

// join is a worker that is given all that is pending.
func (w *postWalk) join() {
	w.box, w.all, w.again = &mailbox{}, map[int]*entry{}, map[int][]int{}
	w.mem, w.live, w.stale, w.run, w.wrote, w.waiting, w.called = nil, false, false, nil, nil, "", false
	w.toServer, w.worker, w.cut = nil, nil, false
	for _, id := range w.flow {
		w.worker = append(slices.Clone(w.worker), postEvent{kind: "deliver", id: id})
	}
}

func (w *postWalk) fail(format string, args ...any) {
	if w.wrong == "" {
		w.wrong = fmt.Sprintf(format, args...)
	}
}

// step is something that may happen next.
type postStep struct {
	name string
	do   func()
}

func (w *postWalk) steps() (all []postStep) {
	can := func(ok bool, name string, do func()) {
		if ok {
			all = append(all, postStep{name, do})
		}
	}
	can(len(w.toServer) > 0, "server takes", func() { w.serve(false) })
	can(len(w.toServer) > 0 && w.refusals > 0 && w.toServer[0].kind != "ack", "server takes, disk full", func() {
		w.refusals--
		w.serve(true)
	})
	for _, id := range w.flow {
		can(w.forces > 0, fmt.Sprintf("operator ends %d", id), func() {
			w.forces--
			w.flow = slices.DeleteFunc(slices.Clone(w.flow), func(x int) bool { return x == id })
			w.worker = append(slices.Clone(w.worker), postEvent{kind: "cancel", id: id})
		})
	}
	can(w.writes > 0, "operator writes", func() {
		w.writes--
		w.state = append(slices.Clone(w.state), fromOutside)
		w.cut = w.cut || w.fault != acceptsStale
		w.worker = append(slices.Clone(w.worker), postEvent{kind: "forget"})
	})
	can(w.deaths > 0, "component dies", func() { w.deaths--; w.join() })
	can(len(w.worker) > 0, "component takes", w.take)
	can(w.run == nil, "component begins", w.begin)
	can(w.run != nil && w.waiting == "" && !w.called && (w.confirmed() || w.fault == callsAhead), "method calls", func() {
		w.called, w.waiting = true, "call"
		w.send(postFrame{kind: "call", id: w.id(w.run)})
	})
	can(w.run != nil && w.waiting == "", "method ends", w.end)
	return all
}

func (w *postWalk) id(e *entry) int { return int(e.d.Request.ID.Lo) }

func (w *postWalk) send(f postFrame) { w.toServer = append(slices.Clone(w.toServer), f) }

// confirmed: all that runs rests on is answered, and it counts.
func (w *postWalk) confirmed() bool { return len(w.box.posts.unanswered) == 0 && w.run.post != void }

// serve takes a frame at the server.
func (w *postWalk) serve(full bool) {
	f := w.toServer[0]
	w.toServer = w.toServer[1:]
	reply := func(kind string, ok bool) {
		w.worker = append(slices.Clone(w.worker), postEvent{kind: kind, id: f.id, ok: ok, state: w.state})
	}
	pending := slices.Contains(w.flow, f.id)
	switch f.kind {
	case "ack":
		w.cut = false
	case "post":
		if full || !pending || f.upon && w.cut {
			rests := f.upon && w.cut
			w.cut = w.cut || w.fault != acceptsAll
			reply("answer", false)
			w.worker[len(w.worker)-1].rests = rests
			return
		}
		w.record(f)
		reply("answer", true)
	case "finish":
		if pending && !full {
			w.record(f)
		}
		reply("reply", !full) // of what an operator has ended nothing is recorded, and it is over
	case "begin":
		reply("reply", pending)
	case "call":
		if pending && w.flow[0] != f.id {
			w.fail("a call of %d is recorded, and %d has not ended", f.id, w.flow[0])
		}
		reply("reply", pending)
	}
}

// record applies an outcome.
func (w *postWalk) record(f postFrame) {
	if w.flow[0] != f.id {
		w.fail("%d is recorded before %d", f.id, w.flow[0])
	}
	seen := f.state[:len(f.state)-1]
	without := slices.DeleteFunc(slices.Clone(w.state), func(x int) bool { return x == fromOutside })
	switch {
	case slices.Equal(seen, w.state):
	case slices.Equal(seen, without) && w.unseen == 0: // it ran when the operator wrote
		w.unseen++
	default:
		w.fail("%d has seen %v, and recorded is %v", f.id, seen, w.state)
	}
	w.state, w.flow, w.recorded = append(slices.Clone(w.state), f.id), w.flow[1:], append(slices.Clone(w.recorded), f.id)
}

// take takes an event at the worker.
func (w *postWalk) take() {
	e := w.worker[0]
	w.worker = w.worker[1:]
	switch e.kind {
	case "deliver":
		x := testEntry(uint64(e.id), nil)
		w.all[e.id] = x
		w.box.line.Add(x)
	case "cancel":
		if x := w.all[e.id]; x != nil {
			x.overruling.Store(&engine.Outcome{})
		}
	case "forget":
		w.stale = true
		if len(w.box.posts.unanswered) > 0 {
			w.recall()
		}
		w.send(postFrame{kind: "ack"})
	case "answer":
		x := w.box.answered(e.ok)
		if e.ok || e.rests && w.fault != sendsAllAgain {
			delete(w.again, w.id(x))
		}
		if !e.ok {
			w.recall()
			w.send(postFrame{kind: "ack"})
		}
	case "reply":
		w.replied(e)
	}
	w.restore()
}

func (w *postWalk) recall() {
	w.box.recall()
	if w.fault == neverVoid && w.run != nil {
		w.run.post = 0
	}
}

func (w *postWalk) restore() {
	if w.fault == runsAgain && w.box.posts.recalled && len(w.box.posts.unanswered) > 0 && w.box.quiet() {
		left := w.box.posts.unanswered
		w.box.posts.unanswered = nil
		defer func() { w.box.posts.unanswered = left }()
	}
	back := slices.Clone(w.box.posts.rejected)
	if !w.box.restore() {
		return
	}
	if w.fault == goesBehind {
		for _, x := range back {
			w.box.line.Remove(x)
			w.box.line.Add(x)
		}
	}
	w.stale = w.stale || w.fault != keepsInstance
}

// begin gives the turn to who may have it.
func (w *postWalk) begin() {
	e, _ := w.box.next(func(e *entry) bool {
		ahead := e.d.Attempts == 0 && e.overruling.Load() == nil && w.live && !w.stale
		return ahead || len(w.box.posts.unanswered) == 0
	})
	if e == nil {
		return
	}
	id := w.id(e)
	w.run, w.called, e.post = e, false, 0
	switch {
	case w.again[id] != nil:
		w.waiting, w.wrote = "finish", w.again[id]
		w.send(postFrame{kind: "finish", id: id, state: w.wrote})
	case e.d.Attempts > 0 || !w.live || w.stale:
		w.waiting = "begin"
		w.send(postFrame{kind: "begin", id: id})
	default:
		w.starts(w.mem)
	}
}

// starts is that code of the running attempt begins, on an instance in a state.
func (w *postWalk) starts(on []int) {
	id := w.id(w.run)
	if slices.Contains(w.recorded, id) {
		w.fail("%d runs again, and its outcome is recorded", id)
	}
	w.run.d.Attempts++
	w.waiting, w.live, w.stale = "", true, false
	w.wrote = append(slices.Clone(on), id)
}

// replied is that the attempt has the reply that it waits for.
func (w *postWalk) replied(e postEvent) {
	switch was := w.waiting; {
	case was == "begin" && e.ok && w.live && !w.stale:
		w.starts(w.mem)
	case was == "begin" && e.ok:
		w.starts(e.state)
	case was == "begin":
		w.leave(true)
	case was == "finish" && !e.ok: // the dispatcher insists
		w.send(postFrame{kind: "finish", id: w.id(w.run), state: w.wrote})
	case was == "finish" && w.again[w.id(w.run)] != nil: // of an instance that is stale
		delete(w.again, w.id(w.run))
		w.leave(false)
	case was == "finish":
		w.mem = w.wrote
		w.leave(w.run.overruling.Load() != nil)
	default:
		w.waiting = ""
	}
}

// end is that the code of the attempt has returned.
func (w *postWalk) end() {
	e := w.run
	switch {
	case e.post == void:
		w.run, e.phase, e.post = nil, waiting, 0
		w.box.yield(e)
		w.restore()
	case e.d.Attempts > 1 || e.overruling.Load() != nil:
		if !w.confirmed() {
			return // it waits
		}
		w.waiting = "finish"
		w.send(postFrame{kind: "finish", id: w.id(e), state: w.wrote})
	default:
		w.send(postFrame{kind: "post", id: w.id(e), state: w.wrote, upon: w.box.post(e)})
		w.again[w.id(e)] = w.wrote
		w.mem = w.wrote
		w.leave(false)
	}
}

func (w *postWalk) leave(spoiled bool) {
	e := w.run
	w.run, w.waiting, e.phase = nil, "", waiting
	w.stale = w.stale || spoiled
	w.box.yield(e)
	w.box.line.Remove(e)
	w.restore()
}

// key tells states apart.
func (w *postWalk) key() string {
	var b strings.Builder
	list := func(es []*entry) {
		for _, e := range es {
			fmt.Fprintf(&b, "%d/%d/%v/%v/%v ", w.id(e), e.d.Attempts, e.post == void, e.claimed(), e.overruling.Load() != nil)
		}
		b.WriteByte('|')
	}
	fmt.Fprint(&b, w.flow, w.recorded, w.state, w.cut, w.unseen, w.refusals, w.forces, w.writes, w.deaths, w.toServer, w.worker,
		w.mem, w.live, w.stale, w.again, w.wrote, w.waiting, w.called, w.box.posts.recalled)
	list(slices.Collect(w.box.line.All))
	list(w.box.posts.unanswered)
	list(w.box.posts.rejected)
	if w.run != nil {
		list([]*entry{w.run})
	}
	return b.String()
}

// settled checks a state in which nothing more happens of itself.
func (w *postWalk) settledInto(x *postNode) {
	if len(w.toServer)+len(w.worker) > 0 || w.run != nil {
		return
	}
	if w.begin(); w.run == nil && len(w.flow) > 0 {
		x.fail("nothing goes on, and %v are pending", w.flow)
	}
}

// clone copies a state; its slices are never changed in place.
func (w *postWalk) clone() *postWalk {
	c := *w
	c.all, c.again, c.box = map[int]*entry{}, maps.Clone(w.again), &mailbox{}
	for id, e := range w.all {
		x := &entry{d: e.d, phase: e.phase, post: e.post}
		x.overruling.Store(e.overruling.Load())
		c.all[id] = x
	}
	of := func(es []*entry) (out []*entry) {
		for _, e := range es {
			out = append(out, c.all[w.id(e)])
		}
		return out
	}
	for e := range w.box.line.All {
		c.box.line.Add(c.all[w.id(e)])
	}
	c.box.posts = posts{unanswered: of(w.box.posts.unanswered), rejected: of(w.box.posts.rejected), recalled: w.box.posts.recalled}
	if w.run != nil {
		c.run = c.all[w.id(w.run)]
	}
	if w.box.turn != nil {
		c.box.turn = c.all[w.id(w.box.turn)]
	}
	return &c
}

// postNode is a state that was come to, and how.
type postNode struct {
	*postWalk
	before *postNode
	name   string
}

func (n *postNode) way() string {
	if n.before == nil {
		return ""
	}
	return n.before.way() + "\n\t" + n.name
}

// walkPosts goes every way, the shortest first, and returns the first to something wrong.
func walkPosts(n int, fault postFault) (states int, wrong string) {
	seen := map[string]bool{}
	for now := []*postNode{{postWalk: newPostWalk(n, fault)}}; len(now) > 0; {
		var next []*postNode
		for _, at := range now {
			for i, s := range at.steps() {
				x := &postNode{at.clone(), at, s.name}
				x.steps()[i].do()
				key := x.key()
				if seen[key] {
					continue
				}
				seen[key] = true
				if x.wrong == "" {
					x.clone().settledInto(x)
				}
				if x.wrong != "" {
					return len(seen), x.wrong + ":" + x.way()
				}
				next = append(next, x)
			}
		}
		now = next
	}
	return len(seen), ""
}

func TestEveryWayOfPostedOutcomes(t *testing.T) {
	states, wrong := walkPosts(3, "")
	t.Logf("%d states", states)
	if wrong != "" {
		t.Fatal(wrong)
	}
}

func TestFaultsOfPostedOutcomes(t *testing.T) {
	if testing.Short() {
		t.Skip("an exhaustive search")
	}
	for _, fault := range []postFault{
		acceptsAll, acceptsStale, neverVoid, callsAhead, keepsInstance, goesBehind, sendsAllAgain, runsAgain,
	} {
		states, wrong := walkPosts(3, fault)
		if wrong == "" {
			t.Errorf("%s: not found in %d states", fault, states)
		}
		t.Logf("%s, after %d states: %s", fault, states, wrong)
	}
}
