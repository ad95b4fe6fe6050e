package simulator

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/shipping"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// memory is how long answers and failures are kept for the page.
const memory = 10 * time.Minute

// scene is the observations that no invariant needs: places of actors, failures and latencies.
// Times in JSON are seconds since began.
type scene struct {
	began time.Time
	ships map[shipping.Sailing]int // at sea, with their containers
	ports map[string]int           // containers
	hosts map[pawl.Ref[actor]]placement
	down  map[string]bool // processes

	measured []chaos.Failure
	failures []*failure
	count    int       // of all failures
	struck   time.Time // by the last one
	answers  []answer
	highest  time.Duration // latency since the last check
}

type placement struct {
	Host     string `json:"host"`
	Homeless bool   `json:"homeless"` // the host has failed, and the actor has not answered since
}

type failure struct {
	At       float64    `json:"at"`
	Kind     chaos.Kind `json:"kind"`
	Nodes    []string   `json:"nodes"`
	Again    float64    `json:"again"` // when the application worked; 0: not yet
	InFlight int        `json:"-"`
	Waited   int        `json:"waited"`  // orders that were open during the outage
	Highest  float64    `json:"highest"` // latency of those, in seconds
}

type answer struct {
	At      float64 `json:"at"`
	Took    float64 `json:"took"`
	Port    string  `json:"port"`
	Hit     bool    `json:"hit,omitempty"` // it was open during an outage
	Refused bool    `json:"refused,omitempty"`
}

func newScene() scene { return scene{began: time.Now(), down: map[string]bool{}} }

func (s *scene) seconds(t time.Time) float64 { return t.Sub(s.began).Seconds() }

// show takes the ships and ports from a census that began at a time.
func (s *scene) show(c *census, day int, asked time.Time) {
	old := s.hosts
	s.ships, s.ports, s.hosts = map[shipping.Sailing]int{}, map[string]int{}, map[pawl.Ref[actor]]placement{}
	for _, a := range []pawl.Ref[actor]{pawl.Ref[actor](shipping.Orders), pawl.Ref[actor](shipping.Schedule), pawl.Ref[actor](shipping.Anomalies)} {
		s.hosts[a] = old[a]
	}
	see := func(a pawl.Ref[actor], host string) {
		p, known := old[a]
		if !known || asked.After(s.struck) {
			p = placement{Host: host}
		}
		s.hosts[a] = p
	}
	for port, stock := range c.stocks {
		s.ports[port] = len(stock.All())
		see(pawl.Ref[actor](shipping.DepotOf(port)), stock.Host)
	}
	for sailing, l := range c.logbooks {
		if sailing.Arrives > day {
			s.ships[sailing] = len(l.Cargo.All())
			see(pawl.Ref[actor](shipping.VoyageOf(sailing)), l.Host)
		}
	}
}

// placed notes the host of an actor, unless a failure happened after the simulator asked.
func (s *scene) placed(a pawl.Ref[actor], host string, asked time.Time) {
	if _, shown := s.hosts[a]; shown && asked.After(s.struck) {
		s.hosts[a] = placement{Host: host}
	}
}

func (s *scene) last() *failure {
	if len(s.failures) == 0 {
		return nil
	}
	return s.failures[len(s.failures)-1]
}

// ongoing returns the failure whose outage is not over, or nil.
func (s *scene) ongoing() *failure {
	if f := s.last(); f != nil && f.Again == 0 {
		return f
	}
	return nil
}

// fail notes that nodes have failed while orders were open.
func (s *scene) fail(e chaos.Event, open []*order) {
	f := s.ongoing()
	if f == nil {
		f = &failure{At: s.seconds(e.At), Kind: e.Kind, InFlight: len(open), Waited: len(open)}
		s.failures = append(slices.DeleteFunc(s.failures, func(old *failure) bool { return f.At-old.At > memory.Seconds() }), f)
		s.count++
		for _, o := range open {
			o.hit = f
		}
	}
	f.Nodes, s.struck = append(f.Nodes, e.Nodes...), time.Now()
	for _, name := range e.Processes {
		s.down[name] = true
	}
	for a, p := range s.hosts {
		s.hosts[a] = placement{p.Host, p.Homeless || s.down[p.Host]}
	}
}

func (s *scene) answered(o *order, now time.Time) {
	took := now.Sub(o.sent)
	s.highest = max(s.highest, took)
	if o.hit != nil {
		o.hit.Highest = max(o.hit.Highest, took.Seconds())
	}
	s.answers = append(s.answers, answer{s.seconds(now), took.Round(10 * time.Microsecond).Seconds(), o.Sailing.From, o.hit != nil, !o.booked()})
	s.answers = s.since(s.seconds(now.Add(-memory)))
}

// since returns the answers after a time.
func (s *scene) since(t float64) []answer {
	return s.answers[sort.Search(len(s.answers), func(i int) bool { return s.answers[i].At > t }):]
}

// latencies returns those since its last call.
func (s *scene) latencies() (f chaos.Findings) {
	f.Highest, s.highest = 1000*s.highest.Seconds(), 0
	if last := s.last(); last != nil {
		f.Waited, f.InFlight = last.Waited, last.InFlight
	}
	f.Calm = s.calm()
	return f
}

// calm returns the median latency outside of outages, in milliseconds.
func (s *scene) calm() float64 {
	var calm []float64
	for _, a := range s.answers {
		if !a.Hit {
			calm = append(calm, a.Took)
		}
	}
	if slices.Sort(calm); len(calm) > 0 {
		return math.Round(1e4*calm[len(calm)/2]) / 10
	}
	return 0
}
