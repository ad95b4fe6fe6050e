package flow

import "slices"

// Applicants lists the runs in memory that wait for the sweep to give them a ticket (tickets.go). None of it is recorded.
type Applicants struct {
	queue []Applicant
	// blocked has the applicant of each actor. The later requests of that actor wait too, to keep the order.
	blocked map[*ActorEntry]*Pending
}

// Applicant is a run that has applied for a ticket. It may have ended or left the flow since.
type Applicant struct {
	*Pending
	Line *ActorEntry // has waited with the run
}

// mustAwaitTicket reports whether p, which is in the flow, cannot be delivered before the sweep has looked at the run of its actor.
func (f *Flow) mustAwaitTicket(p *Pending) bool {
	x := &f.Applicants
	if run := x.blocked[p.Actor]; run != nil && (run == p || run.Place < p.Place && !f.continues(p)) {
		return true
	}
	if _, misses := f.MissingPlace(p); !misses || p.hasBegunWithoutPlace() || p.Paging == leaving || !f.Live || f.CancelOf(p) != nil {
		return false
	}
	f.callSweep()
	if x.blocked == nil {
		x.blocked = map[*ActorEntry]*Pending{}
	}
	x.queue, x.blocked[p.Actor] = append(x.queue, Applicant{p, p.Actor}), p
	return true
}

// NextApplicant returns the first applicant whose actor is not being purged. It stays an applicant until EndApplication.
func (f *Flow) NextApplicant() (_ Applicant, found bool) {
	for _, x := range f.Applicants.queue {
		if f.Purging[x.Request.Actor] == 0 {
			return x, true
		}
	}
	return Applicant{}, false
}

// EndApplication removes an applicant. The caller then calls DeliverBehind.
func (f *Flow) EndApplication(x Applicant) {
	all := &f.Applicants
	i := slices.Index(all.queue, x)
	copy(all.queue[1:], all.queue[:i])
	if all.queue[0], all.queue = (Applicant{}), all.queue[1:]; all.blocked[x.Line] == x.Pending {
		delete(all.blocked, x.Line)
	}
}

// PostponeApplication takes an applicant out of the queue, and returns the function that puts it back. Its line stays blocked.
func (f *Flow) PostponeApplication(x Applicant) (again func(*Flow)) {
	f.Applicants.queue = slices.DeleteFunc(f.Applicants.queue, func(other Applicant) bool { return other == x })
	return func(f *Flow) { f.Applicants.queue = append(f.Applicants.queue, x) }
}

// DeliverBehind delivers the requests that have waited with an applicant, unless the run has become a held start.
func (f *Flow) DeliverBehind(x Applicant) {
	if x.admission != toBeHeld {
		f.DeliverLine(x.Line)
	}
}

// HasTicketWork reports whether the sweep has to load tickets, or to decide on some.
func (f *Flow) HasTicketWork() bool {
	_, applies := f.NextApplicant()
	if table := f.Limits.OpenRuns; table.IsLoaded() {
		return applies || table.HasNext()
	}
	return applies || len(f.runLimits) > 0 || f.Ledger.Tickets.Any()
}
