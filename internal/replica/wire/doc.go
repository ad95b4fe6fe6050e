// Package wire is the protocol between two hosts that copy queues: the [Greeting] that each
// says in the handshake with which it begins (package handshake), and frames. It does no
// I/O but on the reader it is given.
//
//	frame    0        4      5      6       8       12
//	         │ length │ type │ zero │ queue │ check │ body ...
//
//	length   of the body, at most MaxBody
//	queue    position in the list of queues in the sender's Greeting; 0 otherwise
//	check    CRC32C of the eight bytes before it and of the body
//
// The body of an Update ends with blocks of a queue, which prove themselves, entry by
// entry, and are not in the check:
//
//	update   0        4      5      6       8       12       16
//	         │ length │ type │ zero │ queue │ check │ blocks │ body ... │ blocks ...
//
//	blocks   how many bytes of the frame, at its end, are blocks
//
// All numbers are little endian. The types:
//
//	Message    a message of core, for one queue
//	Update     one that brings entries, in blocks
//	Election   a message of package elect, for one queue
//	Status     how does your queue stand; and the answer
//	Heartbeat  nothing; sent in every interval
package wire
