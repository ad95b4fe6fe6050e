package lines

import (
	"context"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// UnknownFieldOp has the members of unknown_field, with which a run says that its code lacks a stored field. See dispatch.UnknownField.
type UnknownFieldOp struct {
	Stored string `json:"stored,omitempty"`
	Own    string `json:"own,omitempty"`
	Both   bool   `json:"both,omitempty"`
	Path   string `json:"path,omitempty"`
}

// reportUnknownField records the report before the outcome of the run. An exploration has no operator, and would fail for the report.
func (r *run) reportUnknownField(m *Message) {
	reports := &r.inst.typ.fieldReports
	if r.l.cfg.Stepwise || !reports.IsDue(m.Name) {
		return
	}
	r.beside(func(context.Context) {
		reports.Send(r.attempt.Worker(), dispatch.UnknownField{
			Actor: r.attempt.Self(), Field: m.Name, Stored: m.Stored, Own: m.Own, Both: m.Both, Path: m.Path, Language: r.l.language,
		})
	})
}
