package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// once gives a request that is made once its id: the same in every attempt of the step,
// so that a retry finds the outcome. If that was an error, and the code has asked for
// another attempt, it is that of the next try.
func (try *Attempt) once(p *Wait, call *Call) {
	if call.Once == "" {
		return
	}
	p.req.Once = true
	p.req.ID = engine.OnceID(try.req.Scope(), try.req.Step, call.Once)
	try.c.mu.Lock()
	if m := try.e.made(p.req.ID); m != nil {
		p.req.ID = m.ID
	}
	try.c.mu.Unlock()
	p.id = p.req.ID
}

// made returns the history of a call made once; nil: it has had one try at most, and no
// error. Component.mu is held, as for the methods that follow.
func (e *entry) made(id engine.ID) *engine.Made {
	at := slices.IndexFunc(e.d.Made, func(m engine.Made) bool { return m.ID.SameCall(id) })
	if at < 0 {
		return nil
	}
	return &e.d.Made[at]
}

// failed notes that a call made once, or a question, has ended with an error.
func (e *entry) failed(id engine.ID) { e.note(engine.Made{ID: id, Failed: true}) }

// note keeps the newest try of a call made once, an action or a question for later attempts.
func (e *entry) note(m engine.Made) {
	if old := e.made(m.ID); old != nil {
		*old = m
		return
	}
	e.d.Made = append(e.d.Made, m)
}

// giveUpErrors has the next attempt make those calls anew that have failed. An action in doubt
// keeps its key, and counts its tries anew.
func (e *entry) giveUpErrors() {
	for i := range e.d.Made {
		switch m := &e.d.Made[i]; {
		case m.Doubt:
			*m = engine.Made{ID: m.ID, Doubt: true}
		case m.Failed:
			*m = engine.Made{ID: m.ID.Again()}
		}
	}
}
