package dispatch

import (
	"log/slog"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/rehearsal"
	"github.com/pawl-go/pawl/internal/rewind"
)

// Edition 1 has unsafe defaults, which stay because released programs rely on them. Each logs a warning when it takes effect. The
// warnings have no [LogMistake], since a program can have right results with these defaults, and its tests must keep passing.

// Edition returns that of the attempt's code, which decides on the errors of actions and on saved progress.
func (attempt *Attempt) Edition() engine.Edition {
	if attempt.read {
		return 0
	}
	return attempt.e.actor.typ.Edition
}

// WarnOfEdition logs a warning, and returns true, if one of the types is a workflow of edition 1. A binding calls it once for its program,
// which may have several components.
func WarnOfEdition(log *slog.Logger, types []*Type) bool {
	warns := slices.ContainsFunc(types, isWorkflowOfEdition1)
	if warns {
		log.Warn("this program does not declare edition 2, so a release that renames a step can make open runs repeat that step, and pay twice: " + stepsToEdition2)
	}
	return warns
}

const stepsToEdition2 = "docs/reference/editions.md has the steps to edition 2. A new program declares edition 3"

func isWorkflowOfEdition1(t *Type) bool {
	return t.Edition == engine.Edition1 && t.Methods[engine.WorkflowMethod] != nil
}

// adviseEditionAtStart is adviseEdition for a component with an undo function.
func (c *Component) adviseEditionAtStart() {
	for _, t := range c.cfg.Types {
		if t.Methods[engine.UndoMethod] != nil {
			c.adviseEdition(t)
		}
	}
}

// adviseEdition logs one line in the life of a component of edition 1 that has undos, and no workflow for WarnOfEdition.
func (c *Component) adviseEdition(t *Type) {
	if t.Edition == engine.Edition1 {
		c.advisesEdition.Do(func() {
			if !slices.ContainsFunc(c.cfg.Types, isWorkflowOfEdition1) {
				c.log.Info("this program is of edition 1, in which an unexpected error can repeat a step or lose an undo: " + stepsToEdition2)
			}
		})
	}
}

// warnOfSkippedEffect warns if a run that is not checked makes a new step, although its code leaves out a recorded effect.
func (r *Run) warnOfSkippedEffect(j *rehearsal.Judgement) {
	if req := r.attempt.req; j.Kind == rehearsal.Differs && j.Doubt == "" && len(j.Admitted) > 0 && !r.Checked() {
		r.c.log.Warn("a run starts a new step although the code does not match its recorded steps, so a renamed step happens twice. Edition 2 parks such a run",
			"actor", req.Actor, "invocation", req.ID, "new_step", j.Admitted[0].Name, "difference", j.Detail)
	}
}

// warnOfUndoneBug warns if a panic or a mistake ends an invocation that has undos.
func (attempt *Attempt) warnOfUndoneBug(f *engine.Failure) {
	if !isBug(f) {
		return
	}
	attempt.c.mu.Lock()
	hasUndos := attempt.e.d.Undos
	attempt.c.mu.Unlock()
	if hasUndos {
		attempt.c.log.Warn("a bug ends an invocation, and its undos run. To park it instead, declare edition 2",
			"actor", attempt.req.Actor, "method", attempt.req.Method, "invocation", attempt.req.ID)
	}
}

// warnOfRenewedRefusal warns if the first retry of an invocation renews a final refusal. kept are those that it does not renew.
func (attempt *Attempt) warnOfRenewedRefusal(kept []engine.ID) {
	if attempt.n > 1 || attempt.run != nil && attempt.run.Checked() {
		return
	}
	var final []engine.ID
	if attempt.run == nil {
		final = attempt.finalRefusals(rewind.Retry)
	} else {
		whole, _ := attempt.run.loadTrail() // as in Run.finalRefusals
		for id, isFinal := range whole.Refusals() {
			if isFinal {
				final = append(final, id)
			}
		}
	}
	if slices.ContainsFunc(final, func(id engine.ID) bool { return !slices.Contains(kept, id) }) {
		attempt.c.log.Warn("a retry repeats an action that failed with a declared error, although another effect followed it. If that effect was its fallback, both may happen: declare edition 2",
			"actor", attempt.req.Actor, "method", attempt.req.Method, "invocation", attempt.req.ID)
	}
}
