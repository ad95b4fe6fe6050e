package flow

import (
	"encoding/json"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Operators find a run by its labels (engine.IsLabelNote), and by the release that has begun it. The labels outlast a tail
// call. The release does not, since a tail call begins a new record, which needs no older code.

// The fields of a row.
const (
	fieldLabels  = 45
	fieldRelease = 46
)

func (p *Pending) labelsAndRelease() (engine.Labels, string) {
	if p.owed == nil {
		return "", ""
	}
	return p.owed.labels, p.owed.release
}

// relabel applies the op workflow to the labels, the releases and the edition. The row is touched already.
func (p *Pending) relabel(x *record.ProgressOp) {
	switch {
	case x.Workflow == record.BegunBy:
		p.owing().release = x.Name
	case x.Workflow == record.RaisesEdition:
		p.owing().edition = engine.Edition(x.Attempt)
	case x.Workflow == record.ContinuedBy, x.Workflow == record.DiffersOn:
		p.noteTried(x)
	case x.Workflow == record.Read && engine.IsLabelNote(x.ID):
		var changes map[string]string
		_ = json.Unmarshal(x.Out.Value, &changes) // the dispatcher has encoded them
		o := p.owing()
		o.labels = o.labels.WithAll(changes).Newest(engine.RunLabels)
	}
}

// writeRelease adds the version of its component to the first record of a run, and to the first record of each other release.
func writeRelease(w *record.Encoder, p *Pending) {
	if p.Component == nil || !p.Request.IsRun() {
		return
	}
	_, release := p.labelsAndRelease()
	if len(p.Keeps) == 0 && (p.rests == 0 || p.TriedReleases() != nil) && release != p.Component.Version {
		release = p.Component.Version
		w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, Name: release, Workflow: record.BegunBy})
	}
	writeContinuedBy(w, p, release)
}
