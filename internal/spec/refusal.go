package spec

import "fmt"

// Rule names a rule.
type Rule string

// The rules of the semantics, and those for parking, operators and clients.
const (
	RuleBegin     Rule = "begin"
	RuleStep      Rule = "step"
	RuleRead      Rule = "read"
	RuleSync      Rule = "sync"
	RuleCall      Rule = "call"
	RuleCallOnce  Rule = "call-once"
	RuleTell      Rule = "tell"
	RuleWait      Rule = "wait"
	RuleReturn    Rule = "return"
	RuleGoOn      Rule = "go-on"
	RuleEnd       Rule = "end"
	RuleTailOther Rule = "tail-other"
	RuleTailSelf  Rule = "tail-self"
	RuleRetry     Rule = "retry"
	RulePostpone  Rule = "postpone"
	RuleFailure   Rule = "failure"
	RuleGone      Rule = "gone"
	RuleCancel    Rule = "cancel"
	RulePreempt   Rule = "preempt"
	RuleForget    Rule = "forget"
	RuleSend      Rule = "send"
	RuleRelease   Rule = "release"
	RulePark      Rule = "park"
	RuleResume    Rule = "resume"
	RuleSettle    Rule = "settle"
	RuleSkip      Rule = "skip"
	RuleAnswer    Rule = "answer"
	RuleRefuse    Rule = "refuse"
	RuleOverrule  Rule = "overrule"
	RuleForce     Rule = "force"
	RuleAct       Rule = "act"
	RuleResult    Rule = "result"
	RuleYield     Rule = "yield"
	RuleRetake    Rule = "retake"
	RuleUndo      Rule = "undo"
	RuleAsk       Rule = "ask"
	RuleReply     Rule = "reply"
	RuleOnAnswer  Rule = "on-answer"
	RuleFault     Rule = "fault"
	RuleUnset     Rule = "unset"
	RuleStop      Rule = "stop"
	RuleAbandon   Rule = "abandon"
)

// Condition is a part of a rule's "when" that does not hold.
type Condition string

// The conditions. A refusal consists of one of them, with the rule and the id.
const (
	NoRequest    Condition = "no request of this id is in F"
	NoResponse   Condition = "no response of this id for this return address is in F"
	NoAttempt    Condition = "no such attempt is in E"
	NoPermit     Condition = "its limit has no permit free"
	NotOpen      Condition = "the question is not open"
	NotMarked    Condition = "no cancel holds for the invocation"
	IsMarked     Condition = "a cancel holds for the invocation"
	NotParked    Condition = "the invocation is not parked"
	Fenced       Condition = "the attempt is a zombie"
	NotZombie    Condition = "the attempt is not a zombie"
	Waits        Condition = "the attempt waits, and does not have the turn"
	DoesNotWait  Condition = "the attempt does not wait for this"
	NotCalled    Condition = "the attempt has no such nested call"
	Running      Condition = "an attempt of the invocation is in E"
	WrongStep    Condition = "the request in F is at another step"
	WrongAttempt Condition = "an attempt of this number or a later one has begun"
	NotRunnable  Condition = "the request is not runnable: it is not in its actor's chain, a callee of an earlier attempt is in F, or another attempt on the actor does not wait"
	NotJoined    Condition = "a request or an unread response in F has its return address"
	TurnTaken    Condition = "a request nested in the attempt has begun on its actor"
	NoReminder   Condition = "the reminder of the firing was removed"
	NotFresh     Condition = "the id is not fresh"
	WrongKind    Condition = "the message has the wrong kind for this rule"
	OtherActor   Condition = "the cell belongs to another actor"
	SameActor    Condition = "the actor is the same, and the lock is not released explicitly"
	NotNested    Condition = "the request is not nested"
	HasBegun     Condition = "the invocation has begun, or is not at step 1"
	MadeOnce     Condition = "the call was made once"
	CallerLives  Condition = "the attempt that sent the request is running"
	SomeoneWaits Condition = "a caller may still wait for the response"
	IsDecided    Condition = "an operator has set the outcome"
	KeepsActor   Condition = "the step was entered in place and keeps its actor"
)

// Refusal is the error of a rule whose condition does not hold. The state is unchanged.
type Refusal struct {
	Rule      Rule
	ID        ID
	Condition Condition
}

// Error returns "RULE ID: CONDITION".
func (r *Refusal) Error() string { return fmt.Sprintf("%s %s: %s", r.Rule, r.ID, r.Condition) }

func refuse(r Rule, i ID, c Condition) error { return &Refusal{r, i, c} }

// acting returns the process of an attempt that may act: it is not a zombie, and has
// the turn.
func (s *State) acting(r Rule, a Attempt) (*Process, error) {
	p, err := s.living(r, a)
	if err == nil && p.Waiting() {
		return nil, refuse(r, a.ID, Waits)
	}
	return p, err
}

// living returns the process of an attempt that is not a zombie: this is the fence.
func (s *State) living(r Rule, a Attempt) (*Process, error) {
	p := s.Process(a)
	switch {
	case p == nil:
		return nil, refuse(r, a.ID, NoAttempt)
	case p.Zombie && !s.Mutants.Has(FencedWriteAccepted):
		return nil, refuse(r, a.ID, Fenced)
	}
	return p, nil
}

// effect begins the effect of a rule: it drops the record of the previous rule.
func (s *State) effect() { s.record = Record{} }
