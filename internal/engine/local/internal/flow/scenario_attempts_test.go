package flow_test

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// attempt is an invocation at its worker.
type attempt struct {
	*flow.Pending
	*worker
	by    engine.Attempt
	began time.Time // zero unless it runs
}

func (s *scene) pending(name string) *flow.Pending {
	p := s.flow.Requests[s.idOf(name)]
	if p == nil {
		s.t.Fatalf("%s is not in the flow", name)
	}
	return p
}

func (s *scene) attemptOf(name string) attempt {
	p := s.pending(name)
	if !p.Hosted() {
		s.t.Fatalf("%s is at no worker", name)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a := attempt{Pending: p, worker: s.workers[p.Worker.Name]}
	if by, runs := s.mu.running[p.Request.ID]; runs {
		a.by, a.began = by, s.flow.Now()
	} else {
		a.by = engine.Attempt{ID: p.Request.ID, Step: p.Request.Step, N: p.Attempts}
	}
	return a
}

// mustRun keeps a scenario from acting for code that has not begun. Only an error can end a request without its code.
func (a attempt) mustRun() {
	if a.began.IsZero() {
		a.t.Fatalf("%s does not run", a.nameOf(a.by.ID))
	}
}

func (a attempt) send(ef *engine.Effects) {
	a.mustRun()
	_, err := a.session.Send(a.by, ef)
	a.sayRefusal(err)
}

// stop notes that the code has returned.
func (a attempt) stop() {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.mu.running, a.by.ID)
}

// begin NAME begins an attempt, unless the flow says that it is not runnable. As in the dispatcher, a first attempt needs no record.
func (s *scene) begin(c command) {
	p := s.pending(c.word(0))
	switch top, _ := p.Actor.Line.Top(); {
	case p.Callee() != nil:
		s.say("%s waits for its callee %s", c.word(0), s.nameOf(p.Callee().Request.ID))
		return
	case top != p:
		s.say("%s waits behind %s", c.word(0), s.nameOf(top.Request.ID))
		return
	}
	a := s.attemptOf(c.word(0))
	if a.by.N++; a.by.N > 1 {
		_, err := a.session.Begin(a.by, engine.Attempt{}, nil)
		s.must(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.running[a.by.ID] = a.by
}

// finish ends a step. These options say what the step leaves, which is nothing by default:
//
//	write=VALUE           the actor's only field
//	tell=NAME:TARGET
//	effect                an action or a call of it stands
func (a attempt) finish(c command, o *engine.Outcome) {
	if o.Failure == nil {
		a.mustRun()
	}
	ef := &engine.Effects{Began: a.began, Residue: engine.LeftNothing}
	if c.has("write") {
		ef.Writes = []engine.Write{{Key: engine.Key{Field: field}, Op: engine.Put, Value: []byte(c.option("write"))}}
	}
	if name, target, tells := strings.Cut(c.option("tell"), ":"); tells {
		ef.Requests = []*engine.Request{a.newRequest(engine.KindTell, target)}
		a.nameAs(name, ef.Requests[0].ID)
	}
	if c.has("write") || c.has("tell") || c.has("effect") {
		ef.Residue, ef.Commits = engine.LeftStanding, o.Tail != nil
	}
	a.stop()
	_, err := a.session.Finish(a.by, ef, o)
	a.sayRefusal(err)
}

const field = "value"

// return NAME [value=VALUE]
func (s *scene) succeed(c command) {
	s.attemptOf(c.word(0)).finish(c, &engine.Outcome{Value: []byte(c.option("value"))})
}

func declared(code string) *engine.Failure {
	return &engine.Failure{Kind: engine.FailureApp, Code: code, Message: code}
}

// failure returns an error of Pawl, or else a declared one.
func failure(word string) *engine.Failure {
	switch word {
	case "canceled", "deadlock", "parked":
		return engine.Fail(engine.Code(word), word)
	case "orphaned":
		return engine.Fail(engine.ErrCanceled, word).For(engine.ReasonOrphaned)
	case "bug":
		return &engine.Failure{Kind: engine.FailurePanic, Code: word, Message: word}
	}
	return declared(word)
}

// fail NAME ERROR. With write= an operator has accepted the writes.
func (s *scene) fail(c command) {
	f := failure(c.word(1))
	if c.has("write") {
		f = engine.FlagWritesKept.Put(f)
	}
	s.attemptOf(c.word(0)).finish(c, &engine.Outcome{Failure: f})
}

// tail NAME TARGET [unlock]
func (s *scene) tail(c command) {
	a := s.attemptOf(c.word(0))
	to, method, _ := strings.Cut(c.word(1), ".")
	a.finish(c, &engine.Outcome{Tail: a.Request.Tail(actor(to), method, nil, !c.has("unlock"))})
}

// retry NAME ends an attempt whose code asks for another.
func (s *scene) retry(c command) {
	a := s.attemptOf(c.word(0))
	a.stop()
	a.session.Retry(a.by, engine.Setback{Cause: declared("again"), Next: s.flow.Now()})
}

// outlast NAME ends an attempt that a cancel has cut off after an effect.
func (s *scene) outlast(c command) {
	s.attemptOf(c.word(0)).send(&engine.Effects{Progress: &engine.Progress{OutlastsCancel: true}})
	s.retry(c)
}

// park NAME
func (s *scene) park(c command) { s.attemptOf(c.word(0)).parkWith(failure("bug")) }

// hold NAME
func (s *scene) hold(c command) {
	s.attemptOf(c.word(0)).parkWith(failure("bug").Holding(&engine.Hold{}))
}

func (a attempt) parkWith(f *engine.Failure) {
	a.mustRun()
	a.stop()
	_, err := a.session.Park(a.by, f)
	a.sayRefusal(err)
}
