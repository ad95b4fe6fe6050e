package flow

import (
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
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

// LabeledRun has the place in lists and the labels of a run in memory. It is zero for a run that has no labels, or has left memory.
type LabeledRun struct {
	Run            *Pending
	At             engine.Position
	N              uint32
	Own, OfRequest engine.Labels
}

// LabeledRuns returns the notes about the runs whose places or labels have changed.
func (f *Flow) LabeledRuns() *ledger.Notes[LabeledRun] { return &f.list.labeled }

// NoteLabels adds p to LabeledRuns, if it is a run.
func (f *Flow) NoteLabels(p *Pending) { f.list.noteLabels(p) }

func (l *recency) noteLabels(p *Pending) {
	if !l.labeled.AreTaken() || !p.Request.IsRun() {
		return
	}
	var note LabeledRun
	if own, _ := p.labelsAndRelease(); l.has(p) && (own != "" || p.Request.Labels != "") {
		note = LabeledRun{p, p.At, p.nth, own, p.Request.Labels}
	}
	l.labeled.Add(p.Request.ID, note)
}

// relabel applies the op workflow to the labels and the releases. The row is touched already.
func (p *Pending) relabel(x *record.ProgressOp) {
	switch {
	case x.Workflow == record.BegunBy:
		p.owing().release = x.Name
	case x.Workflow == record.ContinuedBy, x.Workflow == record.DiffersOn:
		p.noteTried(x)
	case x.Workflow == record.Read && engine.IsLabelNote(x.ID):
		var changes map[string]string
		_ = json.Unmarshal(x.Out.Value, &changes) // the dispatcher has encoded them
		o := p.owing()
		o.labels = o.labels.WithAll(changes).Newest(engine.RunLabels)
	}
}

// writeRelease adds the version of its worker to the first record of a run, and to the first record of each other release.
func writeRelease(w *record.Encoder, p *Pending) {
	if p.Worker == nil || !p.Request.IsRun() {
		return
	}
	_, release := p.labelsAndRelease()
	if len(p.Keeps) == 0 && (p.rests == 0 || p.TriedReleases() != nil) && release != p.Worker.Version {
		release = p.Worker.Version
		w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, Name: release, Workflow: record.BegunBy})
	}
	writeContinuedBy(w, p, release)
}
