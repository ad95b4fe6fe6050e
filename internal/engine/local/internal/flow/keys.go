package flow

import (
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// One name has at most one standing effect (docs/internals/books.md, rule 1). So when a caller makes a failed call
// made once again, the repetition must send the keys that the earlier one has sent, except those that are spent.
//
// An invocation therefore remembers the keys of its ended steps and calls. When it ends, its caller remembers them
// all under the name of the call, as a tree. A repetition of the call looks them up there:
//
//	order                  call "pay"  (its KeyScope)
//	  pay                    action "check"   spent: refused
//	                         call "card"
//	    card                   action "charge"  stands, in doubt
//
// The same facts say whether an invocation is in doubt (rule 3). An invocation that nobody can repeat remembers
// nothing else. All facts follow from the ops, so only rows store them.

// keyFact is what is known of the key of one action, or of the keys below one call made once. It is never changed.
type keyFact struct {
	key     engine.ID // the action's last key, or Request.Keys of the call; all keys of one name are SameCall
	name    string    // the name of the action, or the method of the call
	state   keyState
	doubt   bool          // an attempt of the action, or of one below the call, has had no answer
	saved   []byte        // the progress of the action: see engine.Made.Saved
	since   int64         // see keyages.go
	keyLife time.Duration // likewise
	// atMostOnce is true for such an action. Saved then has its value.
	atMostOnce bool

	inherited bool // it comes from an earlier repetition of the invocation, and the present one has not reached it
	reported  bool // operators have received a report of the unused effect

	call  bool
	cut   bool      // the call may have begun actions that are not on record
	below []keyFact // the facts of the call's last repetition

	noEffect bool            // the call has succeeded, and has only returned a value
	calls    []byte          // the note engine.StandingCalls of a failed call, or nil
	deferred bool            // that call has had a deferred method
	link     *engine.Request // see repetition.go
	written  []engine.Actor  // see repeatedchanges.go

	// parked is the id of the call while it must not run beside a repetition: see parkedcalls.go.
	parked  engine.ID
	resumed bool
	rejoins bool            // see rejoin.go
	input   uint64          // inputDigest of the parked call, or engine.Result.Input of an action
	result  *engine.Outcome // of a resumed call that has succeeded or was settled, until a stand-in has taken it
}

// keyState says whether a key may be sent again.
type keyState uint8

const (
	keyUnused keyState = iota // it has no effect: the action has not begun, or the call has failed
	keyStands                 // it may have an effect
	keySpent                  // the action was refused without doubt, or its undo was sent
)

// doubtBelow stands for the doubt of all callees that are not made once, and of all delegates.
var doubtBelow = keyFact{call: true, doubt: true}

// next returns the key for the next repetition.
func (x *keyFact) next() engine.ID {
	if x.state == keySpent {
		return x.key.Again()
	}
	return x.key
}

func (k *Kept) fact() keyFact {
	x := keyFact{key: k.ID, name: k.name, doubt: k.mayHaveHappened(), saved: k.saved, since: k.since, keyLife: k.keyLife, atMostOnce: k.atMostOnce, input: k.input}
	if k.atMostOnce && k.succeeded() {
		x.saved = k.Outcome.Value
	}
	switch {
	case k.stands():
		x.state = keyStands
	case k.failed():
		x.state = keySpent
	}
	return x
}

func (p *Pending) repeatable() bool { return p.Request.Once && p.Nested() }

// passesKeysOn reports whether a caller will learn the keys of p when p ends.
func (p *Pending) passesKeysOn() bool { return p.repeatable() || p.parkedCall() != nil }

// ownKeys returns the facts of p's ended steps and calls, one for each name.
func (p *Pending) ownKeys() []keyFact {
	if p.owed == nil {
		return nil
	}
	return p.owed.keys
}

func findKey(facts []keyFact, id engine.ID) *keyFact {
	if i := slices.IndexFunc(facts, func(x keyFact) bool { return x.key.SameCall(id) }); i >= 0 {
		return &facts[i]
	}
	return nil
}

// earlier returns the fact of the last repetition of p, or nil if p is the first or has new keys.
func (p *Pending) earlier() *keyFact {
	if p.Request.KeyScope == 0 || p.Parent == nil {
		return nil
	}
	if x := p.Parent.callFact(p.Request.ID); x != nil && x.next() == p.Request.Keys() && x.state != keySpent {
		return x
	}
	return nil
}

// callFact returns what is known of a call that p or an earlier repetition of p has made, or nil.
func (p *Pending) callFact(id engine.ID) *keyFact {
	if x := findKey(p.ownKeys(), id); x != nil {
		return x
	}
	if before := p.earlier(); before != nil {
		return findKey(before.below, id)
	}
	return nil
}

// earlierProgress returns the progress that an earlier repetition of p has saved under the key of an action, or nil.
func (p *Pending) earlierProgress(key engine.ID) []byte {
	if p.Request.KeyScope == 0 {
		return nil
	}
	if x := p.callFact(key); x != nil && x.key == key {
		return x.progress()
	}
	return nil
}

// progress returns the saved progress with which the next repetition begins an action.
func (x *keyFact) progress() []byte {
	if x.state != keyStands {
		return nil
	}
	return x.saved
}

// wasCut reports whether actions of p's step may have begun that are not on record.
func (p *Pending) wasCut() bool {
	before := p.earlier()
	return p.cut || before != nil && before.cut
}

// knownKeys returns the facts of p's earlier repetitions, ended steps and calls.
func (p *Pending) knownKeys() []keyFact {
	if before := p.earlier(); before != nil {
		facts := slices.Clone(before.below)
		for i := range facts {
			facts[i].inherited = true
		}
		return mergeKeys(facts, p.ownKeys())
	}
	return p.ownKeys()
}

// stepKeys returns the facts of the actions of p's present step.
func (p *Pending) stepKeys() (facts []keyFact) {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.kind == keptAction && (k.doubt || p.Request.Once || p.Request.KeyScope != 0 || p.passesKeysOn()) {
			facts = append(facts, k.fact())
		}
	}
	return facts
}

// mergeKeys returns the facts of old and newer, in which the newer fact of a name counts.
func mergeKeys(old, newer []keyFact) []keyFact {
	if len(old) == 0 || len(newer) == 0 {
		return slices.Concat(old, newer)
	}
	replaced := make(map[uint64]bool, len(newer))
	for i := range newer {
		replaced[newer[i].key.Hi] = true
	}
	return append(slices.DeleteFunc(slices.Clone(old), func(x keyFact) bool { return replaced[x.key.Hi] }), newer...)
}

// learn adds a fact, in place of an older one of the name. The row is touched already.
func (p *Pending) learn(x keyFact) {
	keys := p.ownKeys()
	if findKey(keys, x.key) == nil {
		keys = append(keys, x)
	} else {
		keys = mergeKeys(keys, []keyFact{x})
	}
	p.owing().keys = keys
}

// closeStep remembers the keys of a step that ends with a tail call. The row is touched already.
func (p *Pending) closeStep() {
	if facts := p.stepKeys(); facts != nil {
		keys := mergeKeys(p.ownKeys(), facts)
		p.owing().keys = keys
	}
	if p.holdsAtMostOnce() {
		p.learn(atMostOnceBefore)
	}
	if p.Request.Once {
		p.carryStandingCalls()
	}
}

// undoneOutcome takes the place of the result of an action or call whose undo was sent.
var undoneOutcome = &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, "it was undone").For(engine.ReasonUndone)}

// spend notes that the undo of an action or call is sent while p continues. The row is touched already.
func (p *Pending) spend(of engine.ID) {
	if k := p.KeptOf(of); k != nil && k.kind == keptAction {
		k.Outcome, k.doubt, k.saved = undoneOutcome, false, nil
		return
	} else if k != nil && k.callee != nil {
		k.Outcome = undoneOutcome
	}
	if x := findKey(p.ownKeys(), of); x != nil {
		p.learn(spent(*x))
	}
}

func spent(x keyFact) keyFact {
	x.state = keySpent
	return x
}

// InDoubt reports whether an action of p, or below it, may have happened without an answer. x is the end that p is
// about to get.
func (p *Pending) InDoubt(x *record.Ending) bool {
	if p.Keeps == nil && p.owed == nil && p.Request.KeyScope == 0 {
		return p.unrecorded(x)
	}
	facts := p.knownKeys()
	if ofStep := p.stepKeys(); ofStep != nil { // a method that only calls needs no copy
		facts = mergeKeys(facts, ofStep)
	}
	return p.unrecorded(x) || slices.ContainsFunc(facts, func(x keyFact) bool { return x.doubt })
}

// unrecorded reports whether p ends with actions that may have begun, and are not on record. An attempt that
// ends the step itself has reached the actions of a cut one, and has recorded them.
func (p *Pending) unrecorded(x *record.Ending) bool {
	running := x.Attempts() > 0 && (p.Attempts == 0 || p.Begun)
	return x.Ran == 0 && (p.wasCut() || x.Flags&record.FlagForced != 0 && running && p.Announced == 0)
}

// bequeath tells the caller of p, which ends with x, what is known of its keys. Undone holds the undos that take
// some of them back.
func (f *Flow) bequeath(p *Pending, x *record.Ending, undone []*engine.Request) {
	caller := p.Parent
	if caller == nil || !p.Nested() || p.Request.Undo != nil {
		return
	}
	failure := x.Outcome.Failure
	doubt := failure != nil && failure.InDoubt() || p.InDoubt(x)
	fact := doubtBelow
	switch {
	case !p.Request.Once && !doubt:
		return
	case p.standsIn() && failure != nil && p.Keeps == nil:
		f.forgetTakenError(p, x)
		return
	case !p.Request.Once:
	case p.Request.Unnamed && x.Residue() == engine.LeftNothing && !doubt && p.Request.KeyScope == 0: // a repetition may have new keys
		return
	case failure == nil && !doubt && !caller.passesKeysOn() && p.Request.KeyScope == 0: // nobody will ask
		return
	default:
		fact = keyFact{key: p.Request.Keys(), name: p.Request.Method, call: true, doubt: doubt, cut: p.unrecorded(x)}
		fact.below = f.lastKeys(p, undone)
		if failure == nil {
			fact.state, fact.noEffect = keyStands, x.Residue() == engine.LeftNothing && p.Request.Depth > 1
		} else {
			if fact.calls = p.standingCalls(); p.acceptance() == engine.AcceptWrites && failure.Flags&engine.FlagWritesKept != 0 {
				fact.result = x.Outcome // a repetition would write again
			}
			fact.deferred = slices.ContainsFunc(undone, func(u *engine.Request) bool { return u.Undo.When == engine.UndoDeferred })
			fact.written = p.standingChanges(undone)
			if fact.link = p.lastLink(undone); fact.link != nil {
				p.keepEarlierLinks(fact.below)
			}
		}
	}
	f.Rows.touch(caller)
	if old := caller.callFact(p.Request.ID); old != nil && old.doubt && old.key != fact.key { // no answer can come for the old keys
		caller.learn(doubtBelow)
	}
	caller.learn(fact)
}

// lastKeys returns the facts that p leaves to its next repetition. The reports of its ending are in the flow already.
func (f *Flow) lastKeys(p *Pending, undone []*engine.Request) []keyFact {
	facts := withSpent(mergeKeys(p.knownKeys(), p.stepKeys()), undone)
	facts = slices.DeleteFunc(facts, func(x keyFact) bool { return x.key == engine.StandingCalls })
	for i := range facts {
		x := &facts[i]
		x.reported = x.reported || x.state == keyStands && f.Count[Failed] > 0 && f.Requests[reportID(p.Request, x.key)] != nil
	}
	return facts
}

// withSpent marks the facts that undos take back.
func withSpent(facts []keyFact, undos []*engine.Request) []keyFact {
	undone := make(map[uint64]bool, len(undos))
	for _, u := range undos {
		undone[u.Undo.Of.Hi] = !mutant.Is(mutant.UndoneKeyStays)
	}
	for i := range facts {
		if x := &facts[i]; undone[x.key.Hi] && (!x.atMostOnce || !x.doubt) {
			x.state = keySpent
		}
	}
	return facts
}

// bequeathParked is bequeath for an invocation that is parked with the outcome o for its caller. It keeps its
// undos, which an operator may send at any time, so a repetition must not use their keys. See parkedcalls.go.
func (f *Flow) bequeathParked(p *Pending, o *engine.Outcome) {
	end := &record.Ending{Outcome: o}
	f.bequeath(p, end, p.Undos())
	f.bequeathResumed(p, end, p.Undos(), true)
	p.linkParked(o.Failure)
	if p.earlier() != nil { // it will not find its caller again
		p.carryStandingCalls()
		p.carryChanges()
		keys := p.knownKeys()
		p.cut = p.wasCut()
		p.owing().keys = keys
	}
}

// KeyScope returns Request.KeyScope for a call made once that p sends.
func (p *Pending) KeyScope(call *engine.Request) uint64 {
	if x := p.callFact(call.ID); x != nil && !mutant.Is(mutant.RepetitionHasNewKeys) {
		return x.next().Lo
	}
	return 0
}

// fieldKey is the field of a row for a keyFact.
const fieldKey = 33

func encodeKeys(w *record.Encoder, field protowire.Number, facts []keyFact) {
	for i := range facts {
		x, at := &facts[i], w.Open(field)
		w.ID(x.key)
		w.Str(3, x.name)
		w.Uint(4, uint64(x.state))
		w.Flag(5, x.doubt)
		w.Flag(6, x.call)
		w.Flag(7, x.cut)
		encodeKeys(w, 8, x.below)
		if !x.parked.IsZero() {
			encodeID(w, 9, x.parked)
		}
		w.Flag(10, x.resumed)
		w.Flag(11, x.inherited)
		w.Flag(12, x.reported)
		w.Flag(13, x.noEffect)
		w.Bytes(14, x.calls)
		w.Flag(15, x.deferred)
		w.Uint(16, x.input)
		w.Bytes(19, x.saved)
		w.Uint(30, uint64(x.since))
		w.Uint(100, uint64(x.keyLife))
		w.Flag(32, x.rejoins)
		w.Flag(33, x.atMostOnce)
		if x.link != nil {
			encodeLink(w, x.link)
		}
		encodeWritten(w, fieldWritten, x.written)
		if x.result != nil && x.result.Failure != nil {
			w.Failure(31, x.result.Failure)
		} else if x.result != nil {
			w.Flag(17, true)
			w.Bytes(18, x.result.Value)
		}
		w.Shut(at)
	}
}

// encodeID writes an id as one field.
func encodeID(w *record.Encoder, field protowire.Number, id engine.ID) {
	at := w.Open(field)
	w.ID(id)
	w.Shut(at)
}

func decodeID(b []byte) (id engine.ID, _ error) {
	d := record.Decoder{Rest: b}
	for d.Next() {
		if d.Field == 1 || d.Field == 2 {
			d.ID(&id, d.Field-1)
		}
	}
	return id, d.Err
}

// deepestKey bounds the depth of facts in a row, far above that of any chain of calls.
const deepestKey = 100_000

func decodeKey(b []byte, depth int) (x keyFact, _ error) {
	if depth > deepestKey {
		return x, record.ErrBad
	}
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1, 2:
			d.ID(&x.key, d.Field-1)
		case 3:
			x.name = string(d.Body)
		case 4:
			x.state = keyState(d.Num)
		case 5:
			x.doubt = d.Num != 0
		case 6:
			x.call = d.Num != 0
		case 7:
			x.cut = d.Num != 0
		case 8:
			below, err := decodeKey(d.Body, depth+1)
			x.below, d.Err = append(x.below, below), err
		case 9:
			x.parked, d.Err = decodeID(d.Body)
		case 10:
			x.resumed = d.Num != 0
		case 11:
			x.inherited = d.Num != 0
		case 12:
			x.reported = d.Num != 0
		case 13:
			x.noEffect = d.Num != 0
		case 14:
			x.calls = d.Bytes()
		case 15:
			x.deferred = d.Num != 0
		case 16:
			x.input = d.Num
		case 17:
			x.result = &engine.Outcome{}
		case 18:
			x.result = &engine.Outcome{Value: d.Bytes()}
		case 19:
			x.saved = d.Bytes()
		case 30:
			x.since = int64(d.Num)
		case 100:
			x.keyLife = time.Duration(d.Num)
		case 31:
			x.result = &engine.Outcome{}
			x.result.Failure, d.Err = record.DecodeFailure(d.Body, 0)
		case 32:
			x.rejoins = d.Num != 0
		case 33:
			x.atMostOnce = d.Num != 0
		case fieldLink:
			x.link, d.Err = decodeLink(d.Body)
		case fieldWritten:
			x.written, d.Err = appendWritten(x.written, d.Body)
		}
	}
	return x, d.Err
}
