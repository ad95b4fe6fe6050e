package lines

import "github.com/pawl-go/pawl/engine"

// abilityEdition has the member edition of a type and of a run, exact in a run, unexpected in an acted, and the op members. An application without
// this ability gets no run of edition 2.
const abilityEdition = "edition"

// editionOf returns the dispatch.Type.Edition of a type in a hello.
func (l *link) editionOf(d *Type) (engine.Edition, error) {
	if d.Edition > engine.NewestEdition {
		return 0, errorf(engine.ErrBadMethod, "this engine has the editions 1 to %d, and not %d: use an engine that is as new as the SDK", engine.NewestEdition, d.Edition)
	}
	return engine.Edition3, nil
}

// describeEdition adds the edition to the message that begins a run. A run can come before the engine's hello, so that member also
// tells the application of the ability.
func (w *workflowRun) describeEdition(first *Message) {
	if w.l.can(abilityEdition) {
		first.Edition, first.Exact = w.steps.Edition(), w.steps.IsExact()
	}
}

// noteDecoded handles the op members.
func (w *workflowRun) noteDecoded(m *Message) {
	w.mu.Lock()
	q := w.mu.questions[m.Inv]
	w.mu.Unlock()
	if q != nil || m.Inv == "" { // else the id is that of a question which the engine has refused
		w.steps.Decoded(q, m.Lost, m.Renamed)
	}
}
