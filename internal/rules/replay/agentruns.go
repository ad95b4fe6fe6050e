package replay

import (
	"slices"
	"strconv"
	"strings"
)

// The runs of agents share the names of their actions, whose input is the number of the run's lane. So each run begins with a step
// of the kind Read, whose result is that number. The input of that step is the agent and its prompt, and is matched by the rules of this file.

// AgentInput returns the input of an agent's run. Its digest has a part for the agent and a part for the prompt.
func AgentInput(agent, prompt, shown string) Input {
	excerpt := strings.ToValidUTF8(shown[:min(len(shown), excerptBytes/2)], "")
	return Input{Digest: hash(agent)&^promptBits | hash(prompt)&promptBits | 1, Excerpt: strconv.Quote(excerpt)}
}

const promptBits = 1<<44 - 1

// Prompt returns the part of an AgentInput for the prompt.
func (in Input) Prompt() uint64 { return in.Digest & promptBits }

// likeness ranks two inputs of agents' runs: 3 if they are equal, 2 for the same prompt, 1 for the same agent, and otherwise 0.
func likeness(x, y Input) (rank int) {
	differences := x.Digest ^ y.Digest
	if differences&promptBits == 0 {
		rank += 2
	}
	if differences&^promptBits == 0 {
		rank++
	}
	return rank
}

const sameInput = 3

// agentRuns is the part of a Run for the runs of agents in this attempt.
type agentRuns struct {
	agentLoans []*Conflict // that are not settled
	addedRuns  []*Step     // that a release has added before the frontier
	continuations
}

// RecordedAgentRuns returns the records of the runs of an adapter from the earlier attempts.
func (r *Run) RecordedAgentRuns(adapter string) []*Step {
	if n := r.names[agentRunKey(adapter)]; n != nil {
		return n.records
	}
	return nil
}

// UnlistedAgentActions returns the actions of an adapter if they were recorded by a release whose runs have no step of their own.
func (r *Run) UnlistedAgentActions(adapter string) (actions []*Step) {
	if r.names[agentRunKey(adapter)] != nil {
		return nil
	}
	for _, s := range r.steps {
		if s.isActionOf(adapter) {
			actions = append(actions, s)
		}
	}
	return actions
}

// BeginAgentRun is Begin for the run of an agent. Without a free record of its input, the run borrows the most similar one.
// Continues is true for a continuation (continuations.go).
func (r *Run) BeginAgentRun(adapter string, in Input, continues bool) (*Step, error) {
	runs := r.runsWithPrompt(adapter, in)
	var head *Step
	if continues {
		head = runs.head()
	}
	s, err := r.findAgentRun(adapter, in, head)
	if err == nil {
		r.noteAgentRun(runs, begunRun{s, in}, head)
	}
	return s, err
}

// findAgentRun returns the record of a run. Head is the record of the run that it continues, or nil.
func (r *Run) findAgentRun(adapter string, in Input, head *Step) (*Step, error) {
	var best *Step
	for _, s := range r.RecordedAgentRuns(adapter) {
		isFree := !s.begin.done && (s.marks&reserved == 0 || s.Input.Digest == in.Digest)
		if isFree && (best == nil || likeness(s.Input, in) > likeness(best.Input, in)) {
			best = s
		}
	}
	if best != nil && likeness(best.Input, in) == sameInput {
		best.begin.done = true
		return best, nil
	}
	if i := slices.IndexFunc(r.agentLoans, func(c *Conflict) bool { return c.isDoubtful() && c.Step.Input.Digest == in.Digest }); i >= 0 {
		r.mark(r.agentLoans[i].Step, reserved)
		return nil, ErrAgain
	}
	switch {
	case best == nil || !r.hasActionsBehind(adapter, best) && !best.mayContinue(head):
	case r.accepts == AsNew && best.marks&usedByBorrower == 0:
		r.mark(best, reserved|waived)
	default:
		best.begin.done, r.agentLoans = true, append(r.agentLoans, &Conflict{Step: best, Reason: PromptDiffers, Input: in})
		return best, nil
	}
	r.rebindKeptContinuation(head, in)
	s, err := r.add(Read, agentRunKey(adapter).name, in)
	if err == nil && s.isAdded {
		r.addedRuns = append(r.addedRuns, s)
		r.reserveActions(adapter)
	}
	return s, err
}

// reserveActions keeps the actions of an added run from borrowing those of the recorded runs.
func (r *Run) reserveActions(adapter string) {
	for _, e := range r.trail[r.cursor:] {
		if e.end == nil && !e.done && e.step.isActionOf(adapter) {
			r.mark(e.step, reserved)
		}
	}
}

// hasActionsBehind is false for a record whose actions a redo has dropped, so that there is nothing to borrow.
func (r *Run) hasActionsBehind(adapter string, s *Step) bool {
	return slices.ContainsFunc(r.trail[s.begin.place:], func(e *event) bool { return e.step.isActionOf(adapter) }) ||
		slices.ContainsFunc(r.KeptAhead(), func(kept *Step) bool { return kept.isActionOf(adapter) })
}

// isDoubtful is false for a loan that an earlier attempt has settled.
func (c *Conflict) isDoubtful() bool { return c.Step.marks&usedByBorrower == 0 }

// doubtfulAgentLoans returns the loans that no attempt has settled.
func (r *Run) doubtfulAgentLoans() []*Conflict {
	return slices.DeleteFunc(slices.Clone(r.agentLoans), func(c *Conflict) bool { return !c.isDoubtful() })
}

// isContested reports whether another run could own the record of one of those loans, and no operator has decided.
func (r *Run) isContested(c *Conflict, loans []*Conflict) bool {
	return r.acceptsChanged(c.Step) == 0 && r.hasRival(c, loans)
}

// refusedAgentLoan returns the first loan for which the run is parked, or nil.
func (r *Run) refusedAgentLoan() *Conflict {
	loans := r.doubtfulAgentLoans()
	for _, c := range loans {
		if r.isContested(c, loans) {
			return c
		}
	}
	return nil
}

// settleAgentLoans is called when the code has come to all recorded runs. A run keeps its borrowed record unless that record is
// contested. The error is the refusedAgentLoan.
func (r *Run) settleAgentLoans() error {
	if c := r.refusedAgentLoan(); c != nil {
		return c
	}
	for _, c := range r.doubtfulAgentLoans() {
		r.mark(c.Step, usedByBorrower)
	}
	r.agentLoans = nil
	return nil
}

// hasRival reports whether another run fits the record of a loan as well as its borrower does, or another record fits the borrower.
func (r *Run) hasRival(loan *Conflict, loans []*Conflict) bool {
	record, rank := loan.Step, likeness(loan.Step.Input, loan.Input)
	fits := func(s *Step, x, y Input) bool { return s != record && s.name == record.name && likeness(x, y) >= rank }
	return slices.ContainsFunc(loans, func(c *Conflict) bool {
		return !r.areInOrder(c, loan) && (fits(c.Step, c.Input, record.Input) || fits(c.Step, c.Step.Input, loan.Input))
	}) || slices.ContainsFunc(r.addedRuns, func(s *Step) bool {
		return fits(s, s.Input, record.Input)
	}) || slices.ContainsFunc(record.name.records, func(s *Step) bool {
		return !s.begin.done && s.marks&reserved == 0 && fits(s, s.Input, loan.Input)
	})
}
