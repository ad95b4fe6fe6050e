package pawl

import "fmt"

// Limits bounds the requests of an application. A request beyond a limit fails with an error
// that contains its size and the limit. Nothing is recorded, and other requests are not
// affected. Zero fields have the defaults that are given below.
type Limits struct {
	// Payload is the maximum size of an argument, a result or a state value, in bytes. Beyond
	// it, the error is [ErrTooLarge]. The default is 4 MiB.
	Payload int
	// Outcome is the maximum total size of the writes, tells and result of a method, in bytes.
	// Beyond it, the method fails with [ErrTooLarge], and its writes and tells are discarded.
	// The default is 16 MiB.
	Outcome int
	// Mailbox is the maximum number of pending requests for an actor. Beyond it, requests from
	// outside of methods fail with [ErrOverloaded]. The default is 10,000.
	Mailbox int
	// Pending is the maximum number of pending requests in the application. Beyond it, requests
	// from outside of methods fail with [ErrOverloaded]. The default is 1,000,000.
	Pending int
	// PendingBytes is the maximum total size of the arguments of pending requests, and separately
	// of delayed tells. Beyond it, requests from outside of methods fail with [ErrOverloaded]. The
	// default is 256 MiB at most: a quarter of GOMEMLIMIT, or without that an eighth of the container's limit.
	PendingBytes int
	// Depth is the maximum number of nested calls. Beyond it, the error is [ErrTooDeep]. The
	// default is 1,000.
	Depth int
}

// validate sets the defaults and returns an error for negative limits.
func (l *Limits) validate() error {
	for _, f := range []struct {
		name  string
		value *int
		def   int
	}{
		{"Payload", &l.Payload, 4 << 20},
		{"Outcome", &l.Outcome, 16 << 20},
		{"Mailbox", &l.Mailbox, 10_000},
		{"Pending", &l.Pending, 1_000_000},
		{"PendingBytes", &l.PendingBytes, 0}, // the engine has the default
		{"Depth", &l.Depth, 1_000},
	} {
		if *f.value < 0 {
			return fmt.Errorf("limit %s: %d is negative", f.name, *f.value)
		}
		if *f.value == 0 {
			*f.value = f.def
		}
	}
	return nil
}
