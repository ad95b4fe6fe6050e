package dispatch

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// Run is an attempt of a workflow's run. Its code begins again from the top after each long wait, so the engine records
// each step under a name. Package replay decides which record a step has, and when the code gets its end.
//
// Worker.mu guards a Run.
type Run struct {
	sawBug atomic.Bool // the last step that has failed has passed on a bug

	attempt   *Attempt
	c         *Worker
	replay    *replay.Run
	recording chan struct{}  // has an element for each record that is under way
	draws     map[string]int // counts the random values by their names
	undoable  []undoable     // see openUndos
	finallys  []heldUndo     // that the run has not sent yet
	undropped []heldUndo     // the other undos: see dropLateUndos
	passes    int            // counts the steps that are passed over
	tooMany   bool           // the code has been told of the limit of steps
	labels    runLabels
	log       runLog
	lanes     map[string]*agentLanes // by the name of the adapter
	starts    map[engine.ID]*Start   // see LastStart
	watching  int                    // counts the waits for other runs, and for the answers to starts
	// doubtedAnswer is the stop for a question whose answer is older than the result of an accepted step. It comes before the next effect.
	doubtedAnswer *replay.Conflict
	// hasCleanedUp is true if the last attempt has ended behind a clean-up: see goBack. It never changes.
	hasCleanedUp bool
	lacksOwners  bool                 // the attempt has ended for findOwners
	undecided    map[string]bool      // the delegates that a clean-up may have taken back, by their unique names
	hasRecord    bool                 // an earlier attempt has left a trail
	unproven     bool                 // the attempt has ended at a new step: see workflow_proof.go
	unprovenStep string               // the name of that step
	keptDoubt    *rehearsal.KeptDoubt // or at this patch or step: see rehearsal.KeptDoubt
	differsAt    *string              // the step at which the replay differs, or nil
	differing    *replay.Step         // that step, if more than its name is known
	conflict     *replay.Conflict     // nil unless one is the reason
	judged       rehearsal.HintFor    // nil unless a judgement without a conflict is the reason
	plan         *engine.AcceptPlan   // see workflow_proof.go
	asksOperator bool                 // the run is parked for a decision that no other release would make
	defaults     []byte               // see Describe

	holdsRequest bool // see TakeHeld
	missedCancel bool // a cancel has arrived after the code had stopped

	inheritance
	adoptions
	waivers
	handovers
	waits
	delegations
	idleness
	staying
	width
}

// recordsAtOnce bounds the records of a run that are under way. Each repeats the results and pages of the others, so
// thousands of branches would otherwise send millions.
const recordsAtOnce = 32

// Run returns the run of a workflow that the attempt belongs to, or nil for an ordinary method.
func (attempt *Attempt) Run() *Run { return attempt.run }

// RunFor is Run for something that a method cannot do. The error advises another way.
func (attempt *Attempt) RunFor(what, instead string) (*Run, error) {
	if attempt.run != nil {
		return attempt.run, nil
	}
	return nil, attempt.errorf(engine.ErrBadMethod, "only a workflow can %s, because a method would keep its actor locked meanwhile: write a workflow, or %s", what, instead)
}

// prepareRun makes an attempt that of a run, if its request is one.
func (c *Worker) prepareRun(attempt *Attempt) (err error) {
	req, e := attempt.req, attempt.e
	if !req.IsRun() || attempt.m.Name != engine.WorkflowMethod || req.ID != c.session.Origin().RunID(req.Actor) {
		return nil
	}
	r := &Run{attempt: attempt, c: c, recording: make(chan struct{}, recordsAtOnce), log: runLog{turn: make(chan struct{}, 1)}, handovers: handovers{active: 1}}
	if r.replay, err = r.loadTrail(); err != nil {
		return &engine.Error{Code: engine.ErrBadState, Err: err}
	}
	r.replay.DecodeRecords(e.actor.typ.Codec)
	if req.Step > 1 { // a tail call has the times of the first step
		r.replay.StartAt(time.Now(), true)
	} else {
		r.replay.StartAt(slices.MaxFunc([]time.Time{req.Created, req.NotBefore}, time.Time.Compare), false)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	r.replay.Renew(func(id engine.ID) bool {
		m := e.history.find(id)
		if m != nil && m.ID == id && e.history.isConfirmed(m) { // a settled action keeps its place if effects have followed
			return !r.replay.Refusals()[id]
		}
		return m == nil || m.ID != id || m.Renewed || !m.Failed && !m.Join
	})
	r.replay.RenewDelegates(func(name string) bool { return r.renewalOf(name) != nil })
	// Labels, waivers and engine.Reached are the notes that belong to no step. They are reached first, so that only a step's result counts as inherited.
	r.loadLabels()
	r.loadWaivers()
	e.history.reach(engine.Reached)
	if r.hasRecord = !r.replay.Fresh(); !r.hasRecord && !r.replay.HasAwaitedUndos() {
		r.inherit()
	} else if c.rehearsal == nil {
		r.awaitProofs()
	}
	r.replay.Prepare(func() bool { return e.canceled() != nil || mutant.Is(mutant.StepsRunLate) })
	if r.hasRecord {
		r.replay.NoteUnbegun(r.isRecorded)
		r.replay.InDoubt = r.isInDoubt
	}
	if c.rehearsal != nil {
		c.rehearsal.Begin(rehearsedRun{r}, r.replay, r.inherited != nil)
	}
	r.accepts = r.replay.AcceptsRecorded() // a rehearsal may have set it
	r.prepareToGoBack()
	attempt.progressing()
	attempt.run = r
	r.watchForStall()
	return nil
}

// isRecorded reports whether an action, a call or a delegate of the trail may have begun. Worker.mu is held.
func (r *Run) isRecorded(s *replay.Step) bool {
	e := r.attempt.e
	if s.Kind == replay.Delegate {
		return len(r.departures()[s.Unique]) > 0
	}
	return e.d.Cut || e.history.find(s.FirstID(0, r.attempt.req)) != nil
}

func (r *Run) loadTrail() (*replay.Run, error) {
	loaded, err := replay.Load(func(id engine.ID) *engine.Outcome {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		if m := r.attempt.e.history.reach(id); m != nil {
			return m.Result
		}
		return nil
	})
	loaded.Version, loaded.NewerReleases = r.c.cfg.Version, r.attempt.e.d.NewerReleases
	return loaded, err
}

// cutPage lets the attempt's next record have the trail so far. The run may be nil. Worker.mu is held.
func (r *Run) cutPage() {
	if r == nil {
		return
	}
	if !r.owesResults() {
		if page, ok := r.replay.CutPage(); ok {
			r.keepLater(&page)
		}
	}
	r.noteLabels()
}

// begin returns the record of a step, and the name under which the engine keeps its result. Outside of runs, with
// a nil r, that is the name itself.
func (r *Run) begin(kind replay.Kind, name string, in func() replay.Input) (_ *replay.Step, unique string, _ error) {
	if r == nil {
		return nil, name, nil
	}
	if err := r.stopBeforeEffect(kind); err != nil {
		return nil, "", err
	}
	var input replay.Input
	if in != nil {
		input = r.decoded(in())
	}
	if err := r.goBack(kind, name, input); err != nil {
		return nil, "", err
	}
	r.c.mu.Lock()
	s, err := r.match(kind, name, input)
	report := r.replay.TakeReport()
	r.c.mu.Unlock()
	if errors.Is(err, replay.ErrHeld) {
		err = r.hold()
	}
	if err = cmp.Or(err, r.report(report)); err != nil {
		return nil, "", err
	}
	return s, s.Unique, nil
}

// match is the part of begin with Worker.mu held.
func (r *Run) match(kind replay.Kind, name string, in replay.Input) (*replay.Step, error) {
	attempt := r.attempt
	if err := r.check(); err != nil {
		return nil, err
	}
	in.Defaults = r.defaults
	s, err := r.replay.Begin(kind, r.recordedName(kind, name), in)
	switch {
	case err == nil && r.replay.HasBorrowed() && r.askForDefaults():
		return nil, attempt.Check()
	case errors.Is(err, replay.ErrHeld):
		return nil, err
	case errors.Is(err, replay.ErrMayReplace):
		step := replay.Step{Kind: kind, Name: r.recordedName(kind, name)}
		r.unproven, r.keptDoubt, err = true, &rehearsal.KeptDoubt{Step: rehearsal.Step{Kind: kind, Name: step.CommonName()}}, replay.ErrAgain
	case errors.Is(err, replay.ErrOwnerUnjudged):
		r.lacksOwners, err = r.c.rehearsal == nil, replay.ErrAgain
	case errors.Is(err, replay.ErrUnproven), err == nil && r.c.rehearsal == nil && r.mayRepeatInherited(s):
		r.unproven, r.unprovenStep, err = true, name, replay.ErrAgain
	case err == nil:
		r.replay.BeginsAt(s, time.Now)
		r.noteFormerName(s)
		r.c.rehearsal.Meet(s, kind)
		r.advance()
		return s, nil
	case errors.Is(err, replay.ErrAmbiguous):
		return nil, attempt.errorf(engine.ErrKeyReused, "two steps named %q are open at the same time, on threads that Pawl did not start, so a replay could not tell them "+
			"apart: give each its own name, such as one with the id of its item, or use Pawl's branches", name)
	case errors.Is(err, replay.ErrTooMany):
		r.tooMany = true
		return nil, attempt.errorf(engine.ErrTooLarge, "the run has %d actions, calls, tells and waits, which is the limit: continue with a tail call to the "+
			"same workflow, and pass it the work that is left. For an open run, put that tail call under %s, or it repeats the steps after it",
			engine.ProgressLimit, attempt.spelling().Patched)
	}
	r.halt(err)
	return nil, attempt.Check()
}

// compareSubject parks a run, which may be nil, if a release has changed the subject of a question.
func (r *Run) compareSubject(s *replay.Step, value []byte) error {
	if r == nil {
		return nil
	}
	subject := r.decoded(replay.Input{}.With(value))
	r.c.mu.Lock()
	subject = r.replay.SubjectAsRecorded(s, subject)
	var err error
	if r.replay.DropChanged(s, subject) {
		err = r.askAgain(s)
	} else if s.SameSubject(subject) || !r.askForDefaults() {
		subject.Defaults = r.defaults
		err = r.replay.Subject(s, subject)
	}
	if errors.Is(err, replay.ErrAsksAgain) {
		r.c.mu.Unlock()
		return r.replaceQuestion(s)
	}
	if err != nil {
		r.halt(err)
	}
	r.c.mu.Unlock()
	return r.attempt.Check()
}

// inputOf returns the input of a request, with that of its undo.
func inputOf(call *Call) func() replay.Input {
	return func() replay.Input { return withUndo(replay.Input{}.With(call.Payload).To(call.To.ID), call.Undo) }
}

func withUndo(in replay.Input, undo *Call) replay.Input {
	if undo == nil {
		return in
	}
	return in.WithUndo(undo.Payload)
}

// halt ends the attempt without an error that its code could handle. The run is parked, unless its replay has to begin again.
// Worker.mu is held.
func (r *Run) halt(why error) {
	var f *engine.Failure
	if !errors.Is(why, replay.ErrAgain) && !r.attempt.over.Load() {
		if c, ok := errors.AsType[*replay.Conflict](why); ok {
			c.InDoubt, r.asksOperator = r.isInDoubt(c.Step), r.asksOperator || c.FollowsAcceptance()
		}
		r.c.rehearsal.Halts(why)
		r.noteDifference(why)
		f = replay.Parking(why)
		if c, ok := errors.AsType[*replay.CleanedUp](why); ok {
			c.Spelling = r.attempt.spelling()
			f, r.asksOperator = replay.Parking(why).Asking(c.Steps), !c.MayBeAdded
		}
	}
	r.attempt.stopToPark(f)
}

// Decoded is replay.Run.Decoded for the answer to a question, or for the run's input if q is nil. If the replay differs, it ends the attempt.
func (r *Run) Decoded(q *Question, lost []string, partial bool) {
	var s *replay.Step
	if q != nil {
		s = q.step
	}
	writer := r.writerOfInput()
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.replay.Writer = writer
	if err := r.replay.Decoded(s, lost, partial); err != nil {
		r.halt(err)
	}
}

// Park ends the attempt, and parks the run with its results and undos.
func (r *Run) Park(why error) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if s := r.replay.Last(); !r.attempt.over.Load() && (s == nil && r.attempt.e.d.FromNewer || s != nil && !s.IsNew()) {
		r.differsAt, r.differing = new(s.CommonName()), s // a recorded value does not fit
	}
	r.halt(why)
}

// conclude parks a run, which may be nil, if its code has ended on another way than the recorded one.
func (r *Run) conclude(end ending) {
	if r == nil || end.how == rests || end.Retry != nil {
		return
	}
	r.c.mu.Lock()
	g := r.attempt.progress.Load()
	if s := r.replay.Unreached(); end.Failure != nil && (s != nil || r.inherits()) {
		fault := replay.FailedBefore(s, end.Failure)
		if refused := r.replay.RefusedAfterGoingBack(); refused != nil && g.fault == nil && !isBug(end.Failure) {
			fault, r.asksOperator = fault.Asking([]string{refused.CommonName()}), true
			if len(fault.Steps()) == 0 { // the refusal may have led to an error of the code's own, and the operator is asked anyway
				fault.Source = nil
			}
		}
		g.fault = cmp.Or(g.fault, fault)
	} else if s := r.skippedWait(end); s != nil {
		g.fault, r.differsAt, r.differing = replay.FailedBefore(s, end.Failure), new(s.CommonName()), s
	} else if r.passesOnDoubtedAnswer(end) {
		r.noteDifference(r.doubtedAnswer)
		g.fault, r.asksOperator = cmp.Or(g.fault, replay.Parking(r.doubtedAnswer)), true
	} else if err := r.replay.Finish(); err != nil {
		r.noteDifference(err)
		g.fault = cmp.Or(g.fault, replay.Parking(err))
	}
	r.c.mu.Unlock()
	_ = cmp.Or(r.recordLabels(), r.recordAdoptions()) // if one is refused, so is the outcome
}

// skippedWait returns the open wait before which the code has failed while another branch has replayed to its end, or nil. Worker.mu is held.
func (r *Run) skippedWait(end ending) *replay.Step {
	if end.Failure == nil || r.attempt.progress.Load().fault != nil || r.attempt.e.canceled() != nil {
		return nil
	}
	return r.replay.UnreachedWait()
}

// parksFor reports whether the error with which a run ends is a bug, and no decision of its code. The run may be nil.
// Worker.mu is held.
func (r *Run) parksFor(f *engine.Failure) bool {
	if r == nil {
		return false
	}
	isNoAnswer := engine.FlagPlain.IsOn(f) || f.Code == "" && engine.FlagAbandoned.IsOn(f)
	return r.tooMany || isBug(f) || isNoAnswer
}

// report tells operators of an accepted doubt about a namesake, which may be nil.
func (r *Run) report(conflict *replay.Conflict) error {
	if conflict == nil {
		return nil
	}
	req := r.attempt.req
	r.c.log.Warn("a step of a workflow has a different input than the recorded one", "actor", req.Actor, "invocation", req.ID,
		"report", r.idOf("report", conflict.Step.Unique), LogMistake, r.c.withValuesInTests(conflict.Difference(), conflict.Values()))
	return r.reportDoubt(conflict.Step.Unique, conflict.Difference()+". The run continued with the recorded result. Check its effects, and then dismiss this entry with `pawl invocations skip ID`. "+
		replay.NamesakeAdvice(r.attempt.spelling()), conflict.Values())
}

// reportDoubt records a report of the run, unless the run has an open report about that subject. Values is as for
// replay.DetailWith.
func (r *Run) reportDoubt(subject, message, values string) error {
	attempt, req := r.attempt, r.attempt.req
	id := r.idOf("report", subject)
	f := &engine.Failure{Code: engine.CodeInputDiffers, Invocation: req.ID.String(), Actor: req.Actor.String(), Method: req.Method}
	f.Message, f.Detail = r.c.withValuesInTests(message, values), replay.DetailWith(values)
	return r.c.insist(func() error {
		_, err := attempt.record(&engine.Effects{Requests: []*engine.Request{{
			Frame: engine.Frame{ID: id, Actor: req.Actor}, Kind: engine.KindTell, Step: 1, Method: req.Method, Labels: req.Labels, Created: time.Now(),
			Undo: &engine.Undo{Of: id, When: engine.UndoNone}, After: &engine.After{Failure: f},
		}}})
		return err
	})
}

// finalRefusals returns the refusals that a retry does not renew. The attempt's trail is recorded.
func (r *Run) finalRefusals() []engine.ID {
	whole, _ := r.loadTrail() // this release has read or written each page
	return whole.KeptAtRetry()
}

// checkTail returns an error unless a tail call continues the run.
func (r *Run) checkTail(t *Tail) error {
	if t.To == r.attempt.req.Actor && t.Method == engine.WorkflowMethod {
		return nil
	}
	return r.attempt.errorf(engine.ErrTailMisuse, "a workflow can only make a tail call to itself: wait in its code, and return the result of a call")
}

// Now returns the recorded clock, and whether an earlier attempt has run the code that runs now.
func (r *Run) Now() (now time.Time, replaying bool) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.replay.Now(), r.replay.Replaying() || r.inherits()
}

// Seed returns the text from which the run's random values are derived. It is the same in each attempt.
func (r *Run) Seed() string {
	req := r.attempt.req
	return r.c.session.Origin().AskID(req.Scope(), req.Step, "").String() // no question has this name
}

// Draw returns the next random bytes with a name, as the SDKs derive them from Seed.
func (r *Run) Draw(name string) [sha256.Size]byte {
	r.c.mu.Lock()
	if r.draws == nil {
		r.draws = map[string]int{}
	}
	r.draws[name]++
	n := r.draws[name]
	r.c.mu.Unlock()
	return draw(r.Seed(), name, n)
}

// Patched is false where an earlier attempt has passed without the patch, and true from the frontier on. Place stands for the call stack.
func (r *Run) Patched(name, place string) bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.replay.Patched(name, place, r.inherits())
}
