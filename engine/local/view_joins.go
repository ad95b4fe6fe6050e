package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

const idBytes = 16

// addWaits adds the facts about the wait of an invocation that are in the ledger. mu is not held.
func (e *Engine) addWaits(in *engine.Info, links bool) error {
	if err := e.addDelegates(in, links); err != nil {
		return err
	}
	return e.addPassedOver(in)
}

// addDelegates adds the delegates to the tally of an invocation that waits for many. With links it names some
// that have not ended, for which it may have to look at all. mu is not held.
func (e *Engine) addDelegates(in *engine.Info, links bool) error {
	if in.Tally == nil {
		return nil
	}
	join, shown := in.Request.After.Question, in.Tally
	t, err := e.tallyOf(join)
	if t == nil {
		return err
	}
	shown.Answered, shown.Failed, shown.Failures = shown.Answered+t.Ended, shown.Failed+t.Failed, append(shown.Failures, t.Failures...)
	if in.Why = in.Explain(e.set.Now()); !links {
		return nil
	}
	ids, err := e.booked(mapDelegates, idKey(join))
	if err != nil {
		return err
	}
	var open []engine.Link
	e.mu.Lock()
	defer e.mu.Unlock()
	for ; len(ids) >= idBytes && len(open) < min(t.Delegates-t.Ended, engine.TallyLinks); ids = ids[:len(ids)-idBytes] {
		id := record.UnpackIDs(ids[len(ids)-idBytes:])[0] // the last ones tend to end last
		p, err := e.find(id)
		if err != nil {
			return err
		}
		if p != nil && p.req.Delegation != nil {
			open = append(open, engine.Link{Name: p.req.Delegation.Name, Delegate: id})
		}
		e.rest()
	}
	slices.Reverse(open)
	shown.Open = append(shown.Open, open...)
	return nil
}
