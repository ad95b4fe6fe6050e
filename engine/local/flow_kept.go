package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// kept is what a step has on record of one call made once, action or question. It lasts until the
// step ends, so that each attempt finds it.
type kept struct {
	id   engine.ID       // the id of the newest try, which for an action is its idempotency key
	name string          // the name of the action, or the method of the call
	o    *engine.Outcome // nil for a tell, and for an action that has no outcome
	at   engine.Position
	kind keptKind

	// again is true if o is an error that was renewed: the next try has the id id.Again().
	again bool
	// doubt is true for an action with a try that has had no answer: see engine.Result.Doubt.
	doubt bool
	// renewed is true if an earlier try has failed, and was renewed. fallback is true if the entry had
	// begun after such a try at that time, as a second card does after the first is declined.
	renewed, fallback bool

	failing *setback // the last failed try of an action that has no other outcome
}

// keptKind says whether a kept outcome is that of a call, an action or a question.
type keptKind uint8

const (
	keptCall keptKind = iota
	keptAction
	keptAnswer
)

func (k *kept) failed() bool { return k.o != nil && k.o.Failure != nil }

func (k *kept) succeeded() bool { return k.o != nil && k.o.Failure == nil }

// stands reports whether the action or call may have an effect.
func (k *kept) stands() bool { return k.kind != keptAnswer && (k.succeeded() || k.doubt) }

// temporary reports whether a call has failed for a reason that lies with Pawl, such as a missing host.
func (k *kept) temporary() bool { return k.kind == keptCall && k.failed() && k.o.Failure.Temporary() }

// keptOf returns an entry of p's step by the id of its newest try, or nil.
func (p *pending) keptOf(id engine.ID) *kept {
	if k := p.keptAs(id); k != nil && k.id == id {
		return k
	}
	return nil
}

// keptAs returns an entry of p's step by the id of any of its tries, or nil.
func (p *pending) keptAs(id engine.ID) *kept {
	for i := range slices.Backward(p.keeps) { // mostly it is the last
		if p.keeps[i].id.SameCall(id) {
			return &p.keeps[i]
		}
	}
	return nil
}

// keep keeps the newest try of an entry. The entries stay in the order of their first tries.
func (f *flow) keep(p *pending, k kept) {
	f.rows.touch(p)
	if old := p.keptAs(k.id); old != nil {
		k.renewed, k.fallback = old.renewed, old.fallback
		*old = k
	} else {
		p.keeps = append(p.keeps, k)
	}
	if p.owed != nil && k.failed() && !k.doubt {
		p.dropUndo(k.id)
	}
}

// renew has the next attempt of p make those failed entries anew that which selects. An action in doubt
// keeps its key, and counts its tries from the beginning. The row is touched already.
func (p *pending) renew(which func(*kept) bool) {
	if p.idle = 0; p.setback != nil && p.setback.action != "" {
		p.setback = nil
	}
	behind := false // an earlier entry is renewed
	for i := range p.keeps {
		k := &p.keeps[i]
		k.fallback = k.fallback || behind && k.stands()
		if !which(k) {
			continue
		}
		if k.failed() {
			k.renewed, k.again, behind = true, !k.doubt, true
		}
		if k.doubt {
			k.o, k.failing = nil, nil
		}
	}
}

// stayAtResume returns the failed entries that an operator's resume does not renew: those that the method has
// got over. Another entry has had an effect after them, and the invocation has not ended with their error.
func (p *pending) stayAtResume() (stay []engine.ID) {
	passed := false
	for _, k := range slices.Backward(p.keeps) {
		if k.failed() && passed && !contains(p.end.Outcome.Failure, k.o.Failure) && !mutant.Is(mutant.AnyRetryRenews) {
			stay = append(stay, k.id)
		}
		passed = passed || k.stands()
	}
	return stay
}

// contains reports whether f, which may be nil, is an error or has it among its causes.
func contains(f, cause *engine.Failure) bool {
	return f != nil && (f.Code == cause.Code && f.Message == cause.Message || slices.ContainsFunc(f.Causes, func(c *engine.Failure) bool { return contains(c, cause) }))
}

// cutOff puts the actions in doubt that an attempt may have begun without announcing them. The row is touched already.
func (p *pending) cutOff() {
	p.cut = true
	for i := range p.keeps {
		switch k := &p.keeps[i]; {
		case k.kind != keptAction:
		case k.again:
			k.id, k.o, k.again, k.doubt = k.id.Again(), nil, false, true
		case k.o == nil:
			k.doubt = true
		}
	}
}

// made lists what the next attempt of p may find: see engine.Delivery.Made.
func (p *pending) made() (list []engine.Made) {
	if p.req.KeyScope != 0 {
		for _, x := range p.knownKeys() {
			if !x.call && p.keptAs(x.key) == nil {
				list = append(list, engine.Made{ID: x.next(), Doubt: x.state == keyStands || x.state != keySpent && p.wasCut()})
			}
		}
	}
	for i := range p.keeps {
		list = append(list, p.keeps[i].made())
	}
	if p.req.Once && p.parent != nil {
		if k := p.parent.keptAs(p.req.ID); k != nil && k.failed() && k.o.Failure.InDoubt() {
			list = append(list, engine.Made{ID: p.req.ID, Result: k.o})
		}
	}
	for c := range p.children {
		if c.req.Once {
			list = slices.DeleteFunc(list, func(m engine.Made) bool { return m.ID.SameCall(c.req.ID) })
			list = append(list, engine.Made{ID: c.req.ID})
		}
	}
	return list
}

func (k *kept) made() engine.Made {
	if k.again {
		return engine.Made{ID: k.id.Again()}
	}
	m := engine.Made{ID: k.id, Failed: k.failed(), Doubt: k.doubt, Temporary: k.temporary()}
	if k.kind == keptAction {
		m.Result = k.o
	}
	if s := k.failing; s != nil {
		m.Tries, m.NamedWaits, m.Next = s.tries, s.namedWaits, s.next
	}
	return m
}

// encode writes the entry as a field of a row.
func (k *kept) encode(w *record.Encoder) {
	at := w.Open(10)
	w.ID(k.id)
	w.Uint(3, uint64(k.at))
	w.Flag(4, k.o != nil)
	w.Flag(5, k.again)
	w.Flag(10, k.doubt)
	w.Uint(9, uint64(k.kind))
	k.failing.encode(w, 11)
	w.Str(12, k.name)
	w.Flag(13, k.renewed)
	w.Flag(14, k.fallback)
	w.OutcomeBody(k.o)
	w.Shut(at)
}

func decodeKept(b []byte) (k kept, err error) {
	d := record.Decoder{Rest: b}
	o, has := &engine.Outcome{}, false
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&k.id, d.Field-1)
		case 3:
			k.at = engine.Position(d.Num)
		case 4:
			has = d.Num != 0
		case 5:
			k.again = d.Num != 0
		case 10:
			k.doubt = d.Num != 0
		case 11:
			k.failing, d.Err = decodeSetback(d.Body)
		case 12:
			k.name = string(d.Body)
		case 13:
			k.renewed = d.Num != 0
		case 14:
			k.fallback = d.Num != 0
		case 9:
			k.kind = keptKind(d.Num)
		case 6:
			o.Value = d.Bytes()
		case 7:
			if o.Failure, err = record.DecodeFailure(d.Body, 0); err != nil {
				return k, err
			}
		}
	}
	if has {
		k.o = o
	}
	return k, d.Err
}
