// Package mesh sends messages between nodes over TCP, and delivers each message at most once. Its actors are ordinary Go handlers with
// a mailbox, on named nodes. You can use it without the rest of Pawl, and it keeps nothing on disk.
//
// # Use
//
// You start a node with its name, the types of the messages that it exchanges, and the addresses of its peers. An actor is a function
// that handles one message at a time. Any node can send to an actor by its address:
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
//   - A message is delivered at most once, because nothing is ever sent again. If no reply arrives, the message may or may not have
//     been handled. [OutcomeUnknown] tells you whether an error is of that kind.
//   - Messages from one node to one actor arrive in the order in which they were sent. Messages from different nodes have no order.
//   - A large message does not delay a small message to another actor, because large messages are cut into fragments, and the actors
//     of a peer are spread by name over [Config].Lanes connections (lanes).
//   - Operations ([Ref.Shutdown], [Ref.Ping], [Ref.Monitor], ...) bypass the mailbox, and have their own connection between nodes.
//   - The queue of a lane is bounded. When it is full, Cast waits and TryCast fails.
//   - The backlog of an actor is bounded. When it is full, a call gets [RemoteOverloaded], and a cast from the same node waits. A cast
//     from another node is rejected: it is counted, logged, put on the dead-letter stream, and reported to the sending node.
//   - When a connection is lost, or a node leaves or fails, the calls and monitors that depend on it end at once.
//   - Every message that was sent is counted as exactly one of handled, rejected or dropped. See [Counters], and package mesh/gauges
//     for Prometheus.
//
// # Not promised
//
// Messages can be lost. A message to a peer is dropped while the node reconnects to that peer. If a peer is cut off, its missing
// heartbeats are noticed only after [Timing].Silence, and the messages until then are lost. So if you must know that a message
// arrived, use Call, and treat an error as an unknown outcome.
//
// # How it works
//
// Two nodes share a link, which consists of a control stream and the lanes. If the nodes are configured with different numbers of
// lanes, the larger number applies. One side dials all of these connections, and package internal/wire has their format.
//
// Each stream has a queue (internal/sendq) and two goroutines. One writes all waiting frames in a single write. The other reads and
// decodes messages, and puts them into mailboxes. A call or a reply that is alone in the queue is written by its sender. Readers never
// wait, so replies and heartbeats always get through.
//
// Package internal/roster, which uses no clock or network, decides which nodes are members, when to dial them, and which of two links
// stays. An actor has a goroutine only while it has work.
//
// Nodes authenticate each other by a shared secret or by TLS certificates. With neither, a node listens only on loopback,
// and admits only the nodes of the same user.
//
// # Errors
//
// The type of an error tells you how far the message got:
//   - [SendError]: the message was not sent.
//   - [ReplyError]: the message was sent, but no reply arrived.
//   - [RemoteError]: the other node answered with an error.
//   - [AddressError]: a name could not be resolved.
//   - [OpError]: an operation failed.
//
// Each type has a code, which is itself an error, so you can test for it with errors.Is.
package mesh
