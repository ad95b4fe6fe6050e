// Package replica copies queues between hosts. One host, the source, appends. The others, the sinks, hold the same bytes at the same
// indexes, and one of them takes over when the source fails. An entry "counts" once it is committed, because enough hosts hold it.
// Package core makes all decisions, and this package connects it to the disk, the network and the clock.
//
//	host, err := replica.Open(replica.Config{Self: 1, Peers: peers, Secret: secret, Queues: queues})
//	...
//	q := host.Queue("orders")
//	i, err := q.Append(ctx, order)      // at the source; returns as the strategy says
//	err = q.WaitReplicated(ctx, i)      // as many hosts have it as must
//
// # How it works
//
//	        Append                                             tailers
//	          │ noted                                             ▲
//	          ▼                                                   │ what counts
//	inbox ──► run ──► core: events in, effects out ──► the queue of this host
//	  ▲                      │
//	  │                      ├──► keep     the file of promises
//	  │ answers              ├──► flush    WaitDurable
//	  ├──────────────────────┼──► sum      checksums of cycles that are over
//	  │                      └──► stream, one for each peer: reads blocks
//	  │                                  │
//	  └── read ◄── connection ◄── write ◄┘    one connection for each pair of hosts
//
// Each queue has a goroutine, run, that passes events to the core. If only one event is waiting, the goroutine that produced it
// processes it directly. An update on the wire holds blocks exactly as they are in the source's files. A sink verifies every byte of
// an update, and then applies all of it or nothing. Everything that waits for a connection is written in one call.
//
// For Overview, a host asks the other hosts for their status over the same connections, because only a host's own user can open its
// control socket. The answer is the JSON of Report, whose head has its own version. Answers have a separate limit, so a peer that asks
// but does not read cannot delay the replication.
//
// The directory of a queue has these files in addition to its cycles:
//   - replica.promises has the promises that this host made to the others. A host that lost the file promises nothing until it has
//     caught up.
//   - replica.chain is only a cache. Without it, the host reads the cycles again.
//   - replica.committed tells readers in other processes (queue.OpenReader) how far the entries count.
//   - The files pawl.* have the positions and snapshots of services. The hosts copy them to each other: see sharing.go.
//
// # Guarantees
//
// The guarantees of package core hold for entries that count. In addition:
//
//   - An entry that a tailer of NewTailer returned stays in the queue, unless a forced takeover discards it. A tailer of Latest may
//     return entries that are discarded later, and is told when that happens.
//   - Discarded entries are set aside in torn-* files next to the cycles, with a report. An Event says how many they are, and which.
//   - A disk failure stops the replica of that queue (*FailedError), but not the host. A full disk stops nothing: the source rejects
//     appends, and a sink says that it is full and tries again.
//   - An unknown peer, a malformed message and a replayed handshake change nothing. The connection ends, and an Event says why.
//
// # Limits
//
//   - A shared secret authenticates the hosts, but only TLS encrypts and protects their traffic.
//   - A batch has at most core.MaxUpdateEntries entries.
//   - You cannot use slots (queue.Reserve), because an open slot would block a change of the source.
//   - You can start to replicate an existing queue, if it has no notes that other code wrote.
package replica
