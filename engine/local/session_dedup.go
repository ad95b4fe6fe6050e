package local

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/args"
)

// fingerprint tells apart the requests that come with one idempotency key.
// It is never 0.
func fingerprint(r *engine.Request) uint64 {
	h := sha256.New()
	var n [8]byte
	for _, part := range [...]string{r.Actor.Type, r.Actor.ID, r.Method} {
		binary.BigEndian.PutUint64(n[:], uint64(len(part)))
		h.Write(n[:])
		h.Write([]byte(part))
	}
	h.Write(r.Payload)
	return max(1, binary.BigEndian.Uint64(h.Sum(nil)))
}

// sameRequest reports whether r, whose fingerprint is finger, repeats the request with the fingerprint first.
// That request may lack the marks of r, such as a time zone, since the SDKs of 7d67aab send none.
func sameRequest(r *engine.Request, finger, first uint64) bool {
	if finger == first {
		return true
	}
	plain, marks := args.CutMarks(r.Payload)
	var bare engine.Request
	bare.Actor, bare.Method, bare.Payload = r.Actor, r.Method, plain
	return marks != "" && fingerprint(&bare) == first
}

// fingerprints maps the keyed requests of a record to their fingerprints. It is filled before the mutex is locked.
type fingerprints map[*engine.Request]uint64

func fingerprintsOf(requests []*engine.Request) fingerprints {
	var all fingerprints
	for _, r := range requests {
		if !r.Keyed {
			continue
		}
		if all == nil {
			all = fingerprints{}
		}
		all[r] = fingerprint(r)
	}
	return all
}

// found is the journal's record of an ended invocation.
type found struct {
	at    engine.Position // of its outcome; 0: nothing is kept
	asked engine.Position // of its last request
	record.Ending

	stored *pending // instead of the above: it is in the ledger
	moves  uint32   // questions.moves when the ledger was read

	generation uint64 // of a new run, if nothing is kept
}

// known is how the requests of a record that may be known already stand.
type known struct {
	skip    []bool
	joins   []*pending // in the flow or scheduled: this session waits with others
	answers []engine.Response
	missing []engine.ID // to be looked up
}

// record is Send and Finish (with o) for requests whose id may be known already, such as
// those with a Key. It reads the journal without the lock.
func (s *session) record(by engine.Attempt, ef *effects, o *engine.Outcome) (engine.Position, error) {
	w := s.encoder(by)
	defer w.Free()
	if len(ef.Reminders) > 0 {
		release, err := s.e.holdReminders(ef.Reminders)
		defer release()
		if err != nil {
			return 0, err
		}
	}
	ef.encodeWrites(by.ID)
	looked := map[engine.ID]*found{}
	for outdated := 0; ; w.Reset() {
		var d *draft
		if outdated < mostDrafts {
			d = newDraft(ef)
		}
		if d == nil {
			s.e.awaitRoom(ef.valueBytes(o))
		}
		at, missing, err := s.tryRecord(by, *ef, o, w, looked, d)
		if errors.Is(err, errOutdated) {
			outdated++
		} else if err != nil || len(missing) == 0 {
			return at, err
		}
		for _, id := range missing {
			if looked[id], err = s.e.lookKeyed(id); err != nil {
				return 0, err
			}
		}
	}
}

// tryRecord records nothing if it returns ids that have to be looked up first. It takes one hold
// if d is nil.
func (s *session) tryRecord(by engine.Attempt, ef effects, o *engine.Outcome, w *record.Encoder, looked map[engine.ID]*found, d *draft) (at engine.Position, missing []engine.ID, err error) {
	e := s.e
	e.mu.lockFor(&ef, o)
	defer e.mu.Unlock()
	p, err := s.author(by, ef.Effects, o)
	if err == nil && d != nil && (o == nil || p.ending == nil) {
		if missing, err = s.prepare(d, p, by.ID, &ef, w, looked); err != nil || len(missing) > 0 {
			return 0, missing, err
		}
		p, err = s.author(by, ef.Effects, o)
	}
	if err != nil {
		return 0, nil, err
	}
	var x *record.Ending
	if o != nil {
		x = new(endingOf(by, ef.Effects, o, e.set.Now()))
		if p.ending != nil {
			at, err = s.overruled(p, x, w)
			return at, nil, err
		}
	}
	written, calls := p.writesTo(), ef.calls()
	var k known
	if d == nil {
		if k, err = s.check(p, &ef, looked, func() { e.mu.f.seen++ }); err != nil || len(k.missing) > 0 {
			return 0, k.missing, err
		}
		ef.keepNew(k.skip)
		if ef.Progress != nil && o == nil {
			if err := e.writeProgress(w, p, by, ef.Progress, &k); err != nil {
				return 0, nil, err
			}
		}
		writeEffects(w, by.ID, &ef)
	}
	e.removeFirings(w, p, &ef)
	switch {
	case o != nil:
		w.Outcome(record.OpOutcome, x)
		at, err = s.finish(p, by, &ef, x, w)
	case w.Empty():
		at = s.Last()
	default:
		at, err = s.send(p, by, &ef, w)
	}
	if err != nil {
		return 0, nil, err
	}
	for _, j := range k.joins {
		e.mu.f.watch(j, s.m)
	}
	for _, a := range k.answers {
		s.m.respond(a)
	}
	if o == nil {
		p = nil // it is where it was
	}
	s.follow(written, calls, p)
	return at, nil, nil
}

// author is sender, or finisher if there is an outcome. mu is held.
func (s *session) author(by engine.Attempt, ef *engine.Effects, o *engine.Outcome) (p *pending, err error) {
	op := "send"
	if o != nil {
		op = "finish"
		p, err = s.finisher(by, o)
	} else {
		p, err = s.sender(by, ef)
	}
	if err != nil {
		return nil, s.refused(op, by, err)
	}
	return p, nil
}

// check classifies the requests of ef. Unless some have to be looked up, it resolves its reminders. It
// calls between before each request and reminder. mu is held.
func (s *session) check(p *pending, ef *effects, looked map[engine.ID]*found, between func()) (k known, err error) {
	k.skip = make([]bool, len(ef.Requests))
	for i, r := range ef.Requests {
		between()
		if err := s.classify(&k, i, r, ef.fingers[r], p, looked); err != nil {
			return known{}, err
		}
		// A component that announces nothing is of format 40, and would not use the keys.
		if !k.skip[i] && r.Once && r.Nested() && p != nil && (ef.Announces || p.announced != 0) {
			if scope := p.keyScope(r); scope != 0 { // only then: the sender may be reading r
				r.KeyScope = scope
			}
		}
	}
	if len(k.missing) == 0 {
		ef.Effects, err = s.e.resolveReminders(p, ef.Effects, between)
	}
	return k, err
}

// keepNew removes the requests that are known already: they are not recorded.
func (ef *effects) keepNew(known []bool) {
	if !slices.Contains(known, true) {
		return
	}
	left := *ef.Effects
	left.Requests = nil
	for i, r := range ef.Requests {
		if !known[i] {
			left.Requests = append(left.Requests, r)
		}
	}
	ef.Effects = &left
	ef.late = newLateTells(ef)
}

// classify says how request i stands: new, in the flow, ended, or to be looked up in the
// journal first. mu is held.
func (s *session) classify(k *known, i int, r *engine.Request, finger uint64, sender *pending, looked map[engine.ID]*found) error {
	f := s.e.mu.f
	if !r.ID.Derived() {
		return nil
	}
	if p := f.reqs[r.ID]; p != nil {
		k.skip[i] = true
		return k.join(p, r, finger, sender)
	}
	if sender != nil {
		if kept := sender.keptOf(r.ID); kept != nil {
			k.skip[i] = true
			k.answer(r, kept.o, kept.at)
			return nil
		}
	}
	if !r.Keyed {
		return nil
	}
	l := looked[r.ID]
	switch {
	case l == nil, l.moves != f.questions.moves[stripe(r.ID)], l.stored == nil && l.at == 0 && s.e.done.Recent(r.ID):
		k.missing = append(k.missing, r.ID)
		return nil
	case l.stored != nil:
		k.skip[i] = true
		return k.join(l.stored, r, finger, sender)
	case l.at == 0:
		if l.generation > 0 { // only then: the sender may be reading r
			r.Generation = l.generation
		}
		if sender == nil {
			return f.placement.unheard(r)
		}
		return nil
	}
	k.skip[i] = true
	if !sameRequest(r, finger, l.Finger) {
		return keyReused(r)
	}
	k.answer(r, l.Outcome, l.at)
	return nil
}

// join handles a request whose invocation has not ended, or is kept.
func (k *known) join(p *pending, r *engine.Request, finger uint64, sender *pending) error {
	if r.Keyed && !sameRequest(r, finger, p.finger) {
		return keyReused(r)
	}
	switch {
	case r.Kind == engine.KindTell:
	case p.status == parked:
		k.answer(r, &engine.Outcome{Failure: engine.Parked(p.req, p.end.Outcome.Failure)}, p.at)
	case p.status == failed:
		k.answer(r, p.end.Outcome, p.at)
	case p.parent != nil && p.parent == sender && p.nested(): // its caller asks again
	default:
		k.joins = append(k.joins, p)
	}
	return nil
}

func (k *known) answer(r *engine.Request, o *engine.Outcome, at engine.Position) {
	if r.Kind != engine.KindTell && o != nil {
		k.answers = append(k.answers, engine.Response{ID: r.ID, Outcome: o, At: at})
	}
}

func keyReused(r *engine.Request) error {
	return &engine.Error{
		Code: engine.ErrKeyReused, Invocation: r.ID.String(), Actor: r.Actor.String(), Method: r.Method,
		Err: fmt.Errorf("the idempotency key was used for another method or argument of this actor"),
	}
}

// lookBack finds the outcome of an invocation in the journal.
func (e *Engine) lookBack(id engine.ID) (*found, error) {
	at, err := e.done.Find(id)
	if err != nil || at == 0 {
		return &found{}, err
	}
	return e.readOutcome(id, at)
}
