package rewind

import "slices"

// repeatBeforeCleanUp applies if a clean-up has happened since the beginning. Nothing says what it has taken back, so all earlier
// steps that may be repeated run again, and so do the clean-ups behind them. Any undeclared step may be missing too.
func (p *Plan) repeatBeforeCleanUp(entries []Entry, why Cause) {
	if why.Reason == Repetition || !slices.ContainsFunc(entries[p.Begin:], Entry.TakesBack) {
		return
	}
	mayStand := func(e Entry) bool { return e.State == Stands || e.State == InDoubt }
	retaken := false
	for i, e := range entries {
		switch s := &p.Steps[i]; {
		case e.Chosen == Keep:
		case e.TakesBack():
			if retaken && e.HasUndo && why.Reason == Redo && i >= p.Begin { // also in doubt, since it gets a new key
				*s = Step{Fate: Undo}
			} else if retaken {
				*s = Step{Fate: NewKey}
			}
		case e.choice() == Repeat && !e.CleanUp && e.State != Answered:
			if retaken = true; i < p.Begin && mayStand(e) {
				s.Fate = NewKey
			}
		}
	}
	past := pastRounds(entries)
	for i, e := range entries[:p.Begin] {
		s := &p.Steps[i]
		s.Unknown = mayStand(e) && e.isUndeclared() || s.Fate == NewKey && (e.Delegate || past[i])
	}
}

// isUndeclared reports whether nothing says if a clean-up of the caller takes the step back.
func (e Entry) isUndeclared() bool {
	mayBeTakenBack := func(x Entry) bool { return x.Stands() && (x.isUndeclared() || x.choice() == Repeat) }
	return !e.HasUndo && !e.CleanUp && e.choice() == Undeclared && (e.Below == nil || slices.ContainsFunc(e.Below, mayBeTakenBack))
}

// pastRounds marks all but the last of the declared steps that share a name, if no clean-up has happened as often. Some of them may
// then belong to rounds of a loop that are over.
func pastRounds(entries []Entry) map[int]bool {
	rounds, cleanUps, most := map[string][]int{}, map[string]int{}, 0
	for i, e := range entries {
		if e.TakesBack() {
			cleanUps[e.Name]++
			most = max(most, cleanUps[e.Name])
		} else if e.Declared == Repeat && e.Stands() && e.Name != "" {
			rounds[e.Name] = append(rounds[e.Name], i)
		}
	}
	past := map[int]bool{}
	for _, list := range rounds {
		for _, i := range list[:len(list)-1] {
			past[i] = len(list) > most && entries[i].Chosen == Undeclared
		}
	}
	return past
}
