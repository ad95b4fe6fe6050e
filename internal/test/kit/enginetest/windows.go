package enginetest

import (
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// selects checks the list and the count of a query against the ids of some actors.
func (w *World) selects(n *Node, q engine.Query, want string) {
	w.Helper()
	var ids []string
	for in, err := range n.Session().Operator().Invocations(w.ctx, q) {
		w.ends(err, nil)
		ids = append(ids, in.Request.Actor.ID)
	}
	counts, err := engine.Inquire[report.Counts](w.ctx, n.Session().Operator(), engine.Inquiry{Subject: engine.SubjectCounts, Query: q})
	w.ends(err, nil)
	if slices.Sort(ids); strings.Join(ids, " ") != want || counts.Total != len(ids) {
		w.Errorf("%+v lists %v and counts %d, want %s", q, ids, counts.Total, want)
	}
}

// laterTime returns a time between all that has happened and all that follows, also on a coarse clock.
func (w *World) laterTime() (between time.Time) {
	for range 2 {
		between = time.Now()
		w.Until(func() bool { return time.Since(between) > time.Millisecond })
	}
	return between
}

var windows = []test{
	{"adjacent windows of one time have each run once", func(w *World) {
		w.On(flow, func(s *Scene) dispatch.Result {
			if s.arg != "" {
				s.sleep("nap")
			}
			if s.arg == "tail" {
				return tail("A/tail", engine.WorkflowMethod, "")
			}
			return value("")
		})
		n := w.Node()
		end := func(id engine.ID) { w.view(id, engine.StatusDone, "") }
		end(n.Tell("A/early", engine.WorkflowMethod, ""))
		runs := map[string]engine.ID{}
		for _, name := range []string{"open", "redone", "tail"} {
			runs[name] = n.Tell("A/"+name, engine.WorkflowMethod, name)
			w.suspended(n, runs[name], "(nap)")
		}
		start := parse("A/delayed", engine.WorkflowMethod, "delayed")
		start.NotBefore = time.Now().Add(100 * time.Millisecond)
		delayed, err := n.Worker.Tell(w.ctx, start)
		w.ends(err, nil)

		midnight := w.laterTime()
		end(n.Tell("A/late", engine.WorkflowMethod, ""))
		w.ends(n.Session().Operator().Redo(w.ctx, runs["redone"], "", ""), nil)
		for _, id := range []engine.ID{runs["redone"], runs["tail"], delayed} {
			w.suspended(n, id, "(nap)")
			w.tryNow(n, id)
			end(id)
		}
		for range 2 {
			for _, q := range []engine.Query{{}, {Type: "A", Method: engine.WorkflowMethod}, {Only: engine.KeptRuns}, {Only: engine.KeptRuns, Order: engine.OrderOldest}} {
				before, after := q, q
				before.Until, after.Since = midnight, midnight
				before.By, after.By = engine.TimeOfCreation, engine.TimeOfCreation
				w.selects(n, before, "delayed early open redone tail")
				w.selects(n, after, "late")
				before.By, after.By = engine.TimeOfEnd, engine.TimeOfEnd
				w.selects(n, before, "early")
				w.selects(n, after, "delayed late redone tail")
			}
			n = w.restart(n)
		}
	}},
}
