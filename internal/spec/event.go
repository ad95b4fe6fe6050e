package spec

import "fmt"

// Event is the application of a rule, as data. An explorer selects events, a trace
// contains them, and a timeline shows them.
type Event struct {
	Rule Rule
	By   Attempt  // the attempt that acts; of begin, the attempt that begins
	ID   ID       // the request or response: for return, cancel, preempt, forget, release and the operator's rules
	Msg  Message  // the message to send; of a tail call, its Actor, Method and Arg
	Undo *Message // of undo, and of a call made once that has one

	Value   Value   // end, park, answer, refuse, overrule, force: the outcome; read: the value
	Failed  bool    // the outcome is an application error: end
	Release bool    // the lock is released explicitly: tail-other
	When    When    // tell
	Writes  []Write // step
	Field   Field   // read
	Waits   []ID    // wait
	Actors  []Actor // failure
	Next    Point   // the continuation of the code, if At is set; rules ignore it
	At      bool
}

// Of returns the invocation of the event: the one that acts, or else the one acted
// upon.
func (e *Event) Of() ID {
	switch {
	case e.By.ID != "":
		return e.By.ID
	case e.ID != "":
		return e.ID
	}
	return e.Msg.ID
}

// Apply applies the rule of an event. If the condition of the rule does not hold, it
// returns a *Refusal and does not change the state.
func (s *State) Apply(e *Event) error {
	if e.By.ID != "" {
		e.Msg.Label = s.label(e.By.ID)
	}
	if err := s.apply(e); err != nil {
		return err
	}
	if e.Rule == RuleCallOnce && e.Undo != nil {
		s.owe(e.By.ID, *e.Undo)
	}
	if e.At {
		if p := s.Process(e.By); p != nil {
			p.Point = e.Next
		}
	}
	return nil
}

func (s *State) apply(e *Event) error {
	switch e.Rule {
	case RuleBegin:
		return s.Begin(e.By)
	case RuleStep:
		return s.Step(e.By, e.Writes...)
	case RuleRead:
		return s.read(e.By)
	case RuleSync:
		return s.Sync(e.By)
	case RuleCall:
		return s.Call(e.By, e.Msg)
	case RuleCallOnce:
		return s.CallOnce(e.By, e.Msg)
	case RuleTell:
		return s.Tell(e.By, e.Msg, e.When)
	case RuleWait:
		return s.Wait(e.By, e.Waits...)
	case RuleReturn:
		return s.Return(e.By, e.ID)
	case RuleGoOn:
		return s.GoOn(e.By)
	case RuleEnd:
		return s.End(e.By, e.Value, e.Failed)
	case RuleTailOther:
		return s.TailOther(e.By, e.Msg.Actor, e.Msg.Method, e.Msg.Arg, e.Release)
	case RuleTailSelf:
		return s.TailSelf(e.By, e.Msg.Method, e.Msg.Arg)
	case RuleRetry:
		return s.Retry(e.By)
	case RulePostpone:
		return s.Postpone(e.By)
	}
	return s.applyFlow(e)
}

// applyFlow applies the rules of actions, undos and questions. Event.ID is the action or question.
func (s *State) applyFlow(e *Event) error {
	switch e.Rule {
	case RuleAct:
		return s.Act(e.By, e.ID)
	case RuleYield:
		return s.Yield(e.By)
	case RuleRetake:
		return s.Retake(e.By)
	case RuleResult:
		return s.Result(e.By, e.ID, e.Value, e.Failed)
	case RuleUndo:
		return s.Undo(e.By, *e.Undo)
	case RuleAsk:
		return s.Ask(e.By, e.ID)
	case RuleReply:
		return s.Reply(e.ID, e.Value, e.Failed)
	case RuleOnAnswer:
		return s.OnAnswer(e.By, e.ID, e.Msg.Method)
	case RuleStop:
		return s.Stop(e.ID)
	case RuleAbandon:
		return s.Abandon(e.By, e.ID)
	case RuleFault:
		return s.Fault(e.By, e.Value)
	case RuleUnset:
		return s.Unschedule(e.By, e.ID)
	}
	return s.applyUnasked(e)
}

// applyUnasked applies the rules that do not come from the code of methods.
func (s *State) applyUnasked(e *Event) error {
	switch e.Rule {
	case RuleFailure:
		return s.Failure(e.Actors...)
	case RuleGone:
		return s.Gone(e.By)
	case RuleCancel:
		return s.Cancel(e.ID)
	case RulePreempt:
		return s.Preempt(e.ID)
	case RuleForget:
		return s.Forget(e.ID)
	case RuleSend:
		return s.Send(e.Msg)
	case RuleRelease:
		return s.Release(e.ID)
	case RulePark:
		return s.Park(e.ID, e.Value)
	case RuleResume:
		return s.Resume(e.ID)
	case RuleSkip:
		return s.Skip(e.ID)
	case RuleAnswer:
		return s.Answer(e.ID, e.Value)
	case RuleRefuse:
		return s.Refuse(e.ID, e.Value)
	case RuleOverrule:
		return s.Overrule(e.ID, e.Value)
	case RuleForce:
		return s.Force(e.ID, e.Value)
	}
	return fmt.Errorf("apply event: there is no rule %q", e.Rule)
}

// read checks that the reading attempt exists. The property Isolation checks the value.
func (s *State) read(a Attempt) error {
	if s.Process(a) == nil {
		return refuse(RuleRead, a.ID, NoAttempt)
	}
	s.effect()
	return nil
}
