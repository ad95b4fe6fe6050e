//go:build packages

package ordinary_test

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// checkReplies asks an ended run for its reply to the event of each gate. Only a canceled run may have left an event without a reply.
func (o *operator) checkReplies(l *lives.Life) {
	ctx, cancel := patient(o.t)
	defer cancel()
	for release := 1; release < lives.Releases; release++ {
		reply, _, err := o.api.Request(ctx, runOf(l), lives.Gate, fmt.Sprint(lives.Gate, release), []byte("true"))
		problem, _ := errors.AsType[*v1.Problem](err)
		unreceived := problem != nil && problem.Code == engine.ErrNotFound && l.CancelUnder > 0
		if string(reply) != strconv.Quote(lives.Passed) && !unreceived {
			o.t.Errorf("%s %v: the event of gate %d has the reply %q, %v", l.Name, l.Kinds, release, reply, err)
		}
	}
}
