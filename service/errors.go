package service

import (
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/queue"
)

// ErrRan is returned by a second Run: the handler's state may be ahead of the
// output queue. Make a new service, with a new handler.
var ErrRan = errors.New("the service has run already: make a new one with a new handler")

// ErrLetter is wrapped by errors for a queue of dead letters that belongs to another service.
var ErrLetter = errors.New("not a letter of this service")

// ConfigError reports an invalid setting, and what it should be.
type ConfigError struct{ Field, Reason string }

func (e *ConfigError) Error() string { return "service: " + e.Field + " " + e.Reason }

// HandlerError reports that a handler has failed on an input, by an error or by a
// panic (a *PanicError). No messages sent for that input are written; earlier ones
// are. A service without DeadLetters has ended.
type HandlerError struct {
	Input Hop
	Type  string // of the message; may be empty
	Err   error
}

func (e *HandlerError) Error() string {
	return fmt.Sprintf("handle %q at %s: %v", e.Type, e.Input, e.Err)
}

func (e *HandlerError) Unwrap() error { return e.Err }

// UnknownTypeError reports that no method takes messages of a type. Write one, or
// set Config.SkipUnknown. It is wrapped in a HandlerError, which has the input.
type UnknownTypeError struct{ Type string }

func (e *UnknownTypeError) Error() string {
	return fmt.Sprintf("no method takes messages of type %q: write one, or skip them with SkipUnknown", e.Type)
}

// PanicError is the cause of a HandlerError when the handler has panicked.
type PanicError struct {
	Value any
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v", e.Value) }

// Unwrap returns the value of the panic if it is an error.
func (e *PanicError) Unwrap() error {
	err, _ := e.Value.(error)
	return err
}

// LostInputError reports that the output queue has outputs of an input that is no
// longer on its queue: it was damaged, lost in a forced take-over, or lost since Input.Acknowledged
// did not wait for it. To continue, restore the input from a copy, or begin a new output queue.
type LostInputError struct {
	Input  Hop
	Output queue.Index // entry that names the input; 0: a named position does
	Reason string
}

func (e *LostInputError) Error() string {
	return fmt.Sprintf("output %s was made from input %s, which is lost: %s", e.Output, e.Input, e.Reason)
}

// DivergedError reports that the outputs of a replay differ from those on the
// output queue: the handler is not deterministic, or its code has changed. Go back
// to the old code; or replay with it up to a snapshot and start the new code from
// there; or accept the difference with Config.TrustReplay.
type DivergedError struct {
	Input  Hop
	Output queue.Index // entry that differs, or after which one is missing
	Reason string
}

func (e *DivergedError) Error() string {
	return fmt.Sprintf("replay of input %s differs from output %s: %s", e.Input, e.Output, e.Reason)
}

// ForeignError reports an entry of the output queue that this service cannot have
// written: an output queue belongs to one service with the same inputs under the
// same ids.
type ForeignError struct {
	Output queue.Index
	Reason string
}

func (e *ForeignError) Error() string {
	return fmt.Sprintf("output %s is not of this service: %s", e.Output, e.Reason)
}

// SnapshotError reports an unusable snapshot file. The service logs it, renames the
// file to NAME.bad or NAME.stale, and replays more inputs.
type SnapshotError struct{ Path, Reason string }

func (e *SnapshotError) Error() string { return "snapshot " + e.Path + ": " + e.Reason }
