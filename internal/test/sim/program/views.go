package program

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file checks the views of operators against what the runs know. Each violation begins with "a view:".

// waitsLabel is the label in which a run names the parts of its present wait.
const waitsLabel = "waits"

// labels reports whether the runs of a script set waitsLabel. The others keep the records of a run without labels.
func (p *Program) labels(script int) bool {
	return script%2 == 1 && !slices.ContainsFunc(p.Scripts[script].Acts, func(a Act) bool { return a.Beside })
}

// labelWait sets waitsLabel before a wait.
func (r *run) labelWait(parts []*dispatch.Question) error {
	if !r.w.p.labels(r.stamp.Script) {
		return nil
	}
	var names []string
	for _, q := range parts {
		names = append(names, q.Name())
	}
	return r.attempt.Run().SetLabel(waitsLabel, strings.Join(names, " "))
}

// checkViews is called while nothing moves. If a leader ends meanwhile, it checks nothing.
func (w *world) checkViews() error {
	if !slices.ContainsFunc(w.p.Types, func(t Type) bool { return t.Workflow }) {
		return nil
	}
	if !w.viewsAreDue() {
		return nil
	}
	ctx, op := context.Background(), w.life.checker.Operator()
	q, retrying := engine.Query{OnlyRuns: true, Status: engine.StatusWaiting + "," + engine.StatusRetrying}, 0
	runs := map[engine.ID]bool{}
	for in, err := range op.Invocations(ctx, q) {
		if t := in.Request.Actor.Type; err == nil && in.Waits != nil && in.Status == engine.StatusWaiting && t != deskType && !isOfOrders(t) && !isOfDigests(t) && !isOfClaims(t) && !isOfFees(t) && !isOfBaskets(t) {
			err = w.checkWaitingRun(&in)
		}
		if err != nil {
			return w.unlessLeaderEnds(err)
		}
		if runs[in.Request.ID] = true; in.Action != "" && in.Status == engine.StatusRetrying && in.HeldBy == nil {
			retrying++
		}
	}
	if err := w.checkKeptRuns(); err != nil || len(runs) == 0 {
		return w.unlessLeaderEnds(err)
	}
	n, err := engine.Inquire[report.Counts](ctx, op, engine.Inquiry{Subject: engine.SubjectCounts, Query: q})
	problems, err2 := engine.Inquire[report.Problems](ctx, op, engine.Inquiry{Subject: engine.SubjectProblems})
	if err = cmp.Or(err, err2); err == nil && (n.Total != len(runs) || problems.Retrying+problems.Stalled < retrying) { // a retry that hangs counts as stalled
		err = fmt.Errorf("a view: the list has %d runs and %d failing, the count %d, and the problems %d failing", len(runs), retrying, n.Total, problems.Retrying)
	}
	return w.unlessLeaderEnds(err)
}

// viewsAreDue is true for the first, second, fourth, eighth and so on look since the last step of the schedule. A program that waits for
// two days would otherwise spend most of its time on equal lists.
func (w *world) viewsAreDue() bool {
	if w.viewedAt != w.res.Steps {
		w.viewedAt, w.views = w.res.Steps, 0
	}
	w.views++
	return w.p.Leaders || w.views&(w.views-1) == 0
}

// checkKeptRuns checks the index of the runs: its counts are those of a list, and a list that reads the records has no further open run.
func (w *world) checkKeptRuns() error {
	ctx, op := context.Background(), w.life.checker.Operator()
	kept, listed := map[engine.ID]engine.Status{}, report.ByStatus{}
	for in, err := range op.Invocations(ctx, engine.Query{Only: engine.KeptRuns}) {
		if err != nil {
			return err
		}
		kept[in.Request.ID] = in.Status
		listed[in.Status]++
	}
	for in, err := range op.Invocations(ctx, engine.Query{OnlyRuns: true}) {
		if err != nil {
			return err
		}
		if status, is := kept[in.Request.ID]; status != in.Status && (is || !in.Status.Over()) {
			return fmt.Errorf("a view: %v is %s, and %q among the runs that are kept", in.Request.Actor, in.Status, status)
		}
		delete(kept, in.Request.ID)
	}
	all, err := engine.Inquire[report.Workflows](ctx, op, engine.Inquiry{Subject: engine.SubjectWorkflows})
	counted := report.ByStatus{}
	for _, workflow := range all.Items {
		for status, n := range workflow.ByStatus {
			counted[status] += n
		}
	}
	if err == nil && (len(kept) > 0 || !maps.Equal(counted, listed)) {
		err = fmt.Errorf("a view: the kept runs are %v, the workflows count %v, and the list of all runs lacks %v", listed, counted, kept)
	}
	return err
}

func (w *world) unlessLeaderEnds(err error) error {
	if w.p.Leaders && engine.CodeOf(err) != "" {
		return nil //nolint:nilerr // a view may fail while the leader changes
	}
	return err
}

// checkWaitingRun checks that a run is at the steps that its label names, that its timeline has them open, and that filters find it.
func (w *world) checkWaitingRun(in *engine.Info) error {
	ctx, op, label := context.Background(), w.life.checker.Operator(), in.Labels.Get(waitsLabel)
	if len(in.At) == 0 {
		return fmt.Errorf("a view: %v %s, and is at no step", in.Request.Actor, in.Why)
	}
	t, err := engine.Inquire[report.Timeline](ctx, op, engine.Inquiry{Subject: engine.SubjectSteps, Invocation: in.Request.ID})
	if err != nil {
		return err
	}
	for _, at := range in.At {
		name, _, _ := strings.Cut(at, "#")
		inCode := !strings.HasPrefix(at, "the run waits for the undo")
		if inCode && w.p.labels(scriptOf(in.Request)) && !slices.Contains(strings.Fields(label), strings.TrimSuffix(name, dispatch.BatchSuffix)) {
			return fmt.Errorf("a view: %v is at %s, and its code waits for %q", in.Request.Actor, at, label)
		}
		if !slices.ContainsFunc(t.Steps, func(s report.RunStep) bool { return s.Name == at && s.Ended.IsZero() }) {
			return fmt.Errorf("a view: %v is at %s, and has the steps %+v", in.Request.Actor, at, t.Steps)
		}
	}
	q := engine.Query{ID: in.Request.Actor.ID, Labels: in.Labels, At: in.At[0]}
	n, err := engine.Inquire[report.Counts](ctx, op, engine.Inquiry{Subject: engine.SubjectCounts, Query: q})
	if err == nil && n.Total != 1 {
		err = fmt.Errorf("a view: %+v selects %d runs", q, n.Total)
	}
	return err
}
