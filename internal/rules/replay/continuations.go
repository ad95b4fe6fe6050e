package replay

import (
	"cmp"
	"slices"
)

// An agent that has paused for an approval continues in a further run with the same prompt: a continuation. The first run is its head.
// These runs follow each other, so their records belong to them in that order, whatever a release has changed.

// continuations has the runs of agents that have begun in this attempt.
type continuations struct {
	byPrompt map[promptKey]*promptRuns
	heads    map[*Step]*Step // by the records of continuations
}

type promptKey struct {
	adapter string
	prompt  uint64
}

// promptRuns describes the runs with one prompt.
type promptRuns struct {
	heads     []*Step    // the records of the runs that are not known to continue another run
	borrowers []begunRun // whose records have another input
}

type begunRun struct {
	record *Step
	input  Input
}

func (c *continuations) runsWithPrompt(adapter string, in Input) *promptRuns {
	if c.byPrompt == nil {
		c.byPrompt, c.heads = map[promptKey]*promptRuns{}, map[*Step]*Step{}
	}
	key := promptKey{adapter, in.Prompt()}
	if c.byPrompt[key] == nil {
		c.byPrompt[key] = &promptRuns{}
	}
	return c.byPrompt[key]
}

// head returns the head of a continuation, or nil unless exactly one run can be that head.
func (p *promptRuns) head() *Step {
	if len(p.heads) != 1 {
		return nil
	}
	return p.heads[0]
}

// mayContinue reports whether a record may be that of a continuation of head, which may be nil.
func (s *Step) mayContinue(head *Step) bool {
	return head != nil && s.number > head.number && s.Input.Prompt() == head.Input.Prompt()
}

// noteAgentRun is called when a run has its record. If this attempt has made that record, the settled loans with its prompt get their
// present inputs. In the next replay the head would otherwise find its input in the record of its continuation.
func (r *Run) noteAgentRun(runs *promptRuns, run begunRun, head *Step) {
	switch {
	case head == nil:
		runs.heads = append(runs.heads, run.record)
	case run.record.mayContinue(head):
		r.heads[run.record] = head
	}
	if run.record.Input.Digest != run.input.Digest {
		runs.borrowers = append(runs.borrowers, run)
	}
	for _, b := range runs.borrowers {
		if run.record.IsNew() && b.record.marks&usedByBorrower != 0 && b.record.Input.Digest != b.input.Digest {
			r.rebind(b.record, b.input)
		}
	}
}

// areInOrder reports whether the order of two runs decides which of two borrowed records is whose. That holds for the runs with one head,
// and for runs whose inputs were equal and still are, since those would also take their records in order without a change.
func (c *continuations) areInOrder(x, y *Conflict) bool {
	return cmp.Or(c.heads[x.Step], x.Step) == cmp.Or(c.heads[y.Step], y.Step) ||
		x.Input.Digest == y.Input.Digest && x.Step.Input.Digest == y.Step.Input.Digest
}

// rebindKeptContinuation gives the input of a continuation to the record that a redo has kept for it. Head may be nil.
func (r *Run) rebindKeptContinuation(head *Step, in Input) {
	if head == nil {
		return
	}
	if s := head.name.predecessor(in.Digest); slices.Contains(r.KeptAhead(), s) && s.mayContinue(head) {
		s.Input = in // beginAgain records it
	}
}
