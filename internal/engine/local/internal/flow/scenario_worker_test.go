package flow_test

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// worker only says what it hears. The engine asks it for nothing else in a scenario.
type worker struct {
	engine.Handler
	*scene
	name    string
	session engine.Session
}

// nameAs gives an id its name in the scenario. The further ids of a name get a prime each.
func (s *scene) nameAs(name string, id engine.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, isKnown := s.mu.names[id]; !isKnown {
		shown := name
		if old, has := s.mu.ids[name]; has {
			shown = s.mu.names[old] + "'"
		}
		s.mu.names[id] = shown
	}
	s.mu.ids[name] = id
}

// nameOf also knows the id that follows a named one, which a renewed step gets.
func (s *scene) nameOf(id engine.ID) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if before := s.mu.names[engine.ID{Hi: id.Hi, Lo: id.Lo - 1}]; before != "" && id.Derived() {
		return cmp.Or(s.mu.names[id], before+"'")
	}
	return cmp.Or(s.mu.names[id], "?")
}

func (s *scene) idOf(name string) engine.ID {
	s.mu.Lock()
	defer s.mu.Unlock()
	id, has := s.mu.ids[name]
	if !has {
		s.t.Fatalf("nothing has the name %q", name)
	}
	return id
}

// facts is a list of which only the true ones are shown.
type facts []string

func (f *facts) add(isTrue bool, format string, args ...any) {
	if isTrue {
		*f = append(*f, fmt.Sprintf(format, args...))
	}
}

func (f facts) String() string { return strings.Join(f, ", ") }

func (w *worker) Deliver(d engine.Delivery) {
	r := d.Request
	f := facts{r.Actor.Type + "." + r.Method}
	f.add(r.Step > 1, "step %d", r.Step)
	f.add(r.InPlace, "in place")
	f.add(d.Attempts > 0, "attempt %d", d.Attempts+1)
	f.add(d.Lost > 0, "%d lost", d.Lost)
	f.add(d.Cut, "cut off")
	f.add(d.Retrying, "retrying")
	for _, id := range d.Await {
		f.add(true, "awaits %s", w.nameOf(id))
	}
	f.add(d.Within > 0, "within %v", d.Within)
	f.add(d.Mark != nil, "canceled")
	f.add(d.Mark != nil && d.Mark.Early, "must not begin")
	f.add(d.WasHeld, "was held")
	f.add(d.OutlastsCancel, "outlasts a cancel")
	f.add(d.IsHandedOver, "handed over")
	w.say("%s gets %s: %v%s", w.name, w.nameOf(r.ID), f, w.describeRecord(d.Made))
}

var residues = map[engine.Residue]string{engine.LeftStanding: "an effect", engine.LeftHarmless: "no harm", engine.LeftNothing: "nothing"}

func (w *worker) Respond(r engine.Response) {
	f := facts{describeOutcome(r.Outcome)}
	f.add(r.ForClients, "for clients only")
	f.add(w.name != "client" && !r.ForClients, "left %s", residues[r.Residue])
	w.say("%s hears of %s: %v", w.name, w.nameOf(r.ID), f)
}

func describeOutcome(o *engine.Outcome) string {
	fail := o.Failure
	if fail == nil {
		return cmp.Or(string(o.Value), "done")
	}
	f := facts{"error " + fail.Code}
	f.add(fail.IsFor(engine.ReasonOrphaned), "orphaned")
	f.add(fail.IsFor(engine.ReasonSkipped), "skipped")
	f.add(fail.InDoubt(), "in doubt")
	return f.String()
}

func (w *worker) Cancel(r *engine.Request, o *engine.Outcome, _ bool) {
	w.say("%s must end %s: %s", w.name, w.nameOf(r.ID), describeOutcome(o))
}

func (w *worker) Interrupt(r *engine.Request, _ engine.Mark) {
	w.say("%s interrupts %s", w.name, w.nameOf(r.ID))
}

func (w *worker) Revoke(r *engine.Request) { w.say("%s revokes %s", w.name, w.nameOf(r.ID)) }

func (w *worker) CallerGone(r *engine.Request) {
	w.say("%s hears that the caller of %s is gone", w.name, w.nameOf(r.ID))
}

func (w *worker) Pause(a engine.Actor, on bool) {
	w.say("%s %s %s", w.name, map[bool]string{true: "pauses", false: "unpauses"}[on], a.Type)
}

func (w *worker) Move(a engine.Actor) { w.say("%s is asked to give %s back", w.name, a.Type) }

func (w *worker) Begun(r *engine.Request) (since time.Time, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, ok = w.mu.running[r.ID]
	return r.Created, ok
}
