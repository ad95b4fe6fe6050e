package enginetest

import (
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

var bundles = []test{
	{"an action with two limits holds neither while it waits", func(w *World) {
		w.On("A.main", func(s *Scene) dispatch.Result {
			var uses []dispatch.Use
			for name := range strings.SplitSeq(s.arg, "") {
				uses = append(uses, dispatch.Use{Limit: engine.Limit{Name: name, AtOnce: 1}})
			}
			a, err := s.attempt.BeginAction(s.attempt, "act", nil, uses...)
			if err != nil {
				return failure(err.Error())
			}
			defer a.Close()
			s.Pass(s.arg)
			return value("")
		})
		n := w.Node()
		n.Tell("A/y", "main", "y")
		w.Hear("at y")
		id := n.Tell("A/xy", "main", "xy")
		waitsFor := func(name string) {
			w.shown(n, id, func(in *engine.Info) bool { return strings.HasPrefix(in.Limit, name+": 1 of 1 run, 1 queued") })
		}
		waitsFor("y")
		n.Tell("A/x", "main", "x")
		w.Hear("at x")
		w.Open("y")
		waitsFor("x")
		w.Open("x")
		w.Hear("at xy")
	}},
}
