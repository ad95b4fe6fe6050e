package lines

// abilityRaces has the op event, by which an application says whether its code has got an event that a wait has returned.
const abilityRaces = "races"

func (r *run) noteEventUse(m *Message) {
	r.mu.Lock()
	q := r.mu.questions[m.Inv]
	r.mu.Unlock()
	if q != nil {
		q.SetReceived(m.Used)
	}
}
