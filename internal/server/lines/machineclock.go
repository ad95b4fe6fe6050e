package lines

import "context"

// reportMachineClock records the report before the outcome of the run. An exploration has no operator, and would fail for the report.
func (r *run) reportMachineClock() {
	report := &r.inst.typ.clockReport
	if r.l.cfg.Stepwise || !report.IsDue() {
		return
	}
	r.beside(func(context.Context) { report.Send(r.attempt.Worker(), r.attempt.Self()) })
}
