// Package mesh is messaging between nodes, at most once: ordinary Go actors (a
// handler with a mailbox) on named nodes, which message each other over TCP. It
// stands alone, and keeps nothing on disk.
//
// # Use
//
// A node is started with a name, the types of messages that travel, and where its
// peers are. An actor is a function that handles one message at a time; any node
// can send to it by its address:
//
//	node, err := mesh.Start(mesh.Config{
//		ID: "a", Listen: "127.0.0.1:7400",
//		Messages: []mesh.MessageType{mesh.Message[Add]("counter.add")},
//		Members:  mesh.Static(mesh.Peer{ID: "b", Addr: "127.0.0.1:7401"}),
//	})
//	total := 0
//	_, err = mesh.Spawn(node, "counter", func(c *mesh.Context, m Add) error {
//		total += m.N
//		return c.Reply(total)
//	})
//
//	counter := mesh.At(other, mesh.Address[Add]{Node: "a", Name: "counter"})
//	err = counter.Cast(ctx, Add{1})                // no reply
//	sum, err := mesh.Call[int](ctx, counter, Add{2}) // waits for the reply
//
// # Promises
//
//   - A message is delivered at most once. Nothing is ever sent again. If no reply
//     comes, the message was handled or not; [OutcomeUnknown] reports when that is
//     so.
//   - Messages from one node to one actor arrive in the order sent. Messages of two
//     nodes have no order between them.
//   - Messages to a peer are spread over [Config].Lanes connections by the actor's
//     name, and a large message is cut into fragments: neither delays a small one
//     to another actor.
//   - Operations ([Ref.Shutdown], [Ref.Ping], [Ref.Monitor], ...) pass the mailbox by,
//     and between nodes they have a connection of their own.
//   - Nothing grows without bound. A lane's queue is bounded: Cast waits, TryCast
//     fails. An actor's backlog is bounded: a call is answered with
//     [RemoteOverloaded]; a refused cast is counted, logged, put on the dead-letter
//     stream, and reported to the node that sent it. A cast on the same node waits.
//   - A connection that is lost, and a member that leaves or fails, ends the calls and
//     monitors that were bound to it, at once.
//   - Every message that was sent is handled, refused, or dropped, and counted as
//     exactly one of these; see [Counters], and package mesh/gauges for Prometheus.
//
// # Not promised
//
// A message to a peer that is being reconnected is dropped. A peer is watched by
// heartbeats: a peer that is cut off is noticed after [Timing].Silence, and until
// then messages to it are lost. If a message must not be lost, use Call, and treat
// an error as an unknown outcome.
//
// # How it works
//
// Two nodes share a link: a control stream and as many lanes as the side with more
// of them has, all dialled by one side (package internal/wire has the bytes). Each
// stream has a queue (internal/sendq), which one goroutine empties, all waiting
// frames in one write, and another goroutine that reads, decodes and puts messages
// into mailboxes. A call or reply that is alone in the queue is written by its
// sender. Readers never wait, so replies and heartbeats always get through. A table
// without clock or network (internal/roster) decides which nodes are members, when
// to dial them, and which of two links stays. An actor has a goroutine only while
// it has something to do.
//
// Nodes know each other by a shared secret or by TLS certificates; without either a
// node listens on loopback only.
//
// # Errors
//
// There is one type per question: [SendError], it was not sent; [ReplyError], it
// was sent and got no reply; [RemoteError], the other node answered with an error;
// [AddressError], a name could not be resolved; [OpError], an operation failed.
// Each has a code that is an error itself, for errors.Is.
package mesh
