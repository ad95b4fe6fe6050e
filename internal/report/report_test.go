package report

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var start = time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)

func request(typ, id, method string) *engine.Request {
	return &engine.Request{Frame: engine.Frame{Actor: engine.Actor{Type: typ, ID: id}}, Method: method, Step: 1}
}

// In any graph of waits, with circles and with more groups than are drawn, each waiting call is one mark.
func TestEveryWaitingCallIsOneMark(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c, want := &Census{At: start, Calls: make([]Call, rapid.IntRange(1, 300).Draw(t, "calls"))}, 0
		for i := range c.Calls {
			x := Call{Request: request("A", fmt.Sprint(i%mostHolders), fmt.Sprint(i%7)), Since: start.UnixNano() - int64(i)*3e9}
			x.On, x.InLine = rapid.Int32Range(-1, int32(len(c.Calls)-1)).Draw(t, "on"), rapid.Bool().Draw(t, "in line")
			if x.On < 0 {
				x.Stop = &Stop{}
			}
			if c.Calls[i] = x; x.On >= 0 || x.InLine {
				want++
			}
		}
		w, held, marks := c.Waits(), 0, 0
		for _, h := range w.Holders {
			held += h.Held
			for _, g := range h.Groups {
				for age := range g.Line.Ages {
					marks += g.Begun.Ages[age] + g.Line.Ages[age]
				}
			}
		}
		if w.Waiting != want || held != want || marks != want {
			t.Fatalf("%d wait, %d are held, %d marks; want %d", w.Waiting, held, marks, want)
		}
	})
}

// line returns a census in which n calls wait for a paused actor since start.
func line(at time.Time, n int) *Census {
	c := &Census{At: at}
	for range n {
		c.Calls = append(c.Calls, Call{Request: request("A", "paused", "m"), Since: start.UnixNano(), On: -1, InLine: true, Stop: &Stop{State: Paused}})
	}
	return c
}

func TestCircleComesFirst(t *testing.T) {
	c := line(start, 9)
	c.Calls = append(c.Calls, Call{Request: request("A", "1", "m"), On: 10}, Call{Request: request("B", "1", "m"), On: 9})
	if h := c.Waits().Holders[0]; h.State != Circle || len(h.Circle) != 2 || h.Held != 2 {
		t.Errorf("the first holder is %+v", h)
	}
}

func TestPast(t *testing.T) {
	var p Past
	var w *Waits
	for s := range 900 { // one more call each second, but for a break
		n := s
		if s/100 == 5 {
			n = 0
		}
		w = line(start.Add(time.Duration(s)*time.Second), n).Waits()
		p.Add(w)
	}
	w = p.Around(w)
	if g := w.Holders[0].Grows; len(w.Past) != 60 || len(w.Spells) != 2 || w.Spells[1].Peak.Waiting != 490 || g < 59 || g > 60 {
		t.Errorf("%d moments, growth %d, spells %+v", len(w.Past), g, w.Spells)
	}
	if p.At(start) != nil || p.At(start.Add(705*time.Second)).Waiting != 700 {
		t.Error("the wrong pictures are kept")
	}
}

func TestCauses(t *testing.T) {
	c := &Census{}
	for id, text := range map[string]string{
		"ines": "no mailbox ines@example.com (try 1, request 7fa3)", "otto": "no mailbox otto@example.com (try 22, request c01d)", "bo": "the disk is full",
	} {
		c.Calls = append(c.Calls, Call{Request: request("Mailbox", id, "Send"), Status: engine.StatusParked, Error: &engine.Failure{Message: text}})
	}
	p := c.Problems()
	if n := Count(&engine.Query{Cause: p.Items[0].Cause}, 0, c.Calls).Total; p.Causes != 2 || p.Items[0].Count != 2 || n != 2 {
		t.Errorf("%d causes; the first is %+v, and selects %d", p.Causes, p.Items[0], n)
	}
}

func TestWindows(t *testing.T) {
	const seconds = 30 * 3600
	var m Meter
	for i := range int64(seconds) {
		end := start.UnixNano() + i*1e9
		m.Observe(&Sample{Request: request("A", "1", "m"), Since: end - 10e6*(i%100+1), Ended: end, Ran: 5e6, Waited: 3e6, Failed: i%10 == 0, Final: true, Crowded: true})
	}
	r := Reading{Opened: start, At: start.Add(seconds * time.Second), Methods: []Method{*m.Methods[0]}, Paces: append(m.Before, m.Paces...)}
	for _, window := range []time.Duration{10 * time.Minute, time.Hour, MaxWindow} {
		s := r.Stats(window, "")
		x, n := s.Methods[0], uint64(window.Seconds())
		if x.Count != n || x.Errors != n/10 || x.Rate != 1 || x.Work.Sum != float64(2*n)/1000 ||
			(x.Whole.P50-500e6).Abs() > 20e6 || (s.Outside.P99-990e6).Abs() > 20e6 || s.Actors[0].Count != 60 || s.Actors[0].Mean != 5e6 {
			t.Errorf("%v: %+v, %+v", window, x, s.Actors)
		}
	}
	if n, kept := r.Totals(&Waits{}, &Problems{}).Methods[0].Count, len(r.Methods[0].hour)+len(r.Methods[0].day); n != seconds || kept > 650 {
		t.Errorf("%d steps in all, %d intervals kept", n, kept)
	}
	for i := range 2 * mostMethods {
		m.Observe(&Sample{Request: request("A", "1", fmt.Sprint(i))})
	}
	if len(m.Methods) != mostMethods+1 {
		t.Errorf("%d methods are counted", len(m.Methods))
	}
}

func TestEqualFailuresAreOneProblem(t *testing.T) {
	c := &Census{At: start}
	for i := range 1000 {
		c.Calls = append(c.Calls, Call{
			Request: request("Order", fmt.Sprint(i), "Place"), Status: engine.StatusRetrying, On: -1,
			Error: &engine.Failure{Message: fmt.Sprintf(`action "charge": request %d: 503`, 7*i)},
			Stop:  &Stop{Action: "charge", ActionAttempts: uint32(1 + i%9), NextAttempt: start.Add(time.Duration(2000-i) * time.Second)},
		})
	}
	c.Calls = append(c.Calls,
		Call{Request: request("Cart", "a", "Buy"), On: 1001}, Call{Request: request("Order", "7", "Show"), On: 7, InLine: true},
		Call{Request: request("Order", "x", "Place"), Status: engine.StatusRetrying, On: -1, Stop: &Stop{}}) // after a crash
	p := c.Problems()
	if g := p.Failing[0]; p.Retrying != 1000 || len(p.Failing) != 1 || g.Count != 1000 || g.Attempts != 9 || g.Held != 2 || g.Next.Sub(start) != 1001*time.Second || c.Waits().Retrying != 1000 {
		t.Errorf("%+v, the first is %+v", p, g)
	}
}

func TestIDsOfRequestsMakeNoCauses(t *testing.T) {
	cause := func(text string) string {
		return engine.CauseOf(request("Order", "7", "Pay"), &engine.Failure{Message: text})
	}
	for one, other := range map[string]string{
		"503 for 3f2a9c1e-abcd-4e5f-beef-0123456789ab": "503 for 77aa00bb-12cd-4e5f-9a0b-abcdefabcdef",
		"declined (req_XkqPzLmNaaaaaa)":                "declined (req_9fK2mQ7xLp0aZs)",
		"throttled, Request ID: deadbeef":              "throttled, Request ID: Qm9v+abc/def=",
		"no charge ch_aXbYcZdWeVfU":                    "no charge ch_3MtwBw",
	} {
		if cause(one) != cause(other) {
			t.Errorf("%q and %q have two causes", one, other)
		}
	}
	if cause("NullPointerException") == cause("IndexOutOfBoundsException") || cause("user id missing") == cause("user id invalid") {
		t.Error("different errors have one cause")
	}
}

func TestDeathsWithoutASuspect(t *testing.T) {
	c := &Census{At: start.Add(time.Minute)}
	for i := range 10 {
		if p := c.Problems(); p.Deaths != (i+1)/2 || p.Dying != (i == 9) {
			t.Errorf("after %d failures, of which two have one cause: %+v", i, p)
		}
		c.Changes = append(c.Changes, Change{Time: start.Add(time.Duration(i/2) * 5 * time.Second), Event: engine.EventLost})
	}
	if c.At = start.Add(time.Hour); c.Problems().Dying {
		t.Error("old deaths are a problem")
	}
}

func TestStalledRunsAreProblems(t *testing.T) {
	run := Call{Request: &engine.Request{}, Status: engine.StatusRunning, On: -1, Stop: &Stop{Stalled: "no step"}}
	c := Census{Calls: []Call{run, run}}
	if p := c.Problems(); p.Stalled != 2 || len(p.Stalls) != 1 || p.Stalls[0].Error != "no step" {
		t.Errorf("the problems are %+v", p)
	}
}
