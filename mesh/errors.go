package mesh

import (
	"errors"
	"fmt"
)

// SendCode is why a message was not sent. A code is itself an error, so it serves
// as a sentinel: errors.Is(err, mesh.SendFull).
type SendCode string

// The codes of a [SendError], in the order in which they are checked.
const (
	// SendNotRunning: this node has not started, or has stopped.
	SendNotRunning SendCode = "not_running"
	// SendNotAMember: the target is no known member.
	SendNotAMember SendCode = "not_a_member"
	// SendUnreachable: there is no connection to the target at the moment.
	SendUnreachable SendCode = "unreachable"
	// SendEncode: the message could not be encoded, or its type is not registered
	// on this node.
	SendEncode SendCode = "encode"
	// SendTooLarge: the encoded message, header included, is over the limit; see
	// SendError.Size and Limit.
	SendTooLarge SendCode = "too_large"
	// SendFull: too much is queued for that node, or too much waits for an actor
	// of this one. Only TryCast fails with it.
	SendFull SendCode = "full"
	// SendClosed: the actor would be on this node, and is shutting down or does not exist.
	SendClosed SendCode = "closed"
	// SendNotAccepted: the actor is on this node, and does not take this message.
	SendNotAccepted SendCode = "not_accepted"
	// SendCanceled: the context ended while the message waited for room.
	SendCanceled SendCode = "canceled"
)

// Error returns the code as a message.
func (c SendCode) Error() string { return "mesh: " + string(c) }

// SendError reports that a message was not sent: it still belongs to the caller.
type SendError struct {
	Code  SendCode
	Node  string // the target's node
	Actor string // the target's name
	Size  int    // with SendTooLarge: of the encoded message, in bytes
	Limit int    // with SendTooLarge: the limit, in bytes
	Err   error  // the cause; may be nil
}

func (e *SendError) Error() string {
	s := fmt.Sprintf("send to %s on %s: %s", e.Actor, e.Node, sendText[e.Code])
	if e.Code == SendTooLarge {
		s += fmt.Sprintf(": %d bytes, at most %d", e.Size, e.Limit)
	}
	if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	return s
}

var sendText = map[SendCode]string{
	SendNotRunning:  "this node is not running",
	SendNotAMember:  "no such node in the mesh",
	SendUnreachable: "no connection at the moment",
	SendEncode:      "the message cannot be encoded",
	SendTooLarge:    "the message is too large",
	SendFull:        "too much is queued",
	SendClosed:      "the actor is closed",
	SendNotAccepted: "the actor does not take this message",
	SendCanceled:    "gave up waiting for room",
}

// Is reports whether target is the error's code.
func (e *SendError) Is(target error) bool { return target == error(e.Code) }

// Unwrap returns the cause.
func (e *SendError) Unwrap() error { return e.Err }

// ReplyCode is why a message that was sent got no reply.
type ReplyCode string

// The codes of a [ReplyError].
const (
	// ReplyRemote: the other side answered with an error, a [RemoteError].
	ReplyRemote ReplyCode = "remote"
	// ReplyDisconnected: the node was lost first. The outcome is unknown.
	ReplyDisconnected ReplyCode = "disconnected"
	// ReplyTimeout: no reply in time, or the caller's context ended. The outcome
	// is unknown.
	ReplyTimeout ReplyCode = "timeout"
	// ReplyDecode: the reply is not of the type that the caller expects.
	ReplyDecode ReplyCode = "reply_decode"
)

// Error returns the code as a message.
func (c ReplyCode) Error() string { return "mesh: " + string(c) }

// ReplyError reports that a message was sent and got no reply.
type ReplyError struct {
	Code  ReplyCode
	Node  string // the target's node
	Actor string // the target's name
	Err   error  // a *RemoteError, a context's error, or the decoder's
}

func (e *ReplyError) Error() string {
	s := fmt.Sprintf("call %s on %s: %s", e.Actor, e.Node, replyText[e.Code])
	if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	return s
}

var replyText = map[ReplyCode]string{
	ReplyRemote:       "refused",
	ReplyDisconnected: "the node was lost, the outcome is unknown",
	ReplyTimeout:      "no reply in time, the outcome is unknown",
	ReplyDecode:       "the reply cannot be decoded",
}

// Is reports whether target is the error's code.
func (e *ReplyError) Is(target error) bool { return target == error(e.Code) }

// Unwrap returns the cause.
func (e *ReplyError) Unwrap() error { return e.Err }

// RemoteCode is why the node of an actor answered with an error.
type RemoteCode string

// The codes of a [RemoteError].
const (
	// RemoteUnknownMessage: that node has no such message type registered.
	RemoteUnknownMessage RemoteCode = "unknown_message"
	// RemoteNoSuchActor: no actor there holds that name.
	RemoteNoSuchActor RemoteCode = "no_such_actor"
	// RemoteNotAccepted: the actor does not take this message.
	RemoteNotAccepted RemoteCode = "not_accepted"
	// RemoteClosed: the actor is shutting down.
	RemoteClosed RemoteCode = "closed"
	// RemoteOverloaded: too much waits for the actor already.
	RemoteOverloaded RemoteCode = "overloaded"
	// RemoteNoReply: the actor dropped the request without an answer. An actor of
	// this node that does so causes the same error.
	RemoteNoReply RemoteCode = "no_reply"
	// RemoteDecode: the message could not be decoded there.
	RemoteDecode RemoteCode = "decode"
	// RemoteEncode: the reply could not be encoded there.
	RemoteEncode RemoteCode = "encode"
	// RemoteTooLarge: the encoded reply is over the limit.
	RemoteTooLarge RemoteCode = "too_large"
	// RemoteUnknown: a code that this version does not know; the other node is newer.
	RemoteUnknown RemoteCode = "unknown"
)

// Error returns the code as a message.
func (c RemoteCode) Error() string { return "mesh: remote " + string(c) }

// onWire lists the remote codes by their number on the wire; 0 is no error.
var onWire = [...]RemoteCode{
	1: RemoteUnknownMessage, 2: RemoteNoSuchActor, 3: RemoteNotAccepted, 4: RemoteClosed, 5: RemoteOverloaded,
	6: RemoteNoReply, 7: RemoteDecode, 8: RemoteEncode, 9: RemoteTooLarge,
}

// remoteCode returns the code for a number on the wire.
func remoteCode(b uint8) RemoteCode {
	if b == 0 || int(b) >= len(onWire) {
		return RemoteUnknown
	}
	return onWire[b]
}

// wireCode returns a code's number on the wire.
func (c RemoteCode) wireCode() uint8 {
	for i, known := range onWire {
		if known == c && i > 0 {
			return uint8(i)
		}
	}
	return 255 // RemoteUnknown passed on
}

// RemoteError is the error that the node of an actor answered with.
type RemoteError struct {
	Code   RemoteCode
	Detail string // more about the cause, from that node; may be empty
}

func (e *RemoteError) Error() string {
	s := remoteText[e.Code]
	if e.Detail != "" {
		s += ": " + e.Detail
	}
	return s
}

var remoteText = map[RemoteCode]string{
	RemoteUnknownMessage: "the message type is not registered there",
	RemoteNoSuchActor:    "no actor holds that name",
	RemoteNotAccepted:    "the actor does not take this message",
	RemoteClosed:         "the actor is shutting down",
	RemoteOverloaded:     "the actor is overloaded",
	RemoteNoReply:        "the actor dropped the request",
	RemoteDecode:         "the message could not be decoded there",
	RemoteEncode:         "the reply could not be encoded there",
	RemoteTooLarge:       "the reply is too large",
	RemoteUnknown:        "an error that this version does not know",
}

// Is reports whether target is the error's code.
func (e *RemoteError) Is(target error) bool { return target == error(e.Code) }

// AddressCode is why a name could not be resolved.
type AddressCode string

// The codes of an [AddressError].
const (
	// AddressNoSuchActor: no actor holds that name.
	AddressNoSuchActor AddressCode = "address_no_such_actor"
	// AddressTypeMismatch: the actor does not take these messages.
	AddressTypeMismatch AddressCode = "address_type_mismatch"
	// AddressRemote: the request to the node failed; the cause is an [OpError].
	AddressRemote AddressCode = "address_remote"
)

// Error returns the code as a message.
func (c AddressCode) Error() string { return "mesh: " + string(c) }

// AddressError reports that [Resolve] could not resolve a name.
type AddressError struct {
	Code  AddressCode
	Node  string
	Actor string
	Err   error // with AddressRemote: the cause
}

func (e *AddressError) Error() string {
	s := fmt.Sprintf("resolve %s on %s: %s", e.Actor, e.Node, addressText[e.Code])
	if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	return s
}

var addressText = map[AddressCode]string{
	AddressNoSuchActor:  "no actor holds that name",
	AddressTypeMismatch: "the actor does not take these messages",
	AddressRemote:       "the request to the node failed",
}

// Is reports whether target is the error's code.
func (e *AddressError) Is(target error) bool { return target == error(e.Code) }

// Unwrap returns the cause.
func (e *AddressError) Unwrap() error { return e.Err }

// OpCode is whether an operation failed before or after it was sent.
type OpCode string

// The codes of an [OpError].
const (
	// OpNotSent: the operation was not sent; the cause is a [SendError].
	OpNotSent OpCode = "op_not_sent"
	// OpReply: it was sent and got no reply; the cause is a [ReplyError].
	OpReply OpCode = "op_reply"
)

// Error returns the code as a message.
func (c OpCode) Error() string { return "mesh: " + string(c) }

// OpError reports that an operation on an actor failed.
type OpError struct {
	Code OpCode
	Op   string // the operation's name, such as "shutdown" or "ping"
	Err  error  // a *SendError or a *ReplyError
}

func (e *OpError) Error() string { return e.Op + ": " + e.Err.Error() }

// Is reports whether target is the error's code.
func (e *OpError) Is(target error) bool { return target == error(e.Code) }

// Unwrap returns the cause.
func (e *OpError) Unwrap() error { return e.Err }

// OutcomeUnknown reports whether the message that err is about may have been
// handled: it was sent, and err does not show that it was refused before an actor
// began it. If such a message is sent again, it may be handled twice.
func OutcomeUnknown(err error) bool {
	reply, ok := errors.AsType[*ReplyError](err)
	if !ok {
		return false
	}
	if reply.Code != ReplyRemote {
		return true
	}
	for _, refused := range []RemoteCode{
		RemoteUnknownMessage, RemoteNoSuchActor, RemoteNotAccepted, RemoteClosed, RemoteOverloaded, RemoteDecode,
	} {
		if errors.Is(err, refused) {
			return false
		}
	}
	return true
}
