package pawltest

import (
	"slices"

	"github.com/pawl-go/pawl/internal/worker/probe"
)

// nextFailure is a failure requested by FailNext.
type nextFailure struct {
	step   Step
	typ    string // of the actor; "" for any
	method string // "" for any
}

func (f nextFailure) named() string {
	if f.method == "" {
		return "any method"
	}
	return f.typ + "." + f.method
}

func (f nextFailure) fits(p *place) bool {
	return f.step == p.step && (f.method == "" || f.method == p.run.Method) && (f.typ == "" || f.typ == p.run.Actor.Type)
}

// FailNext kills and restarts the process the next time that a method reaches a
// step. The method is given as a method expression; nil means any:
//
//	w.FailNext(pawltest.BeforeOutcome, (*Account).Withdraw)
func (w *World) FailNext(s Step, method any) {
	w.Helper()
	f := nextFailure{step: s}
	if steps[s] == "" {
		w.Fatalf("FailNext: %q is not a step", s)
	}
	if method != nil {
		var err error
		if f.method, err = probe.MethodName(method); err != nil {
			w.Fatalf("FailNext: %v", err)
		}
		f.typ = probe.TypeName(method)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.mu.once = append(w.mu.once, f)
}

// missed fails the run for each failure of FailNext that did not occur.
func (w *World) missed() {
	w.mu.Lock()
	once := slices.Clone(w.mu.once)
	w.mu.Unlock()
	for _, f := range once {
		w.Errorf("FailNext(%q, %s): the scenario has ended, and no method reached this step", f.step, f.named())
	}
}
