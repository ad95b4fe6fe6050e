package local

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// found is what the ledger and the journal know of the invocation of an idempotency key.
type found struct {
	views.EndedRecord
	stored *flow.Pending // is set instead if the invocation is in the ledger
	moves  uint32        // is ledger.Stored.Moves at the time of the read

	due        time.Time     // of an ended run
	generation uint64        // is that of a new run, if nothing is kept
	cancel     *engine.Offer // waits for such a run; nil for none
}

// known is how the requests of a record that may be known already stand.
type known struct {
	skip    []bool
	joins   []*flow.Pending // in the flow or scheduled: this session waits with others
	answers []engine.Response
	missing []*engine.Request // to be looked up

	startAnswers
	ofParcel bool // a method of another shard has sent the requests
}

// record is Send and Finish (with o) for requests whose id may be known already, such as
// those with a Key. It reads the journal without the lock.
func (s *session) record(by engine.Attempt, ef *flow.Effects, o *engine.Outcome) (engine.Position, error) {
	w := s.encoder(by)
	defer w.Free()
	if len(ef.Reminders) > 0 {
		release, err := s.e.holdReminders(ef.Reminders)
		defer release()
		if err != nil {
			return 0, err
		}
	}
	ef.EncodeWrites(by.ID)
	s.e.compressResults(w, by, ef.Progress)
	looked := map[engine.ID]*found{}
	for outdated := 0; ; w.Reset() {
		var d *flow.Draft
		if outdated < mostDrafts {
			d = flow.NewDraft(ef)
		}
		if d == nil {
			s.e.awaitRoom(ef.ValueBytes(o) - w.CompressedBytes())
		}
		at, missing, err := s.tryRecord(by, *ef, o, w, looked, d)
		if c, corrects := errors.AsType[*correction](err); corrects {
			if err := s.e.discardRun(c); err != nil {
				return 0, err
			}
			delete(looked, c.run)
		} else if errors.Is(err, errOutdated) {
			outdated++
		} else if err != nil || len(missing) == 0 {
			return at, err
		}
		for _, r := range missing {
			if looked[r.ID], err = s.lookForSender(by, r); err != nil {
				return 0, err
			}
		}
	}
}

// tryRecord records nothing if it returns ids that have to be looked up first. It takes one hold
// if d is nil.
func (s *session) tryRecord(by engine.Attempt, ef flow.Effects, o *engine.Outcome, w *record.Encoder, looked map[engine.ID]*found, d *flow.Draft) (at engine.Position, missing []*engine.Request, err error) {
	e, sent := s.e, ef.Effects
	s.lockFor(by, &ef, o)
	defer e.mu.Unlock()
	p, err := s.author(by, ef.Effects, o)
	if err == nil && d != nil && (o == nil || p.Ending == nil) {
		if missing, err = s.prepare(d, p, by.ID, &ef, w, looked); err != nil || len(missing) > 0 {
			return 0, missing, err
		}
		p, err = s.author(by, ef.Effects, o)
	}
	if err != nil {
		return 0, nil, err
	}
	if slices.ContainsFunc(ef.Canceled, e.mu.flow.HasStored) || e.mu.flow.MissesRun(ef.Canceled, ef.Unstarted) {
		return 0, nil, errStoredAgain
	}
	var x *record.Ending
	if o != nil {
		x = new(endingOf(by, ef.Effects, o, e.set.Now()))
		if p.Ending != nil {
			at, err = s.overruled(p, x, w)
			return at, nil, err
		}
	}
	written, calls := p.WritesTo(), ef.Calls()
	if err := e.rejoinCalls(p, calls); err != nil {
		return 0, nil, err
	}
	var k known
	var m *match
	if d == nil {
		if k, err = s.check(p, &ef, looked, func() { e.mu.flow.Seen++ }); err != nil || len(k.missing) > 0 {
			return 0, k.missing, err
		}
		k.answerClient(sent)
		ef.KeepNew(k.skip)
		if ef.Progress != nil && o == nil {
			e.mu.flow.SendFinallys(p, &ef)
			if err := e.mu.flow.SendTakeBack(p, &ef); err != nil {
				return 0, nil, err
			}
			if !ef.Progress.TakeBack.IsZero() {
				calls = ef.Calls()
			}
			g := ef.Progress
			if m = e.matchWait(p, ef.Effects); m != nil {
				g = withoutWait(g)
			}
			if err := e.mu.flow.WriteProgress(w, p, by, g, &k.answers); err != nil {
				return 0, nil, err
			}
		}
		flow.WriteEffects(w, by.ID, &ef)
	}
	e.mu.flow.RemoveFirings(w, p, &ef)
	switch {
	case o != nil:
		w.Outcome(record.OpOutcome, x)
		at, err = s.finish(p, by, &ef, x, w)
	case w.Empty() && m == nil:
		at = s.Last()
	default:
		at, err = s.send(p, by, &ef, w, m)
	}
	if err != nil {
		return 0, nil, err
	}
	for _, j := range k.joins {
		e.mu.flow.Watch(j, s.m)
	}
	for _, a := range k.answers {
		s.m.Respond(a)
	}
	if o == nil {
		p = nil // it is where it was
	}
	s.follow(&ef, written, calls, p)
	return at, nil, nil
}

// author is sender, or finisher if there is an outcome. mu is held.
func (s *session) author(by engine.Attempt, ef *engine.Effects, o *engine.Outcome) (p *flow.Pending, err error) {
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
func (s *session) check(p *flow.Pending, ef *flow.Effects, looked map[engine.ID]*found, between func()) (k known, err error) {
	k.skip, k.ofParcel = make([]bool, len(ef.Requests)), s.arrival != nil
	ef.Crossing.SentBy(p)
	for i, r := range ef.Requests {
		between()
		k.found = nil
		switch err := s.classify(&k, i, r, ef.Fingerprints[r], p, looked); {
		case s.arrival != nil && errors.Is(err, engine.ErrKeyReused):
			flow.ReportReusedKey(r, s.arrival)
			k.skip[i] = false
			delete(ef.Fingerprints, r)
		case err != nil:
			return known{}, err
		}
		k.skip[i] = k.findsRunOfRecord(r, ef.Fingerprints[r]) || k.skip[i]
		if err := s.answerStart(&k.startAnswers, r, ef.Fingerprints[r], p == nil && !k.ofParcel); err != nil {
			return known{}, err
		}
		// A delegate owns its run, so it cannot join one. It leaves as a plain request, which the workflow refuses.
		if g := r.Delegation; g != nil && k.skip[i] {
			r.ID, r.Keyed, k.skip[i] = engine.Derive("refused", g.Join.String(), r.ID.String()), false, false
			delete(ef.Fingerprints, r)
		}
		if k.skip[i] && r.Undo != nil && r.IsRun() && p != nil {
			s.makeWayForUndo(&k, ef, r, p)
			k.skip[i] = false
		}
		if l := looked[r.ID]; l != nil && !k.skip[i] && r.IsRun() {
			ef.CancelStart(r, l.cancel, s.e.set.Now)
		}
		if !k.skip[i] && r.Once && r.Nested() && p != nil {
			if scope := p.KeyScope(r); scope != 0 { // only then: the sender may be reading r
				if err := s.e.mu.flow.MayRepeat(p, r); err != nil {
					return known{}, err
				}
				r.KeyScope = scope
			}
		}
	}
	if len(k.missing) == 0 {
		var client *flow.Member
		if p == nil && s.arrival == nil {
			client = s.m
		}
		ef.Effects, err = s.e.resolveReminders(p, client, k.withStartReplies(ef.Effects), between)
	}
	return k, err
}

// makeWayForUndo gives the start of an undo a longer id, since another run has its own. If that run may have done the work, an operator
// has to decide. mu is held.
func (s *session) makeWayForUndo(k *known, ef *flow.Effects, start *engine.Request, sender *flow.Pending) {
	hasOtherInput := fingerprint.Differ(ef.Fingerprints[start], k.found.Fingerprint) && showsValue(start.Payload)
	hasRoom := engine.CheckNames(engine.RunOfUndo(start.Actor, start.Undo.Of), start.Method) == nil
	if k.found.MayHaveDone(start.Undo, hasOtherInput) || !hasRoom {
		flow.HoldUndo(start, sender.Request.ID)
		delete(ef.Fingerprints, start)
		return
	}
	start.Repeats = true
	s.e.origin.AsStart(start)
	ef.Fingerprints[start], k.missing = fingerprint.Of(start), append(k.missing, start)
}

// classify says how request i stands: new, in the flow, ended, or to be looked up in the
// journal first. mu is held.
func (s *session) classify(k *known, i int, r *engine.Request, finger uint64, sender *flow.Pending, looked map[engine.ID]*found) error {
	f := s.e.mu.flow
	if !r.ID.Derived() {
		return nil
	}
	if p := f.Requests[r.ID]; p != nil && !(r.Nested() && hasAnswered(p, sender)) {
		k.skip[i] = true
		return k.join(f, p, r, finger, sender)
	}
	if sender != nil && !r.Keyed {
		if kept := sender.KeptOf(r.ID); kept != nil {
			k.skip[i] = true
			if k.answer(r, kept.Outcome, kept.At); r.Nested() && kept.Outcome != nil {
				sender.DescribeCall(&k.answers[len(k.answers)-1])
			}
			return nil
		}
	}
	if !r.Keyed {
		return nil
	}
	l := looked[r.ID]
	switch {
	case l == nil, l.moves != f.Ledger.Stored.Moves(r.ID), l.stored == nil && l.At == 0 && !r.IsRun() && s.e.done.Recent(r.ID):
		k.missing = append(k.missing, r)
		return nil
	case l.stored != nil:
		k.skip[i] = true
		return k.join(f, l.stored, r, finger, sender)
	case l.At == 0:
		if n := f.GenerationOf(r, l.generation); n > 0 { // only then: the sender may be reading r
			r.Generation = n
		}
		if sender == nil && s.arrival == nil {
			return f.Placement.Unheard(r)
		}
		return nil
	}
	k.skip[i], k.found = true, &flow.FoundRun{Token: l.StartToken, Fingerprint: l.Finger, IsOver: true, Ended: l.Ended}
	if reusesKey(r, finger, l.Finger) {
		return keyReused(r)
	}
	if k.answer(r, l.Outcome, l.At); r.Nested() {
		k.answers[len(k.answers)-1].Residue, k.answers[len(k.answers)-1].When = l.Residue(), l.Ended
	}
	return nil
}

// hasAnswered reports whether p is a call that has answered its caller, which may be nil, and that an operator has resumed since.
// A replay of the caller must get the recorded answer, since its later steps depend on that.
func hasAnswered(p, caller *flow.Pending) bool {
	if caller == nil || p.Parent == caller || p.Status == flow.Parked {
		return false
	}
	kept := caller.KeptOf(p.Request.ID)
	return kept != nil && kept.Outcome != nil
}

// join handles a request whose invocation has not ended, or is kept.
func (k *known) join(f *flow.Flow, p *flow.Pending, r *engine.Request, finger uint64, sender *flow.Pending) error {
	if r.Keyed && reusesKey(r, finger, p.Fingerprint) {
		return keyReused(r)
	}
	if p.GivesWay(r.Payload) && r.Undo == nil {
		return &correction{r.ID, r.Payload}
	}
	if err := p.RefusesCorrection(r.Payload); err != nil && sender == nil && !k.ofParcel {
		return err
	}
	if r.IsRun() {
		k.found = new(f.AsFound(p))
	}
	switch {
	case r.Kind == engine.KindTell:
	case sender == nil && p.HeldBelow() != nil:
		held := p.HeldBelow()
		k.answers = append(k.answers, held.EarlyAnswer(p, held.At))
	case p.Status == flow.Parked && !p.HoldsActor():
		k.answer(r, &engine.Outcome{Failure: engine.Parked(p.Request, p.End.Outcome.Failure)}, p.At)
	case p.Status == flow.Failed:
		k.answer(r, p.End.Outcome, f.RecordOf(p))
	case p.Parent != nil && p.Parent == sender && p.Nested(): // its caller asks again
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

// correction is the error of a check that has found a run which gives way to a start of the record.
type correction struct {
	run   engine.ID
	input []byte // of the start
}

func (*correction) Error() string { return "the replacement of a run by a new start" }

// discardRun frees the id of that run, unless it has changed since. mu is not held.
func (e *Engine) discardRun(c *correction) error {
	_, err := operator{e: e}.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := e.fetchParked(c.run)
		if p == nil || !p.GivesWay(c.input) {
			return 0, err
		}
		e.set.Logger.Warn("a start with a different input replaces a run whose input could not be decoded", "actor", p.Request.Actor.String())
		return e.discard(p)
	})
	return err
}

// discard removes a parked invocation without an outcome. mu is held.
func (e *Engine) discard(p *flow.Pending) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	w.IDOp(record.OpSettled, p.Request.ID)
	return e.recordOp(w, func(engine.Position) { e.mu.flow.Discard(p) })
}

// reusesKey reports whether r differs from the first request with its key. A second start finds the run whatever its input: see answerStart.
func reusesKey(r *engine.Request, finger, first uint64) bool {
	return !r.IsRun() && !fingerprint.Repeats(r, finger, first)
}

func keyReused(r *engine.Request) error {
	return &engine.Error{
		Code: engine.ErrKeyReused, Invocation: r.ID.String(), Actor: r.Actor.String(), Method: r.Method,
		Err: fmt.Errorf("the idempotency key was used for another method or argument of this actor"),
	}
}

// errOutdated says that a record has to be checked again.
var errOutdated = errors.New("the draft is outdated")

// mostDrafts is the number of outdated drafts after which a record is made in one hold. A reminder
// that fires very often would else prevent its own replacement.
const mostDrafts = 3

// prepare checks and encodes the effects of p in several holds, unless it returns ids that have to
// be looked up first. mu is held; p may have ended when it returns.
func (s *session) prepare(d *flow.Draft, p *flow.Pending, by engine.ID, ef *flow.Effects, w *record.Encoder, looked map[engine.ID]*found) (missing []*engine.Request, err error) {
	e, f := s.e, s.e.mu.flow
	f.Drafts = append(f.Drafts, d)
	defer func() { f.Drafts = slices.DeleteFunc(f.Drafts, func(x *flow.Draft) bool { return x == d }) }()
	k, err := s.check(p, ef, looked, e.shareMutex)
	if err != nil || len(k.missing) > 0 {
		return k.missing, err
	}
	e.mu.without(func() {
		ef.KeepNew(k.skip)
		if len(ef.Reminders) > flow.FewTells {
			ef.LateReminders = &flow.LateReminders{Changes: ef.Reminders, Keys: d.Reminders}
		}
		flow.WriteEffects(w, by, ef)
		e.awaitRoom(w.Size())
	})
	if d.Outdated {
		return nil, errOutdated
	}
	return nil, nil
}
