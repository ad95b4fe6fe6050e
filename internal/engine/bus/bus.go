// Package bus is the seam below the relay: a server that passes short messages between processes which cannot connect to
// each other. PostgreSQL is such a server, and a simulation has another.
//
// A bus keeps the order of the messages of one connection, and stores none. It loses a message only if the connection of the
// sender or of the receiver has failed, or if the receiver has none. Strangers may read all messages, and send their own.
package bus

import (
	"context"
	"errors"
	"net"
)

// MessageBytes is the most data that one message has.
const MessageBytes = 5900

// Message is data for all processes that listen at an address.
type Message struct {
	To   string
	Data []byte
}

// Sender identifies the connection that has sent a message. The server fills it in, so a stranger cannot forge it.
type Sender uint32

// Receiver takes a message, and owns its data. It must not block.
type Receiver func(data []byte, from Sender)

// Bus is a server, as seen from the data of one application or shard. Its methods are safe for concurrent use.
type Bus interface {
	// Server is equal for buses that can share a connection. It may contain a password.
	Server() string
	// Connect opens a connection that listens at an address of lower-case letters, digits and underscores. With leaveRoom it
	// fails if the server would have too few connections left for the next leader.
	Connect(ctx context.Context, address string, leaveRoom bool, receive Receiver) (Conn, error)

	// Bell returns the address at which the processes that read the log listen, without a connection of Connect.
	Bell() string
	// OnBell sets the receiver of the messages to that address.
	OnBell(receive Receiver)
}

// Conn is a connection to the server. One goroutine at a time uses it. After an error other than ErrNoSender it has failed.
type Conn interface {
	// Send returns when the server has taken all messages. It does not keep their data.
	Send(ctx context.Context, messages []Message) error
	// MayWrite reports whether a sender may change the data to which a bell belongs.
	MayWrite(ctx context.Context, from Sender, bell string) (bool, error)
	// Failed is closed when the connection has failed between two calls.
	Failed() <-chan struct{}
	// Close returns when the receiver is not called any more.
	Close()
}

// ErrNoSender is the error of MayWrite if the connection of the sender has ended.
var ErrNoSender = errors.New("the sender has disconnected")

// Addr is the address of a connection that runs through a bus.
type Addr string

// Network implements net.Addr.
func (Addr) Network() string { return "relay" }

func (a Addr) String() string { return string(a) }

// Carries reports whether a connection runs through a bus.
func Carries(c net.Conn) bool {
	_, is := c.RemoteAddr().(Addr)
	return is
}
