// The examples share one file, since pkg.go.dev runs only those whose helpers are in their file.

package mesh_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"time"

	"github.com/pawl-go/pawl/mesh"
)

// Say is a message to a chat room.
type Say struct {
	Who, Text string
}

// exampleNode starts a node on loopback.
func exampleNode(id string, peers ...mesh.Peer) *mesh.Node {
	n, err := mesh.Start(mesh.Config{
		ID: id, Listen: "127.0.0.1:0",
		Messages: []mesh.MessageType{mesh.Message[Say]("chat.say"), mesh.Message[string]("text")},
		Members:  mesh.Static(peers...),
		Logger:   slog.New(slog.NewTextHandler(io.Discard, nil)),
	})
	if err != nil {
		log.Fatal(err)
	}
	return n
}

// examplePair starts two nodes that know each other.
func examplePair() (a, b *mesh.Node, stop func()) {
	a = exampleNode("a")
	b = exampleNode("b", mesh.Peer{ID: "a", Addr: a.Addr()})
	for _, n := range []*mesh.Node{a, b} {
		if err := n.WaitForMembers(context.Background(), 2); err != nil {
			log.Fatal(err)
		}
	}
	return a, b, func() { a.Close(); b.Close() }
}

// Two nodes in one process; the second has the address of the first.
func Example() {
	ctx := context.Background()
	a := exampleNode("a")
	defer a.Close()
	b := exampleNode("b", mesh.Peer{ID: "a", Addr: a.Addr()})
	defer b.Close()
	if err := b.WaitForMembers(ctx, 2); err != nil {
		log.Fatal(err)
	}

	lines := 0
	_, err := mesh.Spawn(a, "room", func(c *mesh.Context, m Say) error {
		lines++
		if c.IsCall() {
			return c.Reply(fmt.Sprintf("%d: %s said %q", lines, m.Who, m.Text))
		}
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}

	room := mesh.At(b, mesh.Address[Say]{Node: "a", Name: "room"})
	if err := room.Cast(ctx, Say{"ann", "hello"}); err != nil { // no reply
		log.Fatal(err)
	}
	answer, err := mesh.Call[string](ctx, room, Say{"bob", "hi"}) // waits for it
	fmt.Println(answer, err)
	// Output: 2: bob said "hi" <nil>
}

// A new life has a new state; the name and the mailbox stay.
func ExampleSpawnNew() {
	a := exampleNode("a")
	defer a.Close()
	ref, err := mesh.SpawnNew(a, "counter", func(*mesh.Context) (mesh.Handler[string], error) {
		count := 0 // of this life
		return func(c *mesh.Context, m string) error {
			if m == "fail" {
				return errors.New("as told")
			}
			count++
			return c.Reply(count)
		}, nil
	}, mesh.Restart(mesh.RestartOnError, 3, time.Minute))
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	for _, m := range []string{"x", "x", "fail", "x"} {
		n, err := mesh.Call[int](ctx, ref, m)
		fmt.Println(n, errors.Is(err, mesh.RemoteNoReply))
	}
	// Output:
	// 1 false
	// 2 false
	// 0 true
	// 1 false
}

// OutcomeUnknown decides whether a message can be sent again safely.
func ExampleOutcomeUnknown() {
	a, b, stop := examplePair()
	defer stop()
	if _, err := mesh.Spawn(a, "silent", func(*mesh.Context, string) error { return nil }); err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"silent", "nobody"} {
		_, err := mesh.Call[string](context.Background(), mesh.At(b, mesh.Address[string]{Node: "a", Name: name}), "x")
		fmt.Printf("%v; may have been handled: %v\n", err, mesh.OutcomeUnknown(err))
	}
	// Output:
	// call silent on a: refused: the actor dropped the request; may have been handled: true
	// call nobody on a: refused: no actor holds that name; may have been handled: false
}

// Resolve checks that there is such an actor, and that it takes these messages.
func ExampleResolve() {
	a, b, stop := examplePair()
	defer stop()
	if _, err := mesh.Spawn(a, "texts", func(*mesh.Context, string) error { return nil }); err != nil {
		log.Fatal(err)
	}
	_, err := mesh.Resolve[string](context.Background(), b, "a", "texts")
	fmt.Println(err)
	_, err = mesh.Resolve[Say](context.Background(), b, "a", "texts")
	fmt.Println(err)
	// Output:
	// <nil>
	// resolve texts on a: the actor does not take these messages
}

// A monitor reports how an actor on another node has ended.
func ExampleRef_Monitor() {
	a, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	if _, err := mesh.Spawn(a, "worker", func(*mesh.Context, string) error { return errors.New("no paper") }); err != nil {
		log.Fatal(err)
	}
	worker := mesh.At(b, mesh.Address[string]{Node: "a", Name: "worker"})
	monitor, err := worker.Monitor(ctx)
	if err != nil {
		log.Fatal(err)
	}
	if err := worker.Cast(ctx, "print"); err != nil {
		log.Fatal(err)
	}
	exit, err := monitor.Exit(ctx)
	fmt.Println(exit.Reason, exit.Detail, err)
	// Output: error no paper <nil>
}

// A reply handle answers later, from anywhere.
func ExampleContext_ReplyTo() {
	a, b, stop := examplePair()
	defer stop()
	waiting := make(chan mesh.ReplyTo, 1)
	_, err := mesh.Spawn(a, "desk", func(c *mesh.Context, _ string) error {
		handle, err := c.ReplyTo()
		waiting <- handle
		return err
	})
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		handle := <-waiting
		if err := handle.Reply(a, "your turn"); err != nil {
			log.Print(err)
		}
	}()
	answer, err := mesh.Call[string](context.Background(), mesh.At(b, mesh.Address[string]{Node: "a", Name: "desk"}), "ticket")
	fmt.Println(answer, err)
	// Output: your turn <nil>
}

// TryCast never waits.
func ExampleRef_TryCast() {
	a := exampleNode("a")
	defer a.Close()
	err := mesh.At(a, mesh.Address[string]{Node: "b", Name: "x"}).TryCast("hello")
	fmt.Println(errors.Is(err, mesh.SendNotAMember), err)
	// Output: true send to x on b: no such node in the mesh
}

// Operations bypass the mailbox.
func ExampleRef_Suspend() {
	a, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	if _, err := mesh.Spawn(a, "x", func(*mesh.Context, string) error { return nil }); err != nil {
		log.Fatal(err)
	}
	x := mesh.At(b, mesh.Address[string]{Node: "a", Name: "x"})
	for _, op := range []func(context.Context) error{x.Suspend, x.Resume, x.Shutdown} {
		if err := op(ctx); err != nil {
			fmt.Println(err)
		}
	}
	_, err := x.Ping(ctx)
	fmt.Println(errors.Is(err, mesh.RemoteNoSuchActor) || err == nil)
	// Output: true
}

// Changes of membership come without a gap after the snapshot.
func ExampleNode_Subscribe() {
	ctx := context.Background()
	a := exampleNode("a")
	defer a.Close()
	events := a.Subscribe()
	defer events.Close()
	fmt.Println(len(events.Snapshot), "member")

	b := exampleNode("b", mesh.Peer{ID: "a", Addr: a.Addr()})
	if err := b.WaitForMembers(ctx, 2); err != nil {
		log.Fatal(err)
	}
	if err := b.Leave(ctx); err != nil {
		log.Fatal(err)
	}
	for range 2 {
		e, err := events.Next(ctx)
		fmt.Println(e.Member.ID, e.Kind, err)
	}
	// Output:
	// 1 member
	// b up <nil>
	// b left <nil>
}

// Casts that another node refuses are reported to their sender's node.
func ExampleNode_DeadLetters() {
	_, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	letters := b.DeadLetters(16)
	defer letters.Close()
	for range 3 {
		if err := mesh.At(b, mesh.Address[string]{Node: "a", Name: "nobody"}).Cast(ctx, "hello?"); err != nil {
			log.Fatal(err)
		}
	}
	var lost uint64
	for lost < 3 {
		l, err := letters.Next(ctx)
		if err != nil {
			log.Fatal(err)
		}
		lost += l.Count
		if lost == 3 {
			fmt.Println(lost, l.Reason, l.Target)
		}
	}
	// Output: 3 no_such_actor nobody@a
}

// Join links a node with peers that it did not know when it started.
func ExampleNode_Join() {
	ctx := context.Background()
	a, b := exampleNode("a"), exampleNode("b")
	defer a.Close()
	defer b.Close()
	if err := b.Join(ctx, mesh.Peer{ID: "a", Addr: a.Addr()}); err != nil {
		log.Fatal(err)
	}
	for _, m := range b.Members() {
		fmt.Println(m.ID, m.Reachable)
	}
	// Output:
	// b true
	// a true
}

// Inspect returns a node's state, for the tools of an operator.
func ExampleNode_Inspect() {
	a, b, stop := examplePair()
	defer stop()
	if _, err := mesh.Spawn(a, "room/1", func(*mesh.Context, string) error { return nil }); err != nil {
		log.Fatal(err)
	}
	info, err := b.Inspect(context.Background(), "a", "room/")
	fmt.Println(info.ID, info.State, len(info.Members), info.Actors[0].Name, err)
	// Output: a up 2 room/1 <nil>
}

// A handler answers calls; a cast has no reply.
func ExampleContext_Reply() {
	a := exampleNode("a")
	defer a.Close()
	handled := make(chan error, 2)
	r, err := mesh.Spawn(a, "x", func(c *mesh.Context, m string) error {
		handled <- c.Reply("got " + m)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	fmt.Println(mesh.Call[string](ctx, r, "a call"))
	fmt.Println(<-handled)
	fmt.Println(r.Cast(ctx, "a cast"))
	fmt.Println(<-handled)
	// Output:
	// got a call <nil>
	// <nil>
	// <nil>
	// mesh: the message is a cast, which has no reply
}

// An actor ends itself: Stop drops the waiting messages, Shutdown handles them first.
func ExampleContext_Stop() {
	a := exampleNode("a")
	defer a.Close()
	ctx := context.Background()
	r, err := mesh.Spawn(a, "once", func(c *mesh.Context, m string) error {
		c.Stop()
		return c.Reply(m)
	})
	if err != nil {
		log.Fatal(err)
	}
	monitor, err := r.Monitor(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(mesh.Call[string](ctx, r, "first"))
	exit, err := monitor.Exit(ctx)
	fmt.Println(exit.Reason, err)
	_, err = mesh.Call[string](ctx, r, "second")
	fmt.Println(errors.Is(err, mesh.SendClosed))
	// Output:
	// first <nil>
	// normal <nil>
	// true
}

// The caller's deadline travels with the call, independent of the nodes' clocks.
func ExampleContext_Deadline() {
	a, b, stop := examplePair()
	defer stop()
	_, err := mesh.Spawn(a, "x", func(c *mesh.Context, _ string) error {
		deadline, ok := c.Deadline()
		return c.Reply(fmt.Sprint(ok, time.Until(deadline) > time.Minute, " from ", c.From()))
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	defer cancel()
	x := mesh.At(b, mesh.Address[string]{Node: "a", Name: "x"})
	fmt.Println(mesh.Call[string](ctx, x, "", mesh.Timeout(0))) // no timeout but the context's
	// Output: true true from b <nil>
}

// Drop releases a caller that will get no reply.
func ExampleReplyTo_Drop() {
	a := exampleNode("a")
	defer a.Close()
	r, err := mesh.Spawn(a, "x", func(c *mesh.Context, _ string) error {
		later, err := c.ReplyTo()
		if err != nil {
			return err
		}
		return later.Drop(c.Node())
	})
	if err != nil {
		log.Fatal(err)
	}
	_, err = mesh.Call[string](context.Background(), r, "")
	fmt.Println(errors.Is(err, mesh.RemoteNoReply))
	// Output: true
}

// A message that is too large is not sent; the error holds the target and the limit.
func ExampleSendError() {
	_, b, stop := examplePair()
	defer stop()
	x := mesh.At(b, mesh.Address[string]{Node: "a", Name: "x"})
	err := x.TryCast(string(make([]byte, 5<<20)))
	if e, ok := errors.AsType[*mesh.SendError](err); ok && errors.Is(err, mesh.SendTooLarge) {
		fmt.Println(e.Actor, e.Node, e.Size > e.Limit)
	}
	// Output: x a true
}

// The other node refused the message: it was certainly not handled.
func ExampleReplyError() {
	_, b, stop := examplePair()
	defer stop()
	_, err := mesh.Call[string](context.Background(), mesh.At(b, mesh.Address[string]{Node: "a", Name: "x"}), "")
	if e, ok := errors.AsType[*mesh.ReplyError](err); ok {
		fmt.Println(e.Code == mesh.ReplyRemote, e.Err)
	}
	if e, ok := errors.AsType[*mesh.RemoteError](err); ok {
		fmt.Println(e.Code == mesh.RemoteNoSuchActor)
	}
	// Output:
	// true no actor holds that name
	// true
}

// Resolve fails if no actor has the name.
func ExampleAddressError() {
	_, b, stop := examplePair()
	defer stop()
	_, err := mesh.Resolve[string](context.Background(), b, "a", "x")
	e, ok := errors.AsType[*mesh.AddressError](err)
	fmt.Println(ok && e.Code == mesh.AddressNoSuchActor, e)
	// Output: true resolve x on a: no actor holds that name
}

// The code of an OpError shows whether the operation was sent.
func ExampleOpError() {
	_, b, stop := examplePair()
	defer stop()
	for _, node := range []string{"nobody", "a"} {
		err := mesh.At(b, mesh.Address[string]{Node: node, Name: "x"}).Shutdown(context.Background())
		fmt.Println(errors.Is(err, mesh.OpNotSent), errors.Is(err, mesh.OpReply))
	}
	// Output:
	// true false
	// false true
}

// A node that leaves lets its actors finish; peers report it as left, not as failed.
func ExampleNode_Leave() {
	a, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	changes := a.Subscribe()
	defer changes.Close()
	fmt.Println(b.Leave(ctx), b.State())
	e, err := changes.Next(ctx)
	fmt.Println(e.Member.ID, e.Kind, err)
	// Output:
	// <nil> defunct
	// b left <nil>
}

// This node comes first, the others by name.
func ExampleNode_Members() {
	a, _, stop := examplePair()
	defer stop()
	for _, m := range a.Members() {
		fmt.Println(m.ID, m.Reachable)
	}
	// Output:
	// a true
	// b true
}

// With an empty name Ping reaches the node itself. The methods of Node need no message
// type.
func ExampleNode_Ping() {
	a, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	if _, err := mesh.Call[string](ctx, exampleEcho(a), "hello"); err != nil { // the actor has started then
		log.Fatal(err)
	}
	took, err := b.Ping(ctx, mesh.AnyAddress{Node: "a"})
	fmt.Println(took > 0, err)
	info, err := b.ActorStatus(ctx, mesh.AnyAddress{Node: "a", Name: "echo"})
	fmt.Println(info.Status, err)
	fmt.Println(b.ShutdownActor(ctx, mesh.AnyAddress{Node: "a", Name: "echo"}))
	// Output:
	// true <nil>
	// running <nil>
	// <nil>
}

// Node.Monitor watches an actor by name, without its message type.
func ExampleNode_Monitor() {
	a, b, stop := examplePair()
	defer stop()
	echo := exampleEcho(a)
	ctx := context.Background()
	monitor, err := b.Monitor(ctx, echo.Address().Any())
	if err != nil {
		log.Fatal(err)
	}
	defer monitor.Stop() // it does nothing once the monitor has ended
	if err := echo.Shutdown(ctx); err != nil {
		log.Fatal(err)
	}
	<-monitor.Done()
	exit, err := monitor.Exit(ctx)
	fmt.Println(exit.Reason, err)
	// Output: normal <nil>
}

// A node that others may reach needs a secret or TLS. A peer that does not prove
// the secret is refused before anything it sends is parsed.
func ExampleStart() {
	cfg := mesh.Config{ID: "a", Listen: ":0", Logger: slog.New(slog.NewTextHandler(io.Discard, nil))}
	_, err := mesh.Start(cfg)
	fmt.Println(err)

	cfg.Secret = []byte("known to all nodes, and to nobody else")
	a, err := mesh.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	defer a.Close()
	fmt.Println(a.ID(), a.State())
	// Output:
	// start node "a": config: Listen ":0" can be reached from other machines: set TLS or Secret
	// a up
}

// The timeout of a call takes precedence over those of its reference and its node.
func ExampleCall() {
	a, b, stop := examplePair()
	defer stop()
	over := make(chan struct{})
	defer close(over)
	_, err := mesh.Spawn(a, "slow", func(c *mesh.Context, _ string) error {
		<-c.Done() // the caller's deadline travelled with the call
		<-over     // a return without a reply would give the caller another error
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
	slow := mesh.At(b, mesh.Address[string]{Node: "a", Name: "slow"}).WithTimeout(time.Hour)
	_, err = mesh.Call[string](context.Background(), slow, "x", mesh.Timeout(10*time.Millisecond))
	fmt.Println(errors.Is(err, mesh.ReplyTimeout), mesh.OutcomeUnknown(err))
	// Output: true true
}

// A type that is sent often may have an encoding of its own.
func ExampleBinaryMessage() {
	type tick uint64
	a, err := mesh.Start(mesh.Config{
		ID: "a",
		Messages: []mesh.MessageType{mesh.BinaryMessage("tick",
			func(dst []byte, m tick) ([]byte, error) { return binary.LittleEndian.AppendUint64(dst, uint64(m)), nil },
			func(data []byte) (tick, error) {
				if len(data) != 8 {
					return 0, fmt.Errorf("a tick of %d bytes", len(data))
				}
				return tick(binary.LittleEndian.Uint64(data)), nil
			})},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer a.Close()
	clock, err := mesh.Spawn(a, "clock", func(c *mesh.Context, m tick) error { return c.Reply(uint64(m) + 1) })
	if err != nil {
		log.Fatal(err)
	}
	next, err := mesh.Call[uint64](context.Background(), clock, 41)
	fmt.Println(next, err)
	// Output: 42 <nil>
}

// OnExit is called at each end of an actor's life.
func ExampleOnExit() {
	a := exampleNode("a")
	defer a.Close()
	ended := make(chan mesh.Exit, 1)
	fragile, err := mesh.Spawn(a, "fragile",
		func(*mesh.Context, string) error { return errors.New("as told") },
		mesh.OnExit(func(e mesh.Exit) { ended <- e }))
	if err != nil {
		log.Fatal(err)
	}
	if err := fragile.Cast(context.Background(), "fail"); err != nil {
		log.Fatal(err)
	}
	e := <-ended
	fmt.Println(e.Reason, e.Detail, e.Restarting)
	// Output: error as told false
}

// At rest, each message sent is counted as handled, refused or dropped.
func ExampleNode_Counters() {
	a := exampleNode("a")
	defer a.Close()
	echo, err := mesh.Spawn(a, "echo", func(c *mesh.Context, m string) error { return c.Reply(m) })
	if err != nil {
		log.Fatal(err)
	}
	for range 3 {
		if _, err := mesh.Call[string](context.Background(), echo, "x"); err != nil {
			log.Fatal(err)
		}
	}
	c := a.Counters()
	fmt.Println(c.Sent, c.Handled, c.Dropped[mesh.ReasonExpired])
	// Output: 3 3 0
}

// exampleEcho starts an actor that answers each message with its text.
func exampleEcho(n *mesh.Node, options ...mesh.SpawnOption) *mesh.Ref[string] {
	ref, err := mesh.Spawn(n, "echo", func(c *mesh.Context, m string) error { return c.Reply(m) }, options...)
	if err != nil {
		log.Fatal(err)
	}
	return ref
}

// An address is a value that may be kept and sent. It reaches the actor that has the name.
func ExampleAt() {
	a, b, stop := examplePair()
	defer stop()
	address := exampleEcho(a).Address()
	fmt.Println(address.Any())
	echo := mesh.At(b, address)
	fmt.Println(mesh.Call[string](context.Background(), echo, "hello"))
	// Output:
	// echo@a
	// hello <nil>
}

// A name is taken as long as its actor lives. An actor spawned with an empty name gets
// a unique one.
func ExampleSpawn() {
	a := exampleNode("a")
	defer a.Close()
	exampleEcho(a)
	_, err := mesh.Spawn(a, "echo", func(*mesh.Context, string) error { return nil })
	fmt.Println(err)
	_, err = mesh.Spawn(a, "", func(*mesh.Context, string) error { return nil })
	fmt.Println(err)
	// Output:
	// spawn "echo": mesh: the name is taken
	// <nil>
}

// A handler that only computes may run on the goroutine of the caller, or of the connection's reader.
func ExampleQuick() {
	a, b, stop := examplePair()
	defer stop()
	echo := exampleEcho(a, mesh.Quick())
	fmt.Println(mesh.Call[string](context.Background(), mesh.At(b, echo.Address()), "at once"))
	// Output: at once <nil>
}

// Cast reports whether a message was sent, not whether it was handled.
func ExampleRef_Cast() {
	a, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	got := make(chan string)
	if _, err := mesh.Spawn(a, "sink", func(_ *mesh.Context, m string) error { got <- m; return nil }); err != nil {
		log.Fatal(err)
	}
	err := mesh.At(b, mesh.Address[string]{Node: "a", Name: "sink"}).Cast(ctx, "hello")
	fmt.Println(<-got, err)
	err = mesh.At(b, mesh.Address[string]{Node: "nobody", Name: "sink"}).Cast(ctx, "hello")
	fmt.Println(errors.Is(err, mesh.SendNotAMember))
	// Output:
	// hello <nil>
	// true
}

// A reference has a timeout of its own for its calls.
func ExampleRef_WithTimeout() {
	a, b, stop := examplePair()
	defer stop()
	_, err := mesh.Spawn(a, "silent", func(c *mesh.Context, _ string) error { _, err := c.ReplyTo(); return err })
	if err != nil {
		log.Fatal(err)
	}
	silent := mesh.At(b, mesh.Address[string]{Node: "a", Name: "silent"}).WithTimeout(10 * time.Millisecond)
	_, err = mesh.Call[string](context.Background(), silent, "anybody?")
	fmt.Println(err)
	// Output: call silent on a: no reply in time, the outcome is unknown: context deadline exceeded
}

// Status and Ping do not wait for the actor.
func ExampleRef_Status() {
	a, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	echo := mesh.At(b, exampleEcho(a).Address())
	if _, err := mesh.Call[string](ctx, echo, "hello"); err != nil {
		log.Fatal(err)
	}
	info, err := echo.Status(ctx)
	fmt.Println(info.Name, info.Status, info.Taken, err)
	took, err := echo.Ping(ctx)
	fmt.Println(took > 0, err)
	// Output:
	// echo running 1 <nil>
	// true <nil>
}

// Shutdown lets the actor handle its waiting messages; Abort drops them.
func ExampleRef_Shutdown() {
	a, b, stop := examplePair()
	defer stop()
	ctx := context.Background()
	for _, end := range []func(*mesh.Ref[string]) error{
		func(r *mesh.Ref[string]) error { return r.Shutdown(ctx) },
		func(r *mesh.Ref[string]) error { return r.Abort(ctx) },
	} {
		echo := mesh.At(b, exampleEcho(a).Address())
		monitor, err := echo.Monitor(ctx)
		if err != nil {
			log.Fatal(err)
		}
		if err := end(echo); err != nil {
			log.Fatal(err)
		}
		exit, err := monitor.Exit(ctx)
		fmt.Println(exit.Reason, err)
	}
	// Output:
	// normal <nil>
	// aborted <nil>
}
