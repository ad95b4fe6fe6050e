// Package remote lets workers in several processes use one engine. A
// [Server] offers an engine, the local one, over sockets; a [Client] is that
// engine elsewhere.
//
// Importing the package registers the URL schemes "pawl" and "pawl+unix":
//
//	pawl:./data             the data directory that a pawl serve on this machine has open
//	pawl+unix:///run/x.sock its socket, or directory
//	pawl://host:7070        a server over TCP
//	pawl://h1:7070,h2:7070,h3:7070   the leader among the hosts of pawl serve --hosts (finder.go, lobby.go)
//
//	token_file    the file that contains the server's token (default: the token in the environment variable
//	              PAWL_TOKEN, or on loopback the one in ~/.pawl/token)
//	rejoin        how long a worker or client keeps trying to reconnect after it loses its server (default: 5m)
//	shards        set shards=1 to enforce the rule of several shards without having them: an invocation and all
//	              that it calls must stay in one group of actors
//	ca            for TLS: the file of the certificate authority that signed the server's certificate, or "system"
//	              for the authorities that this machine trusts
//	cert, key     for mutual TLS: the files of this process's own certificate and private key
//
// # How it works
//
// Each worker or client has one session, which consists of numbered frames in both directions (package wire) over one
// connection at a time. The server sends a frame that depends on a record only when that record is committed. So a worker sees
// nothing that a crash can undo, and its Wait returns at once. Replies share the flushes that they wait for.
//
//	dispatcher --> session.go, operator.go --> stream ==socket== stream --> calls.go --> engine
//	dispatcher <-- session.event           <-- stream ==socket== stream <-- agent.go <-- engine
//
// # Failures
//
// A worker may start before its server, or while the server still has the session of its killed predecessor. It then waits, and
// logs why.
//
// If a connection ends, the worker may connect again within a grace period. Frames that were not acknowledged are sent again, and
// the receiver ignores duplicates. If the worker does not return in time, or is silent for the heartbeat timeout, the server
// declares it failed: its actors move, and its later frames are rejected.
//
// If the server ends, a worker looks for the next server for 15 seconds, and resumes its session there. It sends a listing of its
// work, and then repeats the calls that have no answer. If that fails, the session ends, and the dispatcher may join again with a new
// session (session.Rejoin). With rejoin=0 it does neither. A session with a shard waits for as long as that shard is unavailable.
//
// No single message ends or blocks a session. Lists are sent in pages, and other large messages in parts. A message that cannot be
// sent or read fails only its own call. A call that crashed the engine is not sent to the next server.
//
// A worker joins only the data that it joined first. While the server has different data, the worker waits without a time limit.
//
// # The files
//
// The connection:
//   - Frames, acknowledgements, and noticing a stuck connection: stream.go, write.go, probe.go, stuck.go.
//   - Large or unsendable messages: parts.go, compressed.go, chunks.go, list.go, listserver.go, unsendable.go.
//
// The client:
//   - Finding and reaching the server: client.go, reach.go, finder.go, route.go, identity.go.
//   - A session's calls, and the callers that wait for answers: session.go, ask.go, waits.go, post.go, outbox.go.
//   - Saving round trips: starts.go, notes.go, pacer.go, permits.go, preload.go.
//   - Resuming after a lost connection, and waiting for a server or a shard: reconnect.go, resume.go, later.go, fatal.go.
//   - Operators, backups and live readers: operator.go, export.go, tail.go, live.go.
//
// The server:
//   - Accepting connections, also on a standby or from another shard: server.go, lobby.go, line.go.
//   - Serving one worker: agent.go, calls.go, ahead.go, early.go.
package remote
