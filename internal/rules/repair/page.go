package repair

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// trailEdits is what a plan adds to the trail. Each field has the arguments of a method of replay.Run.
type trailEdits struct {
	accepts                               *replay.Acceptance
	goesOnBefore, from                    *replay.Step
	keptAnswers, askedAgain               []*replay.Step
	loose                                 map[*replay.Step]bool
	passedOver, released, spent, repeated []*replay.Step
	awaited, unreceived                   []engine.ID
}

// CutPage returns the page that the plan adds to the trail, if there is one. Unlike Decide, it changes the decoded trail, so the
// Record is good for no further plan.
func (p *Plan) CutPage(now time.Time) (page engine.Result, ok bool) {
	trail, e := p.Record.Trail(), &p.edits
	if e.accepts != nil {
		trail.Accept(*e.accepts, p.Accepted)
	}
	if e.goesOnBefore != nil {
		trail.GoOnBefore(e.goesOnBefore)
	}
	each(e.keptAnswers, trail.KeepAnswer)
	each(e.askedAgain, trail.RepeatQuestion)
	each(e.passedOver, trail.Drop)
	each(e.released, trail.Release)
	each(e.awaited, trail.AwaitUndo)
	each(e.unreceived, func(question engine.ID) { trail.SetReceived(question, false) })
	if e.from != nil {
		keeps := func(s *replay.Step) bool { return e.loose[s] }
		trail.Redo(e.from, keeps)
		each(e.spent, trail.Spend)
		trail.RedoneAt(now, e.from, keeps)
	}
	each(e.repeated, trail.Repeat)
	return trail.CutPage()
}

// GoesBack is false if the run continues where it is.
func (p *Plan) GoesBack() bool { return p.edits.from != nil }

func each[T any](items []T, do func(T)) {
	for _, item := range items {
		do(item)
	}
}
