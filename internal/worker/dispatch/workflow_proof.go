package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// A replay proves itself before it acts. An attempt that comes to a new step before its frontier ends there, as if it rested. The run is
// then rehearsed on the same code (package rehearsal). If the code fits, the next attempt runs the step; otherwise the replay differs. The
// first attempt does not wait for the rehearsal, since its code may hold a lock that the rehearsed code needs.

// proofs has the new steps that the rehearsals of a delivery have admitted.
type proofs struct {
	admitted   map[rehearsal.Step]bool
	count      int
	earlySteps replay.EarlySteps
	bypassed   *replay.Step // of a dry pass; see rehearsal.Judgement
	admitsAll  bool         // see rehearsal.Judgement
	// reachesInherited is true once a dry pass has come to all results of a run without a trail.
	reachesInherited bool
	// isSettled is true if the last judgement lets the code continue, and rolledBack is then that of the judgement.
	isSettled  bool
	rolledBack []string
	// heldPatches says for each judged patch whether it stays false: see rehearsal.KeptDoubt.
	heldPatches map[string]bool
	owners      map[int]replay.Owner // see replay.Run.FoundOwners
}

func newProofs() *proofs {
	return &proofs{admitted: map[rehearsal.Step]bool{}, heldPatches: map[string]bool{}, owners: map[int]replay.Owner{}}
}

const (
	// mostProofs bounds the rehearsals of a delivery. A run needs many only if the code reads the results of as many new steps with
	// different names. Its replay then differs, or the time would grow with the square of their number.
	mostProofs = 32
	// proofStallsAfter is the time for which rehearsed code may make no step.
	proofStallsAfter = 30 * time.Second
)

// awaitProofs makes the replay of a run with a record wait for the judgement of its new steps. Worker.mu is held.
func (r *Run) awaitProofs() {
	r.replay.Proven, r.replay.Turns, r.replay.OwnerOf = r.isProven, r.turns, r.ownerOf
	if p := r.attempt.e.proofs; p != nil {
		if p.bypassed != nil {
			r.replay.Bypass(p.bypassed.Number())
			p.bypassed = nil
		}
		if r.replay.EarlySteps = p.earlySteps; p.isSettled {
			r.replay.SettlePatches(p.rolledBack)
		}
	}
}

// isProven is replay.Run.Proven. Worker.mu is held.
func (r *Run) isProven(kind replay.Kind, name string) bool {
	p := r.attempt.e.proofs
	if r.attempt.e.canceled() != nil && !r.replay.HasRecordsAhead() { // no new step runs but a clean-up
		return true
	}
	return p != nil && (p.admitsAll || p.admitted[rehearsal.Step{Kind: kind, Name: name}])
}

// ownerOf is replay.Run.OwnerOf. Worker.mu is held.
func (r *Run) ownerOf(step int) (owner replay.Owner) {
	if p := r.attempt.e.proofs; p != nil {
		owner = p.owners[step]
	}
	return owner
}

// findOwners makes the dry pass for ownerOf. Each call judges a further record, so mostProofs need not bound the calls.
func (r *Run) findOwners() {
	r.attempt.noteProgress()
	var found map[int]replay.Owner
	err := r.rehearse(func(ctx context.Context, x *rehearsal.Rehearser, saved *engine.SavedRun) (err error) {
		found, err = x.FindOwners(ctx, saved, proofStallsAfter)
		return err
	})
	if err != nil { // this attempt no longer counts
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	e := r.attempt.e
	e.proofs = cmp.Or(e.proofs, newProofs())
	e.proofs.owners[r.replay.UnjudgedRecord()] = replay.NoLaterOwner
	maps.Copy(e.proofs.owners, found)
}

// prove judges the new step at which the attempt of a run, which may be nil, has ended. The code has returned.
func (r *Run) prove() {
	if r != nil && r.lacksOwners {
		r.findOwners()
	}
	if r == nil || !r.unproven {
		return
	}
	e := r.attempt.e
	r.attempt.noteProgress()
	j, err := r.judge()
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	e.proofs = cmp.Or(e.proofs, newProofs())
	if e.proofs.count++; err != nil { // this attempt no longer counts
		e.proofs.count = mostProofs
	}
	if e.proofs.count >= mostProofs && j.Failure == nil && err == nil && e.canceled() == nil {
		j = tooManyProofs(r.unprovenStep)
	}
	e.proofs.admitsAll = j.AdmitsAll
	if r.keptDoubt == nil {
		e.proofs.isSettled, e.proofs.rolledBack = err == nil && j.Failure == nil, j.RolledBack
	} else if patch := r.keptDoubt.Patch; patch != "" && err == nil {
		e.proofs.heldPatches[patch] = j.HoldsPatch
	}
	if j.Failure == nil {
		e.proofs.reachesInherited = err == nil
		e.proofs.earlySteps, e.proofs.bypassed = cmp.Or(j.EarlySteps, e.proofs.earlySteps), j.Bypassed
	}
	for _, s := range j.Admitted {
		e.proofs.admitted[s] = true
	}
	if j.Failure != nil {
		g := r.attempt.progress.Load()
		g.fault, r.differsAt, r.conflict = cmp.Or(g.fault, j.Failure), &j.Step, j.Conflict
		r.judged = j.Hint
	}
}

func (r *Run) judge() (j rehearsal.Judgement, err error) {
	err = r.rehearse(func(ctx context.Context, x *rehearsal.Rehearser, saved *engine.SavedRun) (err error) {
		if r.keptDoubt != nil {
			j, err = x.JudgeKept(ctx, saved, r.keptDoubt, proofStallsAfter)
		} else {
			j, err = x.Judge(ctx, saved, proofStallsAfter)
		}
		return err
	})
	return j, err
}

// rehearse calls passes with the record of the run, and a context that ends with the worker.
func (r *Run) rehearse(passes func(context.Context, *rehearsal.Rehearser, *engine.SavedRun) error) error {
	c := r.c
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		select {
		case <-c.ended:
			stop()
		case <-ctx.Done():
		}
	}()
	var file []byte
	err := c.insist(func() (err error) {
		file, err = c.session.Operator().Report(ctx, engine.Inquiry{Subject: engine.SubjectSaved, Invocation: r.attempt.req.ID})
		return err
	})
	if err != nil {
		return err
	}
	saved, err := engine.ParseSavedRun(file)
	if err != nil {
		return err
	}
	saved.Attempts, saved.Rests = r.attempt.n-1, r.attempt.e.d.Rests
	x := c.Rehearser(c.cfg.Types)
	x.Decides = true
	return passes(ctx, x, saved)
}

// turns is replay.Run.Turns. It ends the attempt if the patch has not been judged. Worker.mu is held.
func (r *Run) turns(patch string) bool {
	e := r.attempt.e
	if e.proofs != nil {
		if held, judged := e.proofs.heldPatches[patch]; judged || e.proofs.count >= mostProofs {
			return judged && !held
		}
	}
	if e.canceled() == nil && !r.attempt.over.Load() {
		r.unproven, r.keptDoubt = true, &rehearsal.KeptDoubt{Patch: patch}
		r.halt(replay.ErrAgain)
	}
	return false
}

// tooManyProofs returns the judgement for a run that has used up mostProofs.
func tooManyProofs(step string) rehearsal.Judgement {
	return rehearsal.Judgement{
		Forecast: rehearsal.Forecast{Kind: rehearsal.Parks, Step: step},
		Failure: engine.Nondeterministic(fmt.Sprintf(
			"each of %d trial replays found more new steps, most recently %q. The code must take the same steps in each replay", mostProofs, step)),
		Hint: func(to replay.Reader) engine.Hint {
			return engine.Hint{Fixes: []string{"Put added steps under " + to.Patched + "."}}
		},
	}
}

// noteDifference is called with each reason to park a run. Worker.mu is held.
func (r *Run) noteDifference(why error) {
	if c, ok := errors.AsType[*replay.Conflict](why); ok && r.differsAt == nil {
		r.differsAt, r.conflict = new(c.Step.CommonName()), c
	}
}

// markDifference lets the engine offer a run, which may be nil, to other releases if it is parked before its frontier.
func (r *Run) markDifference(f *engine.Failure) *engine.Failure {
	if r == nil {
		return f
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if values := replay.ValuesIn(f.Detail); values != "" && f.Is(engine.ErrBadState) {
		f = new(*f)
		f.Message = r.c.withValuesInTests(f.Message, values)
	}
	isOutage := f.InDoubt() && r.replay.HasGoneBack() // another release would clean up while the action is in doubt
	if s := r.replay.Unreached(); s != nil && r.differsAt == nil && !isOutage {
		r.differsAt, r.differing = new(s.CommonName()), s
	}
	if r.differsAt == nil || r.asksOperator || f.RejectionOf(nil) != "" {
		return f
	}
	description := ""
	if r.conflict != nil && r.conflict.Step != nil {
		description = r.conflict.Step.Description()
	} else if r.differing != nil {
		description = r.differing.Description()
	}
	if f = f.Shortened(briefFailure/2).DifferingAt(*r.differsAt, description); r.plan != nil {
		f = f.Planned(r.plan)
	}
	if r.keptDoubt != nil && !r.replay.LacksRecord() {
		f = engine.FlagAtFrontier.Put(f)
	}
	return f
}

// markBug does the same for a run whose code has a bug. A clean-up may have released what the corrected code needs, and a
// caller continues after the error parked, so such runs are left to an operator.
func (r *Run) markBug(f *engine.Failure) *engine.Failure {
	if r == nil || r.attempt.req.Nested() || f.AwaitsRelease() || f.RenewsNothing() {
		return f
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	isRenewed := engine.FlagUndeclared.IsOn(f) && r.attempt.e.history.hasError(engine.FlagUndeclared)
	isOfCode := (isPanic(f) || isMistake(f) || awaitsFix(f) || r.attempt.returnsPlain) && !r.replaysBug()
	if !isRenewed && !isOfCode || r.asksOperator || r.replay.HasEffectInCleanUp() || len(r.attempt.progress.Load().cleanUps) > 0 {
		return f
	}
	return f.Shortened(briefFailure / 2).AwaitingRelease()
}

// replaysBug reports whether the record would stop corrected code too, since only a resume renews the step that has met the bug: a
// call, or an action without a further attempt. Worker.mu is held.
func (r *Run) replaysBug() bool {
	s := r.replay.Last()
	if s == nil || s.Kind > replay.Call {
		return false
	}
	m := r.attempt.e.history.find(s.FirstID(0, r.attempt.req))
	return m != nil && (m.Unexpected == engine.NoAttemptLeft || m.Failed && r.sawBug.Load())
}

// isInDoubt reports whether a step, which may be nil, is an action without a result that may have happened. Worker.mu is held.
func (r *Run) isInDoubt(s *replay.Step) bool {
	if s == nil || s.Kind > replay.ActionWithInput {
		return false
	}
	m := r.attempt.e.history.find(s.FirstID(0, r.attempt.req))
	return m != nil && m.Doubt && m.Result == nil
}

// Rehearsed reports whether the attempt is a part of a rehearsal, so that nothing that it does counts.
func (attempt *Attempt) Rehearsed() bool { return attempt.c.rehearsal != nil }

// Describe gives the run replay.Input.Defaults for its next step. A host calls it before each step that has an input, if WantsDefaults.
func (r *Run) Describe(defaults []byte) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.defaults = defaults
}

// WantsDefaults reports whether an input has differed in an earlier attempt. Other replays are spared the descriptions.
func (r *Run) WantsDefaults() bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.attempt.e.wantsDefaults || r.c.rehearsal != nil
}

// askForDefaults begins the replay again, and returns true, if the host could have described its inputs. Worker.mu is held.
func (r *Run) askForDefaults() bool {
	if r.host == nil || !r.host.HasDefaults || r.attempt.e.wantsDefaults || r.c.rehearsal != nil {
		return false
	}
	r.attempt.e.wantsDefaults = true
	r.halt(replay.ErrAgain)
	return true
}

// survey completes the reason to park a run, which may be nil, whose replay differs. The code has returned.
func (r *Run) survey() {
	if r == nil {
		return
	}
	g := r.attempt.progress.Load()
	r.c.mu.Lock()
	differs := r.differsAt != nil && g.fault != nil && !r.asksOperator
	r.c.mu.Unlock()
	if !differs {
		return
	}
	r.attempt.noteProgress()
	all := &rehearsal.Differences{}
	_ = r.rehearse(func(ctx context.Context, x *rehearsal.Rehearser, saved *engine.SavedRun) error { // without a survey the plan has the first difference
		found, err := x.Differences(ctx, saved, proofStallsAfter)
		all = cmp.Or(found, all)
		return err
	})
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	all.Include(r.conflict)
	r.plan, g.fault = all.Plan(), new(*g.fault)
	for _, s := range slices.AppendSeq(r.replay.Loose(), r.replay.WithoutResult) {
		if name := s.NameInPlan(); r.isInDoubt(s) && slices.Contains(r.plan.Changed, name) && !slices.Contains(r.plan.InDoubt, name) {
			r.plan.InDoubt = append(r.plan.InDoubt, name)
		}
	}
	g.fault.Message = all.AddedTo(g.fault.Message, nil)
}

// reportAbandoned tells operators at once of the effects that an accepted replay has left behind, if the run, which may be nil,
// stays open. The engine reports each of them, with its undo, when the run ends. It also reports the keys that have received a second input.
func (r *Run) reportAbandoned(end ending) {
	if r == nil {
		return
	}
	var names []string
	r.c.mu.Lock()
	for _, c := range r.replay.Accepted() {
		if c.Missing() && c.Step.MayStand() {
			names = append(names, c.Step.NameInPlan())
		}
	}
	staysOpen, resent := end.how == rests || end.Retry != nil, r.replay.Resent()
	r.c.mu.Unlock()
	for _, s := range resent {
		message := fmt.Sprintf("%v was in doubt, and its key was sent with two inputs: the provider may have acted on either. Ask the provider, and then dismiss this entry with `pawl invocations skip ID`", s)
		_ = r.reportDoubt("resent "+s.Unique, message, s.Resent) // if it is refused, so is the attempt
	}
	if names != nil && staysOpen {
		_ = r.attempt.reportEffect(r.idOf("abandoned", names[0]), fmt.Sprintf("an operator accepted a nondeterministic replay, and the run continues "+
			"without these steps, which already took effect: %s. Check whether a new step repeated one of them, and then dismiss this entry with `pawl invocations skip ID`", rehearsal.Counted(names))) // if it is refused, so is the attempt
	}
}
