package lines

import (
	"context"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// reportMachineClock records the report before the outcome of the run. An exploration has no operator, and would fail for the report.
func (r *run) reportMachineClock() {
	reports := &r.inst.typ.fieldReports
	if r.l.cfg.Stepwise || !reports.IsDue(dispatch.ClockSubject) {
		return
	}
	r.beside(func(context.Context) { reports.SendMachineClock(r.attempt.Worker(), r.attempt.Self()) })
}
