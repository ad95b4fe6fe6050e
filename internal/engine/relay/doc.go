// Package relay carries byte streams between processes that cannot connect to each other, as messages on a bus (package
// bus). TLS, the token, sessions and fencing run above a stream as they do above TCP.
//
// A process has one [Node] for each server, with one connection that exists only while it is needed (pump.go, connection.go). A candidate
// for the leader opens a [Door] there, and other processes dial the door's address (door.go).
//
// # A stream outlives the connections below it
//
// A stream keeps its bytes until the peer has read them, at most a window of them. A bus loses messages only with a
// connection, so a node that has connected again repeats its own bytes and asks its peers to repeat theirs (end.go).
//
// The layers above give up a peer that is silent for some seconds. A peer cannot speak while the bus is away, so
// that time does not count (patience.go). A restart of the database therefore only delays.
//
// # Strangers
//
// Every user of the server can read all messages, and send some. So a door accepts a stream only from a sender that may
// write the application's data, the two ends agree on a key by X25519, and a packet without the MAC of that key is
// ignored (packet.go).
package relay
