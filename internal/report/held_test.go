package report

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// withHeld returns a census with more frequent causes than a list has room for, and a held method for which some requests wait.
func withHeld(actor string, inMemory, onDisk int) *Census {
	failure := &engine.Failure{Message: `the action "mail" failed 3 times; last error: down`}
	c := &Census{At: start, Calls: []Call{
		{Request: request("Wallet", actor, "PayOut"), Status: engine.StatusParked, On: -1, Backlog: onDisk, Error: failure.Holding(&engine.Hold{Writes: []string{"1 tell"}})},
		{Request: request("Wallet", "other", "PayOut"), Status: engine.StatusParked, On: -1, Error: failure},
	}}
	for range inMemory {
		c.Calls = append(c.Calls, Call{Request: request("Wallet", actor, "Add"), Status: engine.StatusQueued, InLine: true})
	}
	for i := range 6 * MostCauses {
		c.Calls = append(c.Calls, Call{Request: request("Order", "1", fmt.Sprint("m", i/3)), Status: engine.StatusParked, On: -1})
	}
	return c
}

func TestAHeldMethodComesFirstAndJoinsNoOutage(t *testing.T) {
	all := mergeProblems(nil, []Problems{*withHeld("ann", 2, 0).Problems(), *withHeld("bo", 1, 500).Problems()})
	if p := all.Items[0]; all.Holding != 2 || p.Hold == nil || p.Count != 2 || p.Held != 503 || len(p.Actors) != 2 || p.Advice.Act != Resume || all.Items[1].Hold != nil {
		t.Errorf("%d are held, and the first problem is %+v", all.Holding, p)
	}
}
