package remote_test

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// contend lets x hold the one permit on node2, and y wait for it on node3.
func (s *stage) contend() {
	s.Limit(engine.Limit{Name: "l", AtOnce: 1}, "A.hold", "B.hold")
	s.Node("A")
	s.Node("B")
	s.client.Tell("A/a", "hold", "x")
	s.Hear("at x")
	s.client.Tell("B/b", "hold", "y")
	s.client.Permits(1, 1)
}

// passOn checks that y has run after x, and that no permit is left.
func (s *stage) passOn() {
	s.Open("x")
	s.Hear("at y")
	s.client.Permits(1, 0)
	s.Open("y")
	s.client.Permits(0, 0)
	s.Expect("at x", "x runs", "at y", "y runs")
}

var permitScenes = []scene{
	{"the holder of a permit comes back after the waiter", nil, func(s *stage) {
		s.contend()
		s.hostOf("node2").Hold(true, true)
		s.restart(func() { time.AfterFunc(200*time.Millisecond, func() { s.hostOf("node2").Hold(false, false) }) })
		s.client.Permits(1, 1)
		s.passOn()
	}},
	{"a grant is lost", nil, func(s *stage) { s.contend(); s.mute(); s.Open("x"); s.restart(); s.passOn() }},
	{"a free is lost", nil, func(s *stage) { s.contend(); s.deafen(); s.Open("x"); s.restart(); s.passOn() }},
	{"a permit that is passed on counts", nil, func(s *stage) {
		s.contend()
		for _, to := range []string{"B/c", "B/d"} {
			s.client.Ask(to, "get", "") // loads it
			s.client.Tell(to, "hold", "z")
		}
		s.client.Permits(1, 3)
		s.Open("x")
		s.Hear("at y")
		s.host.Hold(true, false) // so the server cannot grant it
		s.Open("y")
		s.Hear("y runs")
		s.restart()
		s.Hear("at z") // a request that has waited begins once its beginning is recorded
		s.client.Permits(1, 1)
		s.Times("at z", 1)
		s.Open("z")
		s.client.Permits(0, 0)
	}},
	{"a permit under a rate serves once", nil, func(s *stage) {
		s.Limit(engine.Limit{Name: "l"}, "A.add")
		s.act(func(o engine.Operator) error {
			return o.SetLimit(s.Context(), "l", engine.Override{Rate: 1, Per: time.Hour})
		})()
		s.Node("A")
		s.client.Tell("A/a", "add", "x")
		s.client.Tell("A/b", "add", "x")
		s.restart()
		s.client.Permits(0, 1)
		s.Times("x runs", 1)
	}},
	{"a permit that is used again counts", nil, func(s *stage) {
		s.Limit(engine.Limit{Name: "l", AtOnce: 2}, "A.add", "A.hold")
		s.Node("A")
		s.client.Ask("A/a", "add", "")
		for _, id := range []string{"a", "b", "c"} {
			s.client.Tell("A/"+id, "hold", "x")
		}
		s.restart()
		s.client.Permits(2, 1)
		s.Times("at x", 2)
		s.Open("x")
		s.client.Permits(0, 0)
	}},
}
