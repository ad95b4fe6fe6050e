package engine

import (
	"cmp"
	"fmt"
)

// Limits of names, in bytes. A name may contain any bytes.
const (
	NameLimit = 128  // of an application, type, method, reminder or error code
	KeyLimit  = 1024 // of an actor id, state key or idempotency key
)

// CheckSize returns ErrTooLarge, with the size and the limit in bytes, if size is over the
// limit. The message begins with what, a name of the thing such as "the argument".
func CheckSize[T any](what T, size, limit int) error {
	if size <= limit {
		return nil
	}
	return &Error{Code: ErrTooLarge, Err: fmt.Errorf("%v has %d bytes, the limit is %d", what, size, limit)}
}

// CheckName is CheckSize for a name, whose beginning is in the message.
func CheckName(what, name string, limit int) error {
	if len(name) <= limit {
		return nil
	}
	return CheckSize(fmt.Sprintf("the %s %.32q...", what, name), len(name), limit)
}

// CheckNames checks the names of a method that users call.
func CheckNames(a Actor, method string) error {
	return cmp.Or(CheckName("type name", a.Type, NameLimit), CheckName("method name", method, NameLimit), CheckName("actor id", a.ID, KeyLimit))
}
