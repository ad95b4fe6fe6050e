package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A suspended run of a workflow is asleep in the middle of its step (asleep.go): it keeps its results, and is on no actor.
// Any answer wakes it, and so do a cancel, an operator, and the time at which its first sleep or retry is due. The next
// attempt decides whether the wait is over, so a wake that comes too early does no harm. Package internal/spec/workflow is the model.

// suspension is the wait of a suspended run. It is never changed, since a checkpoint may have taken it.
type suspension struct {
	awaits []engine.ID // the questions, joins, sleeps and actions
	until  time.Time   // when the first of these sleeps and retries is due; zero for none
}

// Suspended reports whether p is a run that waits outside of the flow.
func (p *Pending) Suspended() bool { return p.owed != nil && p.owed.suspension != nil }

// WakesAt returns the time at which a suspended run wakes by itself; zero for none.
func (p *Pending) WakesAt() time.Time {
	if !p.Suspended() {
		return time.Time{}
	}
	return p.owed.suspension.until
}

// keptKinds has the entry that each kind of note makes.
var keptKinds = map[record.WorkflowKind]keptKind{
	record.Read: keptRead, record.Sent: keptSent, record.Delegated: keptDelegates, record.SleepBegins: keptSleep, record.SleepEnds: keptSleep,
}

// keptOfNote returns the entry for a note of one of these kinds.
func keptOfNote(x *record.ProgressOp, at engine.Position) Kept {
	if x.Workflow == record.SleepBegins {
		return Kept{ID: x.ID, name: x.Name, At: at, kind: keptSleep, when: nanosOf(x.Ended), failing: &setback{next: x.Due}}
	}
	outcome := new(x.Out) // a pointer into the op would keep all of it in memory
	return Kept{ID: x.ID, name: x.Name, Outcome: outcome, At: at, kind: keptKinds[x.Workflow], when: nanosOf(x.Ended), recordedAt: record.Nanos(x.When)}
}

// givesWayTo reports whether a note replaces its entry, which may be nil: the end of a sleep does, and so do engine.Reached and a
// second read of a parked invocation.
func (k *Kept) givesWayTo(note *engine.Result) bool {
	switch {
	case k == nil:
		return true
	case k.ID == engine.Reached:
		return note.Ended.After(k.answeredAt())
	case k.Outcome == nil:
		return note.Next.IsZero()
	}
	return k.kind == keptRead && k.failed() && k.Outcome.Failure.Is(engine.ErrParked)
}

// applyWorkflow applies the op workflow. The row is touched already.
func (f *Flow) applyWorkflow(p *Pending, x *record.ProgressOp, at engine.Position) {
	switch x.Workflow {
	case record.Read, record.Sent, record.Delegated, record.SleepBegins, record.SleepEnds:
		f.keep(p, keptOfNote(x, at))
		f.noteStarter(p, x)
	case record.OpensAll, record.OpensAny:
		delegates := record.UnpackIDs(x.Body)
		f.beginJoin(p, p.Request, x.ID, &engine.Join{All: x.Workflow == record.OpensAll, Total: len(delegates), Delegates: delegates}, x.Shielded)
		f.noteJoins(p, 1)
	case record.EndsLink, record.EndsLinkWithChanges:
		p.endLink(x)
	case record.OutlastsCancel:
		p.outlastCancel()
	case record.Refuses:
		f.refuse(p, x.Name)
	case record.DropsUndos:
		p.dropUndos(record.UnpackIDs(x.Body))
	case record.ClearsProgress:
		p.clearProgress(record.UnpackIDs(x.Body))
	case record.Suspends, record.RunsAgain:
		if p.Status == InFlow {
			f.suspend(p, x, at)
		}
	case record.Stays:
		if p.setStay(x); len(x.Body) > 0 { // as in suspend
			p.stopAttempts(p.stay().Awaits)
			p.Lost, p.Setback = 0, p.nextAttempt()
		}
	case record.Closes:
		f.returnAnswer(p.KeptOf(x.ID))
		f.reply(p, x, at)
	case record.Wakes:
		if p.Suspended() {
			f.wake(p, x.When, p.wakesByTime(x), at)
		}
	case record.PutsBack:
		if p.Status == InFlow {
			f.leaveLine(p, at)
			f.sleepIn(p, &suspension{until: x.When})
		}
	}
}

// suspend ends the attempt of a run that waits. All its actions are on record, and its worker has not died.
func (f *Flow) suspend(p *Pending, x *record.ProgressOp, at engine.Position) {
	awaits := record.UnpackIDs(x.Body)
	p.stopAttempts(awaits)
	p.Attempts, p.rests, p.Lost = max(p.Attempts, x.Attempt), p.rests+1, 0
	// The actions that a lost attempt has begun unannounced are the first of the run. They may lie behind this wait.
	p.cut = p.cut && !slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptAction })
	p.Begun, p.Retrying, p.Announced, p.idle, p.Setback = false, false, 0, engine.Suspends, p.nextAttempt()
	p.endStay()
	f.release(p, false)
	f.leaveLine(p, at)
	if x.Workflow == record.RunsAgain {
		f.moveIn(p)
		return
	}
	f.useSeries(p, x.ID)
	if !x.Due.IsZero() {
		f.watchRequests(p, awaits)
	}
	f.sleepIn(p, &suspension{awaits: awaits, until: firstOf(p.firstDue(awaits), x.Due)})
	if len(x.Out.Value) > 0 {
		f.addChore(ledger.Chore{Kind: ledger.UndoAwaited, Join: x.Invocation, Awaits: record.UnpackIDs(x.Out.Value)})
	}
}

// leaveLine takes a run off its actor.
func (f *Flow) leaveLine(p *Pending, at engine.Position) {
	f.list.stand(p, at)
	actor := p.Actor
	actor.Line.Remove(p)
	f.Tidy(actor)
	f.Places++
	p.Place, p.Worker = f.Places, nil
}

// sleepIn suspends a run that has left its line.
func (f *Flow) sleepIn(p *Pending, s *suspension) {
	if p.owing().suspension = s; !s.until.IsZero() {
		f.Ledger.Workflows.WakeAt(s.until, p.Request, p.IsHeld())
	}
	if f.Live && p.IsHeld() {
		f.HeldOrderOf(p.Request.Actor.Type).Add(p)
	}
	f.sleep(p)
}

// wake delivers an invocation that is asleep in memory, if there is room (woken.go).
func (f *Flow) wake(p *Pending, when time.Time, byTime bool, at engine.Position) {
	p.Timing.Entered = record.Nanos(when)
	held := p.IsHeld()
	if f.rouse(p, at); held {
		f.releaseStart(p)
	} else if f.isSurplus(p, byTime) {
		f.Woken.Surplus = append(f.Woken.Surplus, p)
		f.Alarm()
		return
	}
	f.reside(p)
	f.deliver(p)
}

// endSuspension is the part of rouse for a suspended run.
func (f *Flow) endSuspension(p *Pending) {
	if until := p.WakesAt(); !until.IsZero() {
		f.Ledger.Workflows.Woken(until, p.Request.ID)
	}
	p.owing().suspension = nil
}

// WakeOp returns the op that wakes a suspended run.
func (f *Flow) WakeOp(p *Pending) *record.ProgressOp {
	return &record.ProgressOp{Invocation: p.Request.ID, When: f.Now(), Workflow: record.Wakes}
}

// writeWaits adds the ops for the join, the withdrawal, the wait and the suspension of g to a record. The answers that
// are there already are appended to answers.
func (f *Flow) writeWaits(w *record.Encoder, p *Pending, by engine.Attempt, g *engine.Progress, answers *[]engine.Response) error {
	id := p.Request.ID
	if g.Stay != nil {
		w.Progress(record.OpWorkflow, stayOp(id, g.Stay))
	}
	if g.Join != nil {
		if err := f.writeJoin(w, p, g.Join); err != nil {
			return err
		}
	}
	switch a := p.OpenAsk(g.Withdraw); {
	case a == nil:
	case !g.AwaitsLosers:
		w.Progress(record.OpReply, f.CanceledReply(a, &engine.Mark{Reason: UnwantedReason}))
	case f.canceledJoins[a.ID] == nil:
		w.AddChore(LossOf(a.ID))
	}
	if !g.Close.IsZero() {
		f.writeClose(w, p, g.Close)
	}
	if g.Idle == engine.Suspends {
		x := &record.ProgressOp{Invocation: id, Attempt: by.N, When: f.Now(), Body: record.PackIDs(g.Awaits), Workflow: record.Suspends}
		if !f.waitsOn(p, g.Awaits, g.Shielded) {
			x.Workflow = record.RunsAgain
		} else {
			x.ID = f.chooseSeries(p, g.Results)
		}
		if !g.AwaitsUndo.IsZero() {
			x.Out.Value = record.PackIDs([]engine.ID{g.AwaitsUndo})
		}
		x.Due = g.WakeAt
		w.Progress(record.OpWorkflow, x)
		return nil
	}
	nudged := len(f.Nudged)
	if g.Waits && g.Ask != nil && p.KeptOf(g.Ask.ID) == nil {
		f.Await(cmp.Or(p.OpenAsk(g.Ask.ID), g.Ask))
	}
	switch f.awaitFirst(p, g.Awaits, answers); {
	case g.Poll.IsZero():
	case len(f.Nudged) > nudged:
		f.Polls = append(f.Polls, Poll{p.Worker, g.Poll})
	default:
		*answers = append(*answers, engine.Response{ID: g.Poll, Outcome: &engine.Outcome{}})
	}
	return nil
}

// Poll is an engine.Progress.Poll that waits for the sweep.
type Poll struct {
	from *Member
	id   engine.ID
}

// Answer is called when the sweep has looked at the slots that were nudged before the poll.
func (x Poll) Answer() { x.from.Respond(engine.Response{ID: x.id, Outcome: &engine.Outcome{}}) }

// Trail returns the recorded order of a run's steps. It is empty for a method, and if it cannot be read.
func (p *Pending) Trail() *replay.Run {
	trail, _ := replay.Load(func(id engine.ID) *engine.Outcome {
		if k := p.KeptOf(id); k != nil {
			return k.Outcome
		}
		return nil
	})
	return trail
}

// waitsOn reports whether the reason for a suspension still holds. An answer or a cancel may have crossed it.
func (f *Flow) waitsOn(p *Pending, awaits []engine.ID, shielded bool) bool {
	answered := slices.ContainsFunc(awaits, func(id engine.ID) bool {
		k := p.KeptOf(id)
		return k != nil && k.isAnswer() && !mutant.Is(mutant.AnswerCrossesSuspension)
	})
	return !answered && p.Child == nil && p.Ending == nil && (shielded || f.CancelOf(p) == nil)
}

// awaitFirst lets some questions take an offer, unless one of them has its answer.
func (f *Flow) awaitFirst(p *Pending, questions []engine.ID, answers *[]engine.Response) {
	known := len(*answers)
	for _, id := range questions {
		if k := p.KeptOf(id); k != nil {
			*answers = append(*answers, k.response())
		} else if p.OpenAsk(id) == nil { // the run has failed, which has closed its joins, and an operator has resumed it
			*answers = append(*answers, engine.Response{ID: id, Outcome: unwanted, At: p.At})
		}
	}
	if len(*answers) > known {
		slices.SortStableFunc((*answers)[known:], func(x, y engine.Response) int { return cmp.Compare(p.positionOf(x.ID), p.positionOf(y.ID)) })
		return
	}
	for _, id := range questions {
		if a := p.OpenAsk(id); a.Name != "" {
			f.Await(a, questions...)
		}
	}
}

// waits returns engine.Info.Waits.
func (p *Pending) waits(awaits []engine.ID) (list []engine.Wait) {
	for _, id := range awaits {
		switch a, k := p.OpenAsk(id), p.KeptOf(id); {
		case a != nil && a.Name == "":
			list = append(list, engine.Wait{Join: id})
		case a != nil:
			list = append(list, engine.Wait{Name: a.Name, Until: a.Expires})
		case k != nil && k.kind == keptSleep && k.failing != nil:
			list = append(list, engine.Wait{Name: k.name, Sleep: true, Until: k.failing.next})
		case k.sentRequest() != nil:
			q := k.sentRequest()
			list = append(list, engine.Wait{Name: q.Name, From: q.To.String()})
		}
	}
	return list
}

// describeWaits is the part of Brief for a run that waits.
func (p *Pending) describeWaits(in *engine.Info, awaits []engine.ID) {
	in.Status, in.Waits = engine.StatusWaiting, p.waits(awaits)
	if p.IsPutBack() {
		in.Status = engine.StatusQueued
	}
	if s := p.Setback; s != nil {
		in.Status, in.LastError, in.Action, in.ActionAttempts, in.NextAttempt = engine.StatusRetrying, s.cause, s.action, s.attempts, s.next
	}
	for _, id := range awaits {
		if a := p.OpenAsk(id); a != nil && a.Name != "" {
			in.Question = cmp.Or(in.Question, a)
		}
	}
}

// KeepOf returns record.Ending.Keep for p: the time for which a run keeps its id, as a living worker declares it, or for which
// a request keeps its key.
func (f *Flow) KeepOf(p *Pending) time.Duration {
	switch {
	case p.Request.IsRun():
		return f.KeepOfHosts(p.Request.Actor.Type)
	case HasLastingKey(p.Request):
		return f.KeyLife
	}
	return 0
}

// KeepOfHosts returns the longest Keep that the hosts of a workflow declare, or 0.
func (f *Flow) KeepOfHosts(workflow string) (keep time.Duration) {
	for _, h := range f.Placement.Hosts[workflow] {
		keep = max(keep, h.Keep)
	}
	return keep
}

// keepRun stores the outcome of a run that has ended for good, so that a later start finds it. See also reopen.go.
func (f *Flow) keepRun(p *Pending, x *record.Ending, at engine.Position) {
	if p.Request.IsRun() {
		f.Board.Written(p.Request.Actor) // its log ends
	}
	reopens := p.mayReopenAfter(x)
	if !p.Request.IsRun() && !reopens || x.Flags&record.FlagKept != 0 || f.Importing != nil { // a backup has the ledger, and also outdated outcomes
		return
	}
	ended := ledger.EndedRun{Request: new(*p.Request), Ending: *x, At: at, Aftermath: f.aftermath(p, x.Outcome)}
	ended.Labels, ended.Release = p.labelsAndRelease()
	if g := p.Request.Delegation; g != nil {
		ended.Parent = g.For
	}
	ended.Request.Payload, ended.Request.Delegation, ended.Keep = nil, nil, engine.DefaultKeep
	if p.Request.IsRun() { // the Keep of a failed delegate is that of its key
		ended.Keep = cmp.Or(x.Keep, engine.DefaultKeep)
	}
	f.Ledger.Workflows.Keep(&ended)
	if reopens {
		f.Ledger.Workflows.KeepRow(x.ID, p.lastRow(x))
	}
}

// fieldSuspension is the field of a row for a suspension.
const fieldSuspension = 35

func (s *suspension) encode(w *record.Encoder) {
	at := w.Open(fieldSuspension)
	w.Bytes(1, record.PackIDs(s.awaits))
	w.Time(2, s.until)
	w.Shut(at)
}

func decodeSuspension(b []byte) (*suspension, error) {
	d, s := record.Decoder{Rest: b}, &suspension{}
	for d.Next() {
		switch d.Field {
		case 1:
			s.awaits = record.UnpackIDs(d.Body)
		case 2:
			s.until = d.Time()
		}
	}
	return s, d.Err
}
