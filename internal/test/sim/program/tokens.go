package program

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// checkToken plays a store that each actor writes to with the tokens of its attempts. The store must accept the write of each attempt
// that counts.
func (w *world) checkToken(r *run, action *dispatch.Action) {
	w.mu.Lock()
	defer w.mu.Unlock()
	actor, token := r.attempt.Self(), action.NewAttemptToken().String()
	if w.tokens == nil {
		w.tokens = map[engine.Actor]string{}
	}
	last := w.tokens[actor]
	if token <= last && r.counts() {
		w.failLocked("%s tries the action %s with the token %s, and an earlier try has had %s", r.text(), action.Name(), token, last)
	}
	w.tokens[actor] = max(last, token)
}
