package repairs

import (
	"context"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// redoTooEarly plans a redo before the cause of a stop is mended. If the plan says that the run only fails again, the operator does
// the redo anyway, and the world must show that a refusal would have lost nothing.
func (l *life) redoTooEarly() {
	ctx, before := context.Background(), l.info(l.id)
	if before.Status != engine.StatusFailed && before.Status != engine.StatusParked {
		return
	}
	plan, err := l.operator().PlanRedo(ctx, l.id, "")
	if err != nil || !plan.FailsAgain {
		return
	}
	standing := maps.Clone(l.partner.standing)
	l.note("the order is redone in vain")
	l.must(l.operator().Redo(ctx, l.id, "", plan.Digest))
	l.wait()
	after := l.info(l.id)
	isSame := after.Status == before.Status && slices.Equal(after.At, before.At) && after.Outcome.Failure.Message == before.Outcome.Failure.Message
	l.expect(isSame && maps.Equal(standing, l.partner.standing), "a redo that should only fail again has led to %s: %s", after.Status, after.Why)
}
