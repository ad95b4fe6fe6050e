package flow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Valid checks the invariants of the package comment.
func (f *Flow) Valid() error {
	var count, size [statuses]int
	for id, p := range f.Requests {
		size[p.Status] += len(p.Request.Payload)
		count[p.Status]++
		switch {
		case p.Request.ID != id || p.Status >= Ended:
			return fmt.Errorf("F1: %v stands under %v, status %d", p.Request.ID, id, p.Status)
		case p.Status == InFlow && f.Actors.Get(p.Request.Actor) != p.Actor:
			return fmt.Errorf("F6: %v is in the flow, the entry of its actor is not known", id)
		case p.Suspended() && p.Status != Asleep:
			return fmt.Errorf("F1: %v is suspended, and has the status %d", id, p.Status)
		case p.Status != InFlow && p.Status != Asleep && !p.HoldsActor() && p.Parent != nil:
			return fmt.Errorf("F3: %v is not in the flow and has a parent", id)
		}
		if c := p.Request.Caller; c != nil && p.Status == InFlow {
			q := f.Requests[c.ID]
			if in := q != nil && q.Status == InFlow; in != (p.Parent != nil) {
				return fmt.Errorf("F3: %v is called by %v: parent %v", id, c.ID, p.Parent)
			}
		}
		if p.Worker != nil && p.Worker != p.Actor.Worker {
			return fmt.Errorf("F4: %v is at %s, its actor at another", id, p.Worker.Name)
		}
		for c := p.Child; c != nil; c = c.Older {
			if c.Parent != p {
				return fmt.Errorf("F3: %v is a child of %v and does not know", c.Request.ID, id)
			}
		}
	}
	if size[InFlow] != f.Bytes[InFlow] || size[Scheduled] != f.Bytes[Scheduled] {
		return fmt.Errorf("F1: bytes %v, are %v", f.Bytes, size)
	}
	if count != f.Count {
		return fmt.Errorf("F1: count %v, is %v", f.Count, count)
	}
	return cmp.Or(f.validBeside(), f.validLines(), f.list.valid(f.Requests))
}

func (f *Flow) validBeside() error {
	left := len(f.Requests) - f.Count[InFlow] - f.Count[Asleep]
	for a := range f.Actors.All {
		if a.Held() != nil {
			left--
		}
	}
	for a, p := range f.Beside {
		for ; p != nil; p = p.Older {
			if f.Requests[p.Request.ID] != p || p.Status == InFlow || p.Request.Actor != a {
				return fmt.Errorf("F7: %v stands beside the flow for %v, status %d", p.Request.ID, a, p.Status)
			}
			left--
		}
	}
	if left != 0 {
		return fmt.Errorf("F7: %d are in reqs, and neither in the flow nor beside it", left)
	}
	return nil
}

// valid checks that every lane holds what belongs there, in order.
func (l *recency) valid(reqs map[engine.ID]*Pending) error {
	for lane := range lanes {
		n := 0
		var newer *Pending
		for p := l.newest[lane]; p != nil; newer, p = p, p.lane(lane).older {
			if reqs[p.Request.ID] != p || int(p.lanes) < lane || p.lane(lane).newer != newer || newer != nil && !p.Cursor().Behind(newer.Cursor()) {
				return fmt.Errorf("%v is wrong in lane %d of the list", p.Request.ID, lane)
			}
			n++
		}
		want := 0
		for _, p := range reqs {
			if int(p.lanes) >= lane {
				want++
			}
		}
		if n != want {
			return fmt.Errorf("lane %d of the list has %d requests, want %d", lane, n, want)
		}
	}
	return nil
}

func (f *Flow) validLines() error {
	for a := range f.Actors.All {
		id := a.Actor()
		var places []uint64
		for p := range a.Line.All {
			ok := p.Status == InFlow || p.Status == Parked && a.holder == p || p.Status == Ended && f.Tombs[p.Request.ID] == p
			if !ok || p.Actor != a {
				return fmt.Errorf("F2: %v stands in the line of %v with status %d", p.Request.ID, id, p.Status)
			}
			if p.Request.Undo == nil {
				places = append(places, p.Place)
			}
		}
		if len(slices.Compact(slices.Sorted(slices.Values(places)))) != len(places) {
			return fmt.Errorf("F5: places of %v: %v", id, places)
		}
		if a.Worker == nil && a.Line.Len() == 0 && a.Changes == nil {
			return fmt.Errorf("F6: entry of %v", id)
		}
		if f.Live && a.Stranded() && !f.noted(a) && a.Next().Paging != leaving && f.Applicants.blocked[a] == nil {
			return fmt.Errorf("F8: %v is stranded, and nothing would free it", id)
		}
	}
	for _, own := range f.Due.byActor {
		if err := own.checkPlaces(); err != nil {
			return err
		}
	}
	return f.Due.checkPlaces()
}

// noted reports whether Placement.Missing lists a stranded actor, so that the flow delivers the actor's requests when a
// worker with the missing type or method joins.
func (f *Flow) noted(a *ActorEntry) bool {
	for n, x := range f.Placement.Missing {
		if slices.Contains(x.Actors, a) && (n.Method == "" || n.Method == a.Next().Request.Method) {
			return true
		}
	}
	return false
}

// Describe writes all that the flow has on record as text, so that two flows can be compared.
func (f *Flow) Describe(b *strings.Builder) {
	fmt.Fprintf(b, "last %v epoch %d app %q places %d sessions %d lastSession %d\n", f.Last, f.Epoch, f.App, f.Places, len(f.Sessions), f.LastSession)
	ps := slices.Collect(maps.Values(f.Requests))
	InOrder(ps)
	actors := map[engine.Actor]bool{}
	for a := range f.Actors.All {
		actors[a.Actor()] = true
	}
	for id := range f.Paused {
		actors[id] = true
	}
	for _, p := range ps {
		r := p.Request
		fmt.Fprintf(b, "%d %v at %v asked %v step %d %s.%s(%q) kind %d flags %d waiter %v depth %d by", p.Status, r.ID, p.Cursor(), p.Asked, r.Step,
			r.Actor, r.Method, r.Payload, r.Kind, record.RequestFlags(r, false), r.Waiter, r.Depth)
		for c := r.Caller; c != nil; c = c.Caller {
			fmt.Fprintf(b, " %v %v", c.ID, c.Actor)
		}
		fmt.Fprintf(b, " attempts %d lost %d begun %v print %x due %v created %v", p.Attempts, p.Lost, p.Begun, p.Fingerprint, record.Nanos(r.NotBefore), record.Nanos(r.Created))
		for _, k := range p.Keeps {
			fmt.Fprintf(b, " keeps %v %v %s %v", k.ID, k.At, describeOutcome(k.Outcome), k.again)
			fmt.Fprint(b, " ", k.kind)
		}
		var w record.Encoder
		w.Sequel(r)
		for _, u := range p.Undos() {
			w.Request(u, engine.ID{}, false)
		}
		fmt.Fprintf(b, " owes %x %v %v within %v cancel %v", w.Buf, p.Asks(), p.OpenJoins(), r.Within, p.recordedCancel())
		if p.Ending != nil {
			fmt.Fprintf(b, " ending %s", describeOutcome(p.Ending))
		}
		if p.End != nil {
			fmt.Fprintf(b, " end %s %d", describeOutcome(p.End.Outcome), record.Nanos(p.End.Ended))
		}
		fmt.Fprintf(b, " holds %v\n", p.Actor != nil && p.Actor.holder == p)
	}
	for _, of := range f.Reminders.ByActor {
		for _, r := range of {
			actors[r.Actor] = true
		}
	}
	ids := slices.SortedFunc(maps.Keys(actors), func(x, y engine.Actor) int { return cmp.Compare(x.String(), y.String()) })
	for _, id := range ids {
		for _, name := range slices.Sorted(maps.Keys(f.Reminders.ByActor[id])) {
			r := f.Reminders.Get(id, name)
			fmt.Fprintf(b, "reminder %s %s generation %v %s(%q) due %d every %v misfire %d\n", id, name, r.generation, r.Method, r.Payload, record.Nanos(r.Due), r.Every, r.Misfire)
		}
		if f.Paused[id] {
			fmt.Fprintf(b, "paused %s\n", id)
		}
	}
}

func describeOutcome(o *engine.Outcome) string {
	switch {
	case o == nil:
		return "none"
	case o.Failure != nil:
		return "!" + o.Failure.Code + " " + o.Failure.Message
	}
	return fmt.Sprintf("%q", o.Value)
}
