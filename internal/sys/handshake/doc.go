// Package handshake begins a connection between two processes of Pawl. Each side proves that it knows their common
// secret, which never crosses the network, and says one text. Mesh, replication and the server of an engine use it, each
// as a [Protocol] of its own.
//
//	D dials                                X accepts
//	greeting                ──►
//	                        ◄──            greeting
//	proof, text, proof      ──►
//	                        ◄──            proof, text, proof
//
//	greeting  "\x00pawl" | protocol [8] | version u16 | oldest version u16 | nonce [32]
//	text      length u32 | bytes
//
// Numbers are little-endian. A proof is an HMAC-SHA256 under the secret, over a byte for the side that makes it and the
// SHA-256 of all that both sides have sent before it. It is therefore valid in this connection only, where both nonces
// are new, and for one side only. Over TLS, key material that the session exports is part of the hash: two TLS sessions
// with a relay between them, which could read and change the traffic, have no valid proof.
//
// The first proof of a side is checked before its text is kept, so a stranger takes no memory, and learns nothing but the
// versions that this side speaks. X answers an invalid proof with zeros, which D takes for an invalid proof as well. The
// caller bounds the time, with the deadline of the connection.
//
// # Limits
//
// Without TLS, others on the network can read the traffic, change it after the handshake, and try guesses of the
// secret against a recorded proof: use a random secret, and TLS. With an empty secret anybody can make a proof. A
// relay between two sides that both know the secret can choose which of them meet. So their texts name, where it
// matters, the sender and the receiver.
package handshake
