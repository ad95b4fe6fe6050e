package lines

import "context"

// abilityProgress has the op progress, and the saved progress as the value of a done that allows a try.
const abilityProgress = "progress"

// abilityUndoneProgress has the member progress in the run of an undo.
const abilityUndoneProgress = "undone_progress"

// saveProgress records the progress of a running action. Only a request waits for the commit.
func (r *run) saveProgress(ctx context.Context, m *Message) error {
	r.mu.Lock()
	a := r.mu.actions[r.actionID(m.Name, m.Key)]
	r.mu.Unlock()
	if a == nil {
		return notRunning(m.Name)
	}
	return a.Save(ctx, m.Turn, m.Value, m.N != 0)
}

// takeProgress handles the op progress before any later message of the run.
func (r *run) takeProgress(m *Message) {
	r.inOrder(func(ctx context.Context, _ error) (later, error) {
		err := r.saveProgress(ctx, m)
		if m.N == 0 {
			return nil, err
		}
		r.l.send(done(m.N, nil, err))
		return nil, nil
	})
}
