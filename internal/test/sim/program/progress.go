package program

import (
	"fmt"
	"math/rand/v2"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// WithProgress lets a quarter of the charges of a program save their progress at each attempt, and returns the program.
func WithProgress(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x9409))
	for _, s := range p.Scripts {
		for i := range s.Acts {
			s.Acts[i].Saves = s.Acts[i].Verb == Charge && r.IntN(4) == 0
		}
	}
	return p
}

// progress is what the attempts of one action have saved under one key, also in the repetitions of a call. Each attempt saves the number that it has found, plus one.
type progress struct{ highest, committed int }

// saveProgress checks that an attempt finds progress of its own key, and none older than the last committed value. It then saves the next
// value, and commits every second one.
func (r *run) saveProgress(action *dispatch.Action, a Act) error {
	if !a.Saves {
		return nil
	}
	key, found := action.Key(), 0
	if saved := action.Saved(); saved != nil {
		if _, err := fmt.Sscanf(string(saved), key+" %d", &found); err != nil {
			r.w.fail("progress: the action %s of %s finds %q, which another key has saved", key, r.text(), saved)
		}
	}
	p := r.w.progressFound(r, key, found)
	commits := found%2 == 0
	if err := action.Save(r.attempt, action.Turn(), fmt.Appendf(nil, "%s %d", key, found+1), commits); err != nil || !commits {
		return err
	}
	r.w.mu.Lock()
	defer r.w.mu.Unlock()
	p.committed = max(p.committed, found+1)
	return nil
}

func (w *world) progressFound(r *run, key string, found int) *progress {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.progress == nil {
		w.progress = map[string]*progress{}
	}
	p := w.progress[key]
	if p == nil {
		p = &progress{}
		w.progress[key] = p
	}
	if r.counts() && (found < p.committed || found > p.highest) {
		w.failLocked("progress: the action %s of %s finds %d, but has committed %d and saved up to %d", key, r.text(), found, p.committed, p.highest)
	}
	if found > 0 {
		w.res.Resumptions++
	}
	p.highest, r.invocation.doubted = max(p.highest, found+1), true // a part of the work has happened
	return p
}
