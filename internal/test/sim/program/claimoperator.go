package program

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// claimOperator repairs and disturbs the claims. Any of its acts may be refused, since the run continues meanwhile.
type claimOperator struct {
	*asking
	*rand.Rand
	whims, redos int       // count its acts on open runs that need none, and its redos of failed runs
	firings      int       // that its last list has had
	until        time.Time // by which all claims must have ended; zero while more are to come

	declared map[string]engine.Reminder // the schedules as it has set them, by name
}

// override pauses, lowers or resets the limit of the claims.
func (o *claimOperator) override(to engine.Override) {
	l := o.w.p.OpenRuns[claimType]
	if l.Each == 0 {
		to.AtOnce, to.Each = to.Each, 0
	}
	o.w.turns.notePause(false)
	defer o.w.turns.notePause(to.Paused)
	o.insistOnShards(func(ctx context.Context, c *dispatch.Worker) error {
		err := c.Session().Operator().SetLimit(ctx, l.Name, to)
		o.w.note("an operator sets the limit to %+v: %v", to, err)
		return err
	})
}

// attendClaims looks at all claims, acts on some, and reports whether any has work.
func (o *claimOperator) attendClaims() (busy bool) {
	o.insist(func(ctx context.Context, c *dispatch.Worker) error {
		all, err := listClaims(ctx, c.Session().Operator())
		if err != nil {
			return err
		}
		o.firings = 0
		for i := range all {
			in := &all[i]
			o.noteDeadline(in)
			if in.Request.Actor.Type == claimTickType && in.Request.IsRun() {
				o.firings++
				o.checkLabels(in.Request)
				o.noteFiring(ctx, c.Session().Operator(), in)
			}
			busy = o.treat(engine.WithCondition(ctx, &engine.Condition{Shown: in.Identity()}), c, in) || busy || !in.Status.Over()
		}
		if busy && !o.until.IsZero() && time.Now().After(o.until) {
			o.w.fail("turns: runs wait without end: %s", o.w.life.pending())
		}
		return nil
	})
	return busy
}

// listClaims returns the invocations of the four types, without reports.
func listClaims(ctx context.Context, op engine.Operator) (all []engine.Info, _ error) {
	for in, err := range op.Invocations(ctx, engine.Query{}) {
		if err != nil {
			return nil, err
		}
		if isOfClaims(in.Request.Actor.Type) && !in.Request.IsReport() {
			all = append(all, in)
		}
	}
	slices.SortStableFunc(all, func(x, y engine.Info) int { return strings.Compare(x.Request.Actor.ID, y.Request.Actor.ID) })
	return all, nil
}

// noteFiring tells the world of a firing's run, and of its end.
func (o *claimOperator) noteFiring(ctx context.Context, op engine.Operator, in *engine.Info) {
	t := o.w.turns.ofClaim(in.Request.Actor, claimInput{Tenant: "a"})
	if !in.Status.Over() || !t.closedAt.IsZero() { // only this goroutine writes that time
		return
	}
	now, err := op.Invocation(ctx, in.Request.ID)
	if err != nil || now.Outcome == nil || now.OpenUndos != nil {
		return
	}
	o.w.note("after %v an operator sees the end of %s: %s", time.Since(o.w.began), t.key, now.Why)
	f := now.Outcome.Failure
	isReported := f != nil && strings.HasSuffix(f.Message, "behind a backfill or a redo") && o.findsReportOfSkips(ctx, op, t.actor)
	o.w.turns.Lock()
	defer o.w.turns.Unlock()
	t.unbegun, t.isReported = now.Status == engine.StatusCanceled && now.Attempts == 0 && !t.ran, isReported
	t.closedAt, t.skipped = time.Now(), now.Status == engine.StatusCanceled && strings.HasPrefix(f.Message, "skipped:")
}

// findsReportOfSkips is called for a firing that was skipped behind a backfill.
func (o *claimOperator) findsReportOfSkips(ctx context.Context, op engine.Operator, run engine.Actor) bool {
	schedule, _ := engine.FiringOfRun(run)
	_, err := op.Invocation(ctx, engine.Derive("skipped firing", schedule))
	if schedule != "" && engine.CodeOf(err) == engine.ErrNotFound {
		o.w.fail("turns: %v is skipped behind a backfill, and has no report", run)
	}
	return err == nil
}

// treat reports whether it has acted on an invocation.
func (o *claimOperator) treat(ctx context.Context, c *dispatch.Worker, in *engine.Info) bool {
	op, r := c.Session().Operator(), in.Request
	isClaim := r.IsRun() && r.Undo == nil && !strings.Contains(r.Actor.ID, ":undo")
	isParked := in.Status == engine.StatusParked
	if isParked && r.Delegation == nil {
		o.w.turns.each(r.Actor, func(t *turn) { t.isAlone = true })
	}
	switch {
	case isParked && o.IntN(5) == 0:
		o.w.note("an operator skips %v: %v", r.Actor, op.Skip(ctx, r.ID))
	case isParked && o.IntN(4) > 0:
		defer o.w.turns.goesBack(r.Actor)()
		o.w.note("an operator resumes %v: %v", r.Actor, op.Resume(ctx, r.ID))
	case !isClaim:
		return false
	case in.Status == engine.StatusFailed && o.redos < mostWhims && o.IntN(2) == 0:
		o.redos++
		o.redo(ctx, op, r)
	case !in.Status.Over() && o.whims < 2*mostWhims && (isParked || o.IntN(8) == 0):
		o.whims++
		o.disturb(ctx, c, r)
	default:
		return false
	}
	return true
}

// disturb redoes, hurries, cancels or purges a run that is open, or waits for a place.
func (o *claimOperator) disturb(ctx context.Context, c *dispatch.Worker, r *engine.Request) {
	op, x, act := c.Session().Operator(), &o.w.turns, o.IntN(7)
	x.each(r.Actor, func(t *turn) { t.stopped, t.forced = t.stopped || act > 2, t.forced || act == 5 })
	switch act {
	case 0, 1:
		o.redo(ctx, op, r)
	case 2:
		o.w.note("an operator ends the wait of %v: %v", r.Actor, op.TryNow(ctx, r.ID))
	case 3:
		_, err := dispatch.CancelActor(ctx, c, r.Actor, "withdrawn", false)
		o.w.note("the application cancels %v: %v", r.Actor, err)
	case 4, 5:
		o.w.note("an operator cancels %v, by force: %v: %v", r.Actor, act == 5, op.Cancel(ctx, r.ID, "", act == 5))
	default:
		o.purge(ctx, op, r.Actor)
	}
}

func (o *claimOperator) purge(ctx context.Context, op engine.Operator, run engine.Actor) {
	before := map[*turn]bool{}
	o.w.turns.each(run, func(t *turn) { before[t], t.purged = t.purged, true })
	err := op.Purge(ctx, run)
	if o.w.note("an operator purges %v: %v", run, err); err != nil && engine.CodeOf(err) == "" { // code runs there
		o.w.turns.each(run, func(t *turn) { t.purged = before[t] })
	}
}

func (o *claimOperator) redo(ctx context.Context, op engine.Operator, r *engine.Request) {
	from := []string{stepOpen, stepWork, "", ""}[o.IntN(4)]
	ctx = engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: engine.RedoChoices{Keep: []string{stepEvidence + "*", stepChild + "*"}}})
	plan, err := op.PlanRedo(ctx, r.ID, from)
	if err == nil {
		defer o.w.turns.goesBack(r.Actor)()
		err = op.Redo(ctx, r.ID, from, plan.Digest)
	}
	if o.w.note("an operator redoes %v from %q: %v", r.Actor, from, err); err == nil {
		if now, err := op.Invocation(ctx, r.ID); err == nil && now.Request.Delegation == nil { // a child may have been parked since the list was read
			o.w.turns.each(r.Actor, func(t *turn) { t.isAlone = true })
		}
		o.w.mu.Lock()
		defer o.w.mu.Unlock()
		o.w.res.Redos++
	}
}
