package flow_test

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

func actor(name string) engine.Actor { return engine.Actor{Type: name, ID: "1"} }

// newRequest returns a request for a target such as alice.Pay.
func (s *scene) newRequest(kind engine.Kind, target string) *engine.Request {
	to, method, _ := strings.Cut(target, ".")
	return &engine.Request{Frame: engine.Frame{ID: s.client.session.NewID(), Actor: actor(to)}, Step: 1, Kind: kind, Method: method, Created: s.flow.Now()}
}

// call NAME TARGET [within=DURATION] [key] is a call of the client. With by=CALLER it is nested, and has the options of nest.
func (s *scene) call(c command) {
	r := s.newRequest(engine.KindCall, c.word(1))
	if c.has("by") {
		s.nest(r, c)
		return
	}
	if c.has("within") {
		r.Within = s.duration(c.option("within"))
	}
	if c.has("key") {
		r.ID, r.Keyed = engine.Derive("key", c.word(0)), true
	}
	s.sendFromClient(c.word(0), r)
}

// tell NAME TARGET
func (s *scene) tell(c command) {
	s.sendFromClient(c.word(0), s.newRequest(engine.KindTell, c.word(1)))
}

func (s *scene) sendFromClient(name string, r *engine.Request) {
	s.nameAs(name, r.ID)
	_, err := s.client.session.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}})
	s.sayRefusal(err)
}

// nest sends a call of a method. By default that is a recorded call without a name, from a type with durable fields.
//
//	named        it has the option Once
//	plain        it is not recorded, as in the paper
//	undo=TARGET  it has an undo, whose name is undo-NAME
func (s *scene) nest(r *engine.Request, c command) {
	a := s.attemptOf(c.option("by"))
	r.Kind, r.Caller, r.Depth = engine.KindNested, &a.Request.Frame, a.Request.Depth+1
	if !c.has("plain") {
		r.Once, r.Unnamed, r.Lasts = true, !c.has("named"), true
		first := engine.OnceID(a.Request.Scope(), a.Request.Step, c.word(0))
		if r.Unnamed {
			first.Lo += uint64(a.by.N-1) << 32
		}
		r.ID = a.presentID(first)
	}
	s.nameAs(c.word(0), r.ID)
	ef := &engine.Effects{Requests: []*engine.Request{r}, Announces: !c.has("plain")}
	if undo := s.undoOf(r.ID, c); undo != nil {
		ef.Progress = &engine.Progress{Undo: undo}
	}
	a.send(ef)
}

// presentID returns the id that the record of the attempt has for a step, or else the first id.
func (a attempt) presentID(first engine.ID) engine.ID {
	made := a.Made()
	switch i := slices.IndexFunc(made, func(m engine.Made) bool { return m.ID.SameCall(first) }); {
	case i < 0:
		return first
	case made[i].Facts != nil && made[i].Facts.IsUndone:
		return made[i].ID.Again()
	default:
		return made[i].ID
	}
}

func (s *scene) undoOf(step engine.ID, c command) *engine.Request {
	if !c.has("undo") {
		return nil
	}
	u := s.newRequest(engine.KindTell, c.option("undo"))
	u.ID, u.Undo = replay.UndoID(step), &engine.Undo{Of: step}
	s.nameAs("undo-"+c.word(0), u.ID)
	return u
}

// act NAME by=METHOD [undo=TARGET] [marked] announces an action. With done or refused it records the action's answer.
func (s *scene) act(c command) {
	a := s.attemptOf(c.option("by"))
	x := engine.Result{ID: a.presentID(engine.ActionID(a.Request.Keys(), a.Request.Step, c.word(0))), Name: c.word(0), Lasts: !c.has("marked")}
	switch {
	case c.has("refused"):
		x.Outcome.Failure = declared("refused")
	case !c.has("done"):
		x.Doubt, x.Next = true, s.flow.Now()
	}
	s.nameAs(c.word(0), x.ID)
	a.send(&engine.Effects{Announces: true, Progress: &engine.Progress{Results: []engine.Result{x}, Undo: s.undoOf(x.ID, c)}})
}

// take-back STEP by=METHOD sends the undo of a step for which a retry has another input.
func (s *scene) takeBack(c command) {
	s.attemptOf(c.option("by")).send(&engine.Effects{Announces: true, Progress: &engine.Progress{TakeBack: s.idOf(c.word(0))}})
}
