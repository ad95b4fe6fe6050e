package flow

import "slices"

// LateLine is a pass over the line of an actor. It delivers the requests that are delivered
// nowhere, or it vacates the actor.
type LateLine struct {
	*ActorEntry
	// left is the number of requests still to visit. It counts from the end of the line, so a request
	// that leaves meanwhile causes at most a second visit of another one, which does nothing.
	left int
	// Vacated is nil for a pass that delivers. Otherwise it collects the requests that a caller waits for.
	Vacated *Batches[*Pending]
}

// DeliverLine delivers those requests of an actor that are delivered nowhere, in their order: a
// long line late.
func (f *Flow) DeliverLine(a *ActorEntry) {
	if !f.Live {
		return
	}
	if a.Line.Len() > LeastPerHold || f.lateLineOf(a) >= 0 {
		f.PutOffLine(a)
		return
	}
	for p := range a.Line.All {
		f.deliverIfLone(p)
	}
}

func (f *Flow) deliverIfLone(p *Pending) {
	if p.Status == InFlow && p.Worker == nil {
		f.deliverNow(p)
	}
}

// PutOffLine begins a pass over the line of a, or restarts the present one.
func (f *Flow) PutOffLine(a *ActorEntry) *LateLine {
	i := f.lateLineOf(a)
	if i < 0 {
		i, f.lateLines = len(f.lateLines), append(f.lateLines, LateLine{ActorEntry: a})
	}
	f.lateLines[i].left, f.PutOffNow = a.Line.Len(), true
	return &f.lateLines[i]
}

// lateLineOf returns the index of a in lateLines, or -1.
func (f *Flow) lateLineOf(a *ActorEntry) int {
	return slices.IndexFunc(f.lateLines, func(l LateLine) bool { return l.ActorEntry == a })
}

// finishLine does all late work on the line of a in this hold.
func (f *Flow) finishLine(a *ActorEntry) {
	for i := f.lateLineOf(a); i >= 0; i = f.lateLineOf(a) {
		f.visitLate(i)
	}
}

// visitLate visits the next request of the i-th late line, or ends the pass.
func (f *Flow) visitLate(i int) {
	l := &f.lateLines[i]
	n := l.Line.Len()
	l.left = min(l.left, n)
	if l.left == 0 {
		f.endLate(i)
		return
	}
	p := l.Line.At(n - l.left)
	l.left--
	f.Seen++
	switch {
	case l.Vacated == nil:
		f.deliverIfLone(p)
	case p.Status == Ended:
		f.Bury(p)
	case p.Status == InFlow:
		p.Worker = nil
		if p.Parent != nil {
			l.Vacated.Add(p)
		}
	}
}

// endLate ends the pass over the i-th late line. A vacated actor is placed anew.
func (f *Flow) endLate(i int) {
	l := f.lateLines[i]
	f.lateLines = slices.Delete(f.lateLines, i, i+1)
	if l.Vacated == nil {
		return
	}
	f.Unplace(l.ActorEntry)
	f.Tidy(l.ActorEntry)
	if l.Stranded() && !f.mustAwaitTicket(l.Next()) {
		f.place(l.ActorEntry) // if it fails, each request begins to wait for a worker
	}
	f.DeliverLine(l.ActorEntry)
}
