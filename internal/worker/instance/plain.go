package instance

import (
	"bytes"
	"fmt"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltype"
)

// runGuarded runs a method of an actor with plain fields, which its constructor or Activate may set. A method that assigns one fails, since
// it has taken the field for state. The content of a map or a slice is not compared: the constructor may share it with other actors.
func (i *Instance) runGuarded(attempt *dispatch.Attempt, m *dispatch.Method, payload []byte) dispatch.Result {
	before := make([]byte, 0, 128)
	for n := range i.t.Plain {
		before = append(before, i.t.Plain[n].Bytes(i.actor)...)
	}
	res := i.t.Code.Run(i.actor, attempt, m, payload)
	for n := range i.t.Plain {
		var isSame bool
		if before, isSame = bytes.CutPrefix(before, i.t.Plain[n].Bytes(i.actor)); !isSame {
			i.refuse(&pawltype.Error{Code: pawltype.ErrBadMethod, Err: fmt.Errorf("the method has changed an ordinary field: %s", i.t.Plain[n].Advice())})
			break
		}
	}
	return res
}
