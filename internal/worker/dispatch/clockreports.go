package dispatch

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ClockSubject stands in the place of the durable field in the report of a workflow's clock. A workflow has no fields.
const ClockSubject = "clock"

// SendMachineClock records the report that a bundled workflow in TypeScript reads the machine's clock, if one is due. The actor is one of its runs.
func (r *FieldReports) SendMachineClock(c *Worker, run engine.Actor) {
	message := fmt.Sprintf("the bundled workflow %s reads the machine's clock, for example in %v. A replay gets a different time, so a deadline "+
		"can move without an error. Write defaultPolicy(policy, { runClock: true }), and deploy. The open runs keep the machine's clock, "+
		"unless the code reads the time with now(). Then dismiss this entry with `pawl invocations skip ID`", run.Type, run)
	r.send(c, finding{engine.CodeMachineClock, run, ClockSubject, message}, "cannot report a workflow that reads the machine's clock")
}
