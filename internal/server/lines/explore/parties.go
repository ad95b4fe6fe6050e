package explore

import (
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/server/lines"
)

// scenario stands for the scenario among the numbers of runs.
const scenario = 0

// party is the scenario or a method in the application.
type party struct {
	requests int     // unanswered
	actions  int     // whose code runs
	delays   []int64 // the requests to advance for which some of those actions wait; see delays.go
	stalled  bool    // it was busy for longer than patience
	owes     bool    // it has to answer an idle or a flush, or to end since it goes to disk

	// outside holds the unanswered requests without a run that came while its code ran, by number.
	// Its code may wait for them, and is known to if awaits is true.
	outside map[int64]*lines.Message
	awaits  bool
}

func (p *party) busy() bool {
	return p.owes || (p.requests+len(p.delays) == 0 || p.actions > len(p.delays)) && !p.awaits
}

func (p *party) eager() bool { return p.busy() && !p.stalled && len(p.outside) == 0 }

// parties infers from the messages which code of the application runs, and which waits for Pawl.
type parties struct {
	byRun     map[int64]*party
	byRequest map[int64]*party
	ofAction  map[int64]bool // requests for which the code of an action waits
}

func newParties(withScenario bool) parties {
	ps := parties{byRun: map[int64]*party{}, byRequest: map[int64]*party{}, ofAction: map[int64]bool{}}
	if withScenario {
		ps.byRun[scenario] = &party{}
	}
	return ps
}

// sent notes a message of the application.
func (ps parties) sent(m *lines.Message) {
	if s := ps.byRun[scenario]; m.Run == scenario && m.N != 0 && m.Reader == 0 && (s == nil || !s.busy()) {
		ps.lend(m)
	}
	switch p := ps.byRun[m.Run]; {
	case m.Op == "end" || m.Op == "decoded" || m.Op == "converted" || m.Op == "verdict":
		delete(ps.byRun, m.Run)
	case p != nil && (m.Op == "idle" || m.Op == "changes"):
		p.owes = false
	case p != nil && m.Op == "park": // its code waits for the cancel
		p.awaits = true
	case p != nil && m.N != 0:
		ps.byRequest[m.N], p.stalled, p.awaits = p, false, false
		p.requests++
		ps.ofAction[m.N] = m.Run != scenario && (m.Op == "find" && !isWorkflow(&m.Target) || m.Op == "answer" || m.Op == "progress" || m.Op == "read")
		if m.Op == "acted" || ps.ofAction[m.N] {
			p.actions--
		}
		if len(p.delays) > max(p.actions, 0) { // an action was interrupted in its delay
			p.delays = p.delays[1:]
		}
	}
}

// lend notes a request without a run for the method whose code runs.
func (ps parties) lend(m *lines.Message) {
	for run, p := range ps.byRun {
		if run != scenario && (p.eager() || len(p.outside) > 0 && !ps.eager()) {
			if p.outside == nil {
				p.outside = map[int64]*lines.Message{}
			}
			p.outside[m.N] = m
		}
	}
}

// received notes a message to the application.
func (ps parties) received(m *lines.Message) {
	for _, p := range ps.byRun {
		p.delays = slices.DeleteFunc(p.delays, func(n int64) bool { return n == m.N })
		if p.outside[m.N] != nil {
			delete(p.outside, m.N)
			p.stalled, p.awaits = false, false
		}
	}
	switch p := ps.byRequest[m.N]; {
	case m.Op == "run" || m.Op == "decode" || m.Op == "convert":
		ps.byRun[m.Run] = &party{}
	case m.Op == "idle" || m.Op == "flush" || m.Op == "cancel" && m.Suspended:
		if asked := ps.byRun[m.Run]; asked != nil {
			asked.owes, asked.stalled = true, false
		}
	case p != nil:
		p.requests--
		if m.Key != "" || ps.ofAction[m.N] {
			p.actions++
		}
	}
}

// busy reports whether any code runs. Virtual time stands still meanwhile.
func (ps parties) busy() bool { return ps.some((*party).busy) }

// eager reports whether code runs for which all others wait.
func (ps parties) eager() bool { return ps.some((*party).eager) }

func (ps parties) some(holds func(*party) bool) bool {
	for _, p := range ps.byRun {
		if holds(p) {
			return true
		}
	}
	return false
}

// stall lets the others continue beside the code that runs now.
func (ps parties) stall() {
	for _, p := range ps.byRun {
		p.stalled = p.busy()
	}
}

// rest lets time pass beside the code that waits for requests without a run, and reports whether
// there is any. Awaited holds the places of such requests whose senders were silent for patience;
// if silent is true, the present ones are added.
func (ps parties) rest(awaited map[string]bool, silent bool) (some bool) {
	for _, p := range ps.byRun {
		for _, m := range p.outside {
			if place := m.Where + m.Op + m.Method; p.busy() && (silent || awaited[place]) {
				awaited[place], p.awaits, some = true, true, true
			}
		}
	}
	return some
}

// silent returns the numbers of the runs whose code neither ends nor waits for Pawl, in order.
func (ps parties) silent() []int64 {
	runs := slices.Sorted(maps.Keys(ps.byRun))
	return slices.DeleteFunc(runs, func(run int64) bool { return !ps.byRun[run].busy() })
}
