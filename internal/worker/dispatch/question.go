package dispatch

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Question is a question that an attempt has asked: the rule ask. The step waits for the answer with Wait.
type Question struct {
	attempt  *Attempt
	ask      engine.Ask
	delegate *engine.Request // nil unless it is one: then ask has only its id and name
	isMarked bool            // of a delegate: see Call.isMarked
	unsent   atomic.Bool     // the engine does not have the question yet
	inRun
}

// Ask records a question, unless an earlier attempt has. It expires after within, if that is
// positive. See engine.Ask for subject and example, and BeginAction for the errors.
func (attempt *Attempt) Ask(ctx context.Context, name string, subject, example []byte, within time.Duration) (*Question, error) {
	return attempt.ask(ctx, name, subject, example, within, engine.Batch{}, false)
}

// AskForWait is Ask for code that waits for the answer at once. If the engine is elsewhere, a run leaves the record of
// the question to that wait, which saves a round trip. A run with branches does not: the next branch may begin an action that
// causes the answer.
func (attempt *Attempt) AskForWait(ctx context.Context, name string, subject, example []byte, within time.Duration) (*Question, error) {
	alone := attempt.run != nil && !attempt.run.branched.Load()
	return attempt.ask(ctx, name, subject, example, within, engine.Batch{}, alone && attempt.c.poster != nil)
}

func (attempt *Attempt) ask(ctx context.Context, name string, subject, example []byte, within time.Duration, batch engine.Batch, recordLater bool) (*Question, error) {
	c, r := attempt.c, attempt.req
	if q := attempt.run.takeLost(name, shielded(ctx), batch); q != nil {
		return q, cmp.Or(q.send(engine.Progress{}), q.hasten(within))
	}
	if err := attempt.run.beforeWait(shielded(ctx)); err != nil {
		return nil, err
	}
	step, unique, err := attempt.run.begin(replay.Question, stepNameOf(name, batch), nil)
	if err == nil {
		err = attempt.run.checkAnswer(step)
	}
	if err == nil {
		err = attempt.run.compareSubject(step, subject)
	}
	if err == nil {
		err = attempt.run.closeOtherForm(step, name)
	}
	if err != nil {
		return nil, err
	}
	attempt.run.declare(ctx, step, Undeclared)
	m, err := attempt.name("wait", name, engine.Made{ID: c.session.Origin().AskID(r.Scope(), r.Step, unique)})
	if err = cmp.Or(err, engine.CheckSize(wording.QuestionSubject, len(subject)+len(example), c.cfg.inlineLimit())); err != nil {
		return nil, err
	}
	q := &Question{attempt: attempt, inRun: inRun{step: step}, ask: engine.Ask{
		ID: m.ID, Name: name, Invocation: r.ID, Actor: r.Actor, Method: r.Method, Subject: subject, Example: example, Asked: time.Now(), Shielded: shielded(ctx),
		Batch: batch,
	}}
	if within > 0 {
		q.ask.Expires = q.ask.Asked.Add(within)
	}
	q.unsent.Store(m.Result == nil) // else a run has the answer
	if !recordLater {
		if err := q.send(engine.Progress{}); err != nil {
			return nil, err
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	g := attempt.progress.Load()
	if g.asked == nil {
		g.asked = map[engine.ID]string{}
	}
	g.asked[m.ID] = name
	return q, nil
}

// send records the question together with g, unless the engine has the question.
func (q *Question) send(g engine.Progress) error {
	if !q.unsent.Load() {
		return nil
	}
	g.Ask = &q.ask
	err := q.attempt.note(g)
	q.unsent.Store(err != nil)
	return err
}

// ID returns the id by which the question is answered.
func (q *Question) ID() engine.ID { return q.ask.ID }

// Wait waits for the answer, or the failure ErrExpired. A method keeps its actor meanwhile. In a run, Wait is Await.
func (q *Question) Wait(ctx context.Context) (*engine.Outcome, error) {
	attempt, c := q.attempt, q.attempt.c
	if q.step != nil {
		answers, _, err := attempt.run.Await(ctx, &Join{All: true, Parts: []*Question{q}})
		if err != nil {
			return nil, err
		}
		return &answers[0].Outcome, nil
	}
	if err := attempt.Check(); err != nil {
		return nil, err
	}
	if held := attempt.Held(); len(held) > 0 {
		return nil, attempt.errorf(engine.ErrDeadlock, "the method waits for the event %q, but its tell to %v.%s is sent only when the method ends: "+
			"write a workflow, or send the tell (a one-way message) after the wait", q.ask.Name, held[0].Actor, held[0].Method)
	}
	p := &Wait{c: c, id: q.ask.ID, ready: make(chan struct{})}
	c.mu.Lock()
	c.addWait(p.id, p)
	attempt.progress.Load().asking++
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		attempt.progress.Load().asking--
		attempt.way = append(attempt.way, waypoint{id: p.id, waited: true})
	}()
	defer func() {
		if c.dropWait(p); !p.settled.Load() {
			attempt.Session().Detach(p.id) // it takes no more offers
		}
	}()
	if err := attempt.note(engine.Progress{Ask: &q.ask, Waits: true}); err != nil { // for an answer that is there
		return nil, err
	}
	if err := pause(ctx, attempt, p.ready, q.ask.Shielded); err != nil {
		return nil, err
	}
	if !p.settled.Load() {
		return nil, attempt.Canceled()
	}
	if f := p.resp.Outcome.Failure; f != nil && f.Is(engine.ErrCanceled) && attempt.e.outlastsCancel.Load() { // that cancel no longer holds
		q.ask.ID = q.ask.ID.Again()
		c.mu.Lock()
		attempt.progress.Load().asked[q.ask.ID] = q.ask.Name
		attempt.e.history.note(engine.Made{ID: q.ask.ID})
		c.mu.Unlock()
		return q.Wait(ctx)
	}
	c.mu.Lock()
	attempt.advanceClock(p.resp.When)
	c.mu.Unlock()
	if p.resp.Outcome.Failure != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		attempt.e.history.note(engine.Made{ID: p.id, Failed: true})
		g := attempt.progress.Load()
		g.sawErrors = append(g.sawErrors, p.id)
	}
	return attempt.forCode(ofStep(p.id, p.resp.Outcome), nil)
}

// unrenewed returns engine.Setback.Unseen.
func (attempt *Attempt) unrenewed() (ids []engine.ID) {
	if attempt.run != nil {
		ids = append(attempt.run.finalRefusals(), attempt.run.unheardJoins()...)
	} else {
		ids = attempt.finalRefusals()
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if g := attempt.progress.Load(); g != nil {
		for id := range g.asked {
			if !slices.Contains(g.sawErrors, id) {
				ids = append(ids, id)
			}
		}
	}
	slices.SortFunc(ids, engine.ID.Compare)
	return slices.Compact(ids)
}

// tail returns the request of the attempt's next step.
func (attempt *Attempt) tail(t *Tail) (*engine.Request, error) {
	if attempt.run != nil {
		if err := attempt.run.checkTail(t); err != nil {
			return nil, err
		}
		t.Release = true
	}
	if err := attempt.checkGroup("tail call", t.To, t.Method); err != nil {
		return nil, err
	}
	r := attempt.req.Tail(t.To, t.Method, t.Payload, !t.Release)
	if attempt.keepLostTime(r); attempt.run != nil {
		r.Release = attempt.c.cfg.Version
	} else if t.Method != engine.WorkflowMethod {
		r.Release = attempt.c.releaseFor(t.To.Type, t.Payload)
	}
	if t.Labels != nil {
		r.Labels = *t.Labels
	}
	r.After = t.After
	return r, cmp.Or(checkActor(t.To), checkLabels(r.Labels))
}
