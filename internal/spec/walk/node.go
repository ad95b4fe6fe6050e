package walk

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/journal"
	"github.com/pawl-go/pawl/internal/spec/program"
)

// node is a world with the remaining choices of its environment.
type node struct {
	world    *spec.World
	log      *journal.Machine // the second machine, which contains the world; nil: the first one
	sent     []uint8          // number of calls made by each client
	failures uint8            // number of failures still allowed
	acts     uint8            // actions taken by the operator: one bit each
}

func (w *walker) root() *node {
	cfg := &w.cfg
	n := &node{sent: make([]uint8, len(cfg.Program.Clients)), failures: uint8(cfg.Failures)}
	if cfg.Journal == nil {
		n.world = spec.NewWorld(cfg.Mutants)
		n.world.State.Limits = cfg.Program.Limits // permits are not recorded, so the second machine has none
		return n
	}
	n.log = journal.New(cfg.Journal.Mutants, cfg.Journal.Outside...)
	n.log.ActionsOnly, n.world = cfg.Journal.ActionsOnly, n.log.World
	return n
}

func (n *node) clone() *node {
	c := &node{sent: n.sent, failures: n.failures, acts: n.acts}
	if n.log == nil {
		c.world = n.world.Clone()
		return c
	}
	c.log = n.log.Clone()
	c.world = c.log.World
	return c
}

func (n *node) appendKey(b []byte) []byte {
	b = append(b, n.sent...)
	b = append(b, n.failures, n.acts)
	if n.log != nil {
		return n.log.AppendKey(b)
	}
	return n.world.AppendKey(b)
}

// do applies an event, by the machine in use.
func (n *node) do(e *spec.Event) error {
	if n.log == nil {
		return n.world.Do(e)
	}
	err := n.log.Do(e)
	n.world = n.log.World // a crash replaces it
	return err
}

// choice is a possible event at a node.
type choice struct {
	event  spec.Event
	client int // the client that sends, from 1
	act    int // number of the operator's action, from 1
	// alone is true if the event commutes with all others and does not affect them: it
	// is enough to take it first.
	alone bool
	// attempt is true if a refusal is expected, because a zombie acts. It is the last
	// action of the zombie.
	attempt bool
}

// take applies a choice to a node.
func (n *node) take(c *choice) error {
	err := n.do(&c.event)
	if err != nil {
		return err
	}
	switch {
	case c.event.Rule == spec.RuleFailure || c.event.Rule == journal.RuleCrash:
		n.failures--
	case c.client > 0:
		n.sent = slices.Clone(n.sent)
		n.sent[c.client-1]++
	case c.act > 0:
		n.acts |= 1 << (c.act - 1)
	}
	return nil
}

// choices returns the possible events at a node. It may include events that are refused
// when they are taken.
func (w *walker) choices(n *node) []choice {
	s := n.world.State
	var cs []choice
	for at := range s.E {
		cs = w.runs(cs, s, &s.E[at])
	}
	cs = w.flows(cs, n)
	cs = w.clients(cs, n)
	cs = w.operator(cs, n)
	cs = canceled(w.replies(cs, n), s)
	if n.log != nil && n.log.Uncommitted() > 0 {
		cs = append(cs, choice{event: spec.Event{Rule: journal.RuleCommit}})
	}
	if w.cfg.Program.Deadlocks || quiet(s) {
		cs = deadlocked(cs, s)
	}
	return cs
}

// runs adds the possible events of a process's code.
func (w *walker) runs(cs []choice, s *spec.State, p *spec.Process) []choice {
	instr := w.cfg.Program.At(p.Method, p.Point)
	if q := s.Request(p.ID); p.Zombie && q != nil && q.TombOf(p.Attempt) {
		cs = append(cs, choice{event: spec.Event{Rule: spec.RuleGone, By: p.Attempt}})
	}
	if p.Waiting() {
		for _, i := range p.Waits {
			r := s.Response(i)
			if r == nil {
				continue
			}
			e := spec.Event{Rule: spec.RuleReturn, By: p.Attempt, ID: i, Next: p.Point, At: true}
			if instr.Got != nil {
				e.Next = instr.Got(p.Point, r.Value)
			}
			cs = append(cs, choice{event: e, alone: !instr.Deadline && onlyOut(s, p, i) && s.Limits == nil, attempt: p.Zombie})
		}
		if instr.Deadline && !p.Zombie {
			e := spec.Event{Rule: spec.RuleGoOn, By: p.Attempt, Next: p.Point, At: true}
			e.Next.PC++
			cs = append(cs, choice{event: e})
		}
		return cs
	}
	events := instr.Next(program.View{
		P: s.Read(p.Attempt, ""), Point: p.Point, N: p.N, Named: named(s, p), Outcome: s.Outcome,
		Marked: !p.Zombie && s.Marked(p.ID), Stubborn: s.Mutants.Has(spec.StopAllowsRetry),
	})
	for _, e := range events {
		w.complete(&e, s, p)
		cs = append(cs, choice{event: e, alone: len(events) == 1 && local(&e) && (e.Rule != spec.RuleWait || s.Limits == nil), attempt: p.Zombie})
	}
	return cs
}

// local reports whether an event changes its own process only.
func local(e *spec.Event) bool {
	switch e.Rule {
	case spec.RuleStep, spec.RuleWait:
		return true
	case spec.RuleTell:
		return e.When != spec.AtOnce
	}
	return false
}

// onlyOut reports whether a response is the only message in F for a process: then no
// request can begin on its actor, whether the process reads the response now or later.
func onlyOut(s *spec.State, p *spec.Process, i spec.ID) bool {
	return !slices.ContainsFunc(s.F, func(m spec.Message) bool {
		return m.Kind == spec.Nested && m.Return == p.ID && !(m.Response && m.ID == i)
	})
}

// complete sets the fields that the program does not set.
func (w *walker) complete(e *spec.Event, s *spec.State, p *spec.Process) {
	e.By = p.Attempt
	if q := s.Request(p.ID); q != nil && q.Decided && (e.Rule == spec.RuleTailOther || e.Rule == spec.RuleTailSelf || e.Rule == spec.RuleOnAnswer || e.Rule == spec.RuleFault) {
		e.Rule = spec.RuleEnd // with the operator's outcome, whatever the code returns
	}
	for at := range e.Writes {
		e.Writes[at].Field.Actor = p.Actor
	}
	switch e.Rule {
	case spec.RuleWait:
		e.Waits, e.Next, e.At = p.Calls[:1], p.Point, true
	case spec.RuleEnd, spec.RuleTailOther, spec.RuleTailSelf, spec.RulePostpone, spec.RuleOnAnswer, spec.RuleFault:
		if len(p.Calls) > 0 && !w.cfg.Mutants.Has(spec.EndWithoutJoin) {
			*e = spec.Event{Rule: spec.RuleWait, By: p.Attempt, Waits: p.Calls, Next: p.Point, At: true}
		}
	case spec.RuleCall, spec.RuleCallOnce, spec.RuleTell:
		e.Next.Sent++
		e.Msg.Sender = p.Attempt
		if e.Rule != spec.RuleTell {
			e.Msg.Kind, e.Msg.Return = spec.Nested, p.ID
		}
		e.Msg.Once = e.Rule == spec.RuleCallOnce
		e.Msg.ID = name(p, e.Next.Sent, e.Msg.ID)
		for s.GivenUp(e.Msg.ID) {
			e.Msg.ID += "+"
		}
	}
}

// name returns the id of a request: "A1/2" is the second that A1 has sent, "A1/2.1" the
// first of its step 2, "A1/2'" the second of its second attempt, "A1/charge" the one
// made once by that name, and "A1/charge+" its repetition after an error.
func name(p *spec.Process, sent int, once spec.ID) spec.ID {
	var b strings.Builder
	b.WriteString(string(p.ID))
	b.WriteByte('/')
	if p.Step > 1 {
		b.WriteString(digits(p.Step) + ".")
	}
	if once != "" {
		b.WriteString(string(once))
	} else {
		b.WriteString(digits(sent) + strings.Repeat("'", p.N-1))
	}
	return spec.ID(b.String())
}

// flows adds the possible events of the messages in F.
func (w *walker) flows(cs []choice, n *node) []choice {
	s := n.world.State
	for at := range s.F {
		m := &s.F[at]
		if m.Response {
			r := spec.RuleForget
			if m.Kind == spec.Call {
				r = spec.RuleRelease
			}
			cs = append(cs, choice{event: spec.Event{Rule: r, ID: m.ID}, alone: true})
			continue
		}
		if s.Live(m.ID) == nil {
			cs = w.begins(cs, n, m)
		}
		if m.Kind != spec.Nested {
			continue
		}
		if w.cfg.Program.Cancels || w.cfg.Mutants.Has(spec.PapersCancel) {
			cs = append(cs, choice{event: spec.Event{Rule: spec.RuleCancel, ID: m.ID}})
		}
		if w.cfg.Program.Preempts {
			cs = append(cs, choice{event: spec.Event{Rule: spec.RulePreempt, ID: m.ID}})
		}
	}
	return cs
}

// begins adds the next attempt of a request, or the event that replaces it. A request
// that an operator has resumed is not parked again.
func (w *walker) begins(cs []choice, n *node, m *spec.Message) []choice {
	switch limit := w.cfg.Program.MaxAttempts; {
	case m.Void || !m.Decided && !n.world.State.Runnable(m.ID):
		return cs
	case m.Decided:
		return append(cs, choice{event: spec.Event{Rule: spec.RuleAnswer, ID: m.ID, Value: m.Verdict}})
	case limit > 0 && m.Attempts >= limit && !w.resumed(n, m.ID):
		return append(cs, choice{event: spec.Event{Rule: spec.RulePark, ID: m.ID, Value: "parked"}})
	}
	next := spec.Attempt{ID: m.ID, Step: m.Step, N: m.Attempts + 1}
	return append(cs, choice{event: spec.Event{Rule: spec.RuleBegin, By: next}})
}

// resumed reports whether an operator has resumed an invocation.
func (w *walker) resumed(n *node, i spec.ID) bool {
	at := slices.Index(w.cfg.Program.Operator, program.Act{Rule: spec.RuleResume, ID: i})
	return at >= 0 && n.acts&(1<<at) != 0
}

// clients adds the next call of each client that has the answer to its last one. A call
// lost in a crash was not acknowledged, so the client repeats it.
func (w *walker) clients(cs []choice, n *node) []choice {
	for at := range w.cfg.Program.Clients {
		c := &w.cfg.Program.Clients[at]
		sent := int(n.sent[at])
		switch {
		case sent > 0 && n.log != nil && unknown(n.world, c.ID(sent-1)):
			cs = append(cs, choice{event: c.Send(sent - 1)})
		case sent == len(c.Calls) || sent > 0 && !c.Calls[sent-1].Tell && !answered(n.world, c.ID(sent-1)):
		default:
			cs = append(cs, choice{event: c.Send(sent), client: at + 1})
		}
	}
	return cs
}

// unknown reports whether the world has no trace of a request.
func unknown(w *spec.World, i spec.ID) bool {
	_, ended := w.History.Ended[i]
	return !ended && w.History.Life(i) == nil
}

// answered reports whether a client has the answer to a call.
func answered(w *spec.World, i spec.ID) bool {
	l := w.History.Life(i)
	return w.State.Response(i) == nil && (l == nil || l.Told)
}

// operator adds the possible actions of an operator.
func (w *walker) operator(cs []choice, n *node) []choice {
	for at, a := range w.cfg.Program.Operator {
		if n.acts&(1<<at) != 0 {
			continue
		}
		c := choice{event: spec.Event{Rule: a.Rule, ID: a.ID, Value: "operator"}, act: at + 1}
		if a.Rule == spec.RuleForce {
			c = byForce(c, n.world.State)
		}
		cs = append(cs, c)
	}
	return cs
}

// byForce applies an operator's force to the callees first: the innermost one is ended
// first, and the action is complete when no callee is left.
func byForce(c choice, s *spec.State) choice {
	below := func(m spec.Message) bool { return !m.Response && m.Kind == spec.Nested && m.Return == c.event.ID }
	for at := slices.IndexFunc(s.F, below); at >= 0; at = slices.IndexFunc(s.F, below) {
		c.event.ID, c.act = s.F[at].ID, 0
	}
	if s.Live(c.event.ID) == nil {
		c.event.Rule = spec.RuleAnswer
	}
	return c
}

// quiet reports whether no code runs, which may be because of a deadlock.
func quiet(s *spec.State) bool {
	return !slices.ContainsFunc(s.E, func(p spec.Process) bool { return !p.Zombie && !p.Waiting() })
}

// deadlocked adds the event that ends a deadlock.
func deadlocked(cs []choice, s *spec.State) []choice {
	if cycle := s.Deadlock(); cycle != nil {
		if i, rule := s.Victim(cycle); i != "" {
			cs = append(cs, choice{event: spec.Event{Rule: rule, ID: i, Value: "deadlock"}})
		}
	}
	return cs
}

// failures adds every possible failure: of any set of the actors with running attempts,
// and for the second machine every crash, with each possible loss of records.
func failures(cs []choice, n *node) []choice {
	if n.failures == 0 {
		return cs
	}
	var actors []spec.Actor
	for at := range n.world.State.E {
		if p := &n.world.State.E[at]; !p.Zombie && !slices.Contains(actors, p.Actor) {
			actors = append(actors, p.Actor)
		}
	}
	slices.SortFunc(actors, cmp.Compare)
	for set := 1; set < 1<<len(actors); set++ {
		var lost []spec.Actor
		for at, a := range actors {
			if set&(1<<at) != 0 {
				lost = append(lost, a)
			}
		}
		cs = append(cs, choice{event: spec.Event{Rule: spec.RuleFailure, Actors: lost}})
	}
	if n.log == nil {
		return cs
	}
	for keep := range n.log.Uncommitted() + 1 {
		cs = append(cs, choice{event: spec.Event{Rule: journal.RuleCrash, By: spec.Attempt{N: keep}}})
	}
	return cs
}
