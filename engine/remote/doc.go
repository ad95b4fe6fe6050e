// Package remote lets components in several processes use one engine. A
// [Server] offers an engine, the local one, over sockets; a [Client] is that
// engine elsewhere.
// This package is part of Pawl's machinery, and not meant for applications.
//
// Importing the package registers the URL schemes "pawl" and "pawl+unix":
//
//	pawl:./data             the data directory that a pawl serve on this machine has open
//	pawl+unix:///run/x.sock its socket, or directory
//	pawl://host:7070        a server over TCP
//	pawl://h1:7070,h2:7070,h3:7070   the keeper among the hosts of pawl serve --hosts (finder.go, lobby.go)
//
//	token_file              a file with the server's token; default: PAWL_TOKEN of the environment
//	rejoin      for how long a component tries to join again when its server went away; default 5m
//	shards      1: a tree of invocations must stay in its group of actors, as with several shards
//	ca          with TLS: the file of the authority that signs the server's certificate; "system": whom the machine trusts
//	cert, key   with mutual TLS: the files of one's own certificate and its key
//
// # How it works
//
// Each component holds one session: numbered frames in both directions (package wire), over
// one connection at a time (stream.go). A frame that depends on a record is sent when the
// record is committed. So a component sees nothing that a crash can undo, and its Wait
// returns at once. Replies share the flushes that they wait for. A burst of starts leaves in batches (pacer.go).
//
//	dispatcher --> session.go, operator.go --> stream ==socket== stream --> calls.go --> engine
//	dispatcher <-- session.event           <-- stream ==socket== stream <-- agent.go <-- engine
//
// # Failures
//
// A component may start before its server, or before the session that it had before it
// was killed has ended: it waits, and says so (reach.go).
//
// A connection that ends may be followed by another within the grace; frames that were not
// acknowledged are sent again, and taken once. A component that does not come back in time,
// or is silent for the heartbeat timeout, is failed: its actors move, and its later frames
// are rejected.
//
// When the server ends, a component looks for the next one for 15 seconds and resumes its
// session there (reconnect.go, resume.go): it sends a listing, and then the calls that have
// no answer (outbox.go). If that fails the session ends, and the dispatcher may let the
// component join again under another one (session.Rejoin). With rejoin=0 it does neither. The session with a
// shard waits for as long as that shard is away (later.go).
//
// No single message ends or blocks a session. A list comes in pages (list.go), and another large message in parts (parts.go). A message that
// cannot be sent or read fails its own call (unsendable.go). The next server does not get a call that has ended the engine (fatal.go).
//
// A component joins only the data that it has joined first (identity.go). While the server has others,
// it waits without a time limit.
package remote
