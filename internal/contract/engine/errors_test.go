package engine

import (
	"errors"
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// TestErrorTexts: a text has one prefix, no code twice, and the cause before the place.
func TestErrorTexts(t *testing.T) {
	full := &Error{Code: ErrUnavailable, Err: errors.New("disk full")}
	placed := &Error{Code: ErrUnavailable, Actor: "A/a", Method: "M", Invocation: "1-1", Err: full}
	r := &Request{Frame: Frame{Actor: Actor{Type: "A", ID: "a"}}}
	for _, c := range []struct{ got, want string }{
		{(&Error{Code: ErrFenced, Err: ErrFenced}).Error(), "pawl: fenced"},
		{placed.Error(), "pawl: unavailable: disk full (A/a.M, invocation 1-1)"},
		{(&Error{Code: ErrFenced, Err: fmt.Errorf("join: %w", full)}).Error(), "pawl: fenced: join: unavailable: disk full"},
		{FailureOf(placed).Text(), "unavailable: disk full"},
		{FailureOf(ErrDeadlock).Text(), "deadlock"},
		{Parked(r, FailureOf(full)).Text(), "parked: unavailable: disk full; given up: an operator can resume, answer, skip or cancel it"},
		{wording.Unprefixed("exec /bin/pawl: permission denied"), "exec /bin/pawl: permission denied"},
	} {
		if c.got != c.want {
			t.Errorf("got  %s\nwant %s", c.got, c.want)
		}
	}
}
