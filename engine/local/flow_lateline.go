package local

import "slices"

// lateLine is a pass over the line of an actor. It delivers the requests that are delivered
// nowhere, or it vacates the actor.
type lateLine struct {
	*actor
	// left is the number of requests still to visit. It counts from the end of the line, so a request
	// that leaves meanwhile causes at most a second visit of another one, which does nothing.
	left int
	// vacated is nil for a pass that delivers. Otherwise it collects the requests that a caller waits for.
	vacated *batches[*pending]
}

// deliverLine delivers those requests of an actor that are delivered nowhere, in their order: a
// long line late.
func (f *flow) deliverLine(a *actor) {
	if !f.live {
		return
	}
	if a.line.Len() > leastPerHold || f.lateLineOf(a) >= 0 {
		f.putOffLine(a)
		return
	}
	for p := range a.line.All {
		f.deliverIfLone(p)
	}
}

func (f *flow) deliverIfLone(p *pending) {
	if p.status == inFlow && p.component == nil {
		f.deliverNow(p)
	}
}

// putOffLine begins a pass over the line of a, or restarts the present one.
func (f *flow) putOffLine(a *actor) *lateLine {
	i := f.lateLineOf(a)
	if i < 0 {
		i, f.lateLines = len(f.lateLines), append(f.lateLines, lateLine{actor: a})
	}
	f.lateLines[i].left, f.putOffNow = a.line.Len(), true
	return &f.lateLines[i]
}

// lateLineOf returns the index of a in lateLines, or -1.
func (f *flow) lateLineOf(a *actor) int {
	return slices.IndexFunc(f.lateLines, func(l lateLine) bool { return l.actor == a })
}

// finishLine does all late work on the line of a in this hold.
func (f *flow) finishLine(a *actor) {
	for i := f.lateLineOf(a); i >= 0; i = f.lateLineOf(a) {
		f.visitLate(i)
	}
}

// visitLate visits the next request of the i-th late line, or ends the pass.
func (f *flow) visitLate(i int) {
	l := &f.lateLines[i]
	n := l.line.Len()
	if l.left = min(l.left, n); l.left == 0 {
		f.endLate(i)
		return
	}
	p := l.line.At(n - l.left)
	l.left--
	f.seen++
	switch {
	case l.vacated == nil:
		f.deliverIfLone(p)
	case p.status == ended:
		f.bury(p)
	case p.status == inFlow:
		if p.component = nil; p.parent != nil {
			l.vacated.add(p)
		}
	}
}

// endLate ends the pass over the i-th late line. A vacated actor is placed anew.
func (f *flow) endLate(i int) {
	l := f.lateLines[i]
	f.lateLines = slices.Delete(f.lateLines, i, i+1)
	if l.vacated == nil {
		return
	}
	f.unplace(l.actor)
	f.tidy(l.actor)
	if l.stranded() {
		f.place(l.actor) // if it fails, each request begins to wait for a component
	}
	f.deliverLine(l.actor)
}
