package program

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// WithUnknownFields lets each method of a program, also a read-only one, find a stored field that its code lacks. Operators then have at most
// one open report for each type and shard, whichever processes have sent it and have died, and that report never runs. A restore that divides the
// shards may add one, with another id.
func WithUnknownFields(p *Program) *Program {
	p.LacksField = true
	return p
}

// reportUnknownField does what an SDK does when it has decoded such a value.
func (i *instance) reportUnknownField(attempt *dispatch.Attempt) {
	if !i.c.life.w.p.LacksField || attempt.Run() != nil {
		return
	}
	v, _ := i.c.fieldReports.LoadOrStore(i.id.Type, &dispatch.FieldReports{})
	if reports, ok := v.(*dispatch.FieldReports); ok {
		reports.Send(attempt.Worker(), dispatch.UnknownField{Actor: i.id, Field: fieldLog, Stored: "secret"})
	}
}

// shardOfType identifies the actors that share the report of an unknown field.
type shardOfType struct {
	typ   string
	shard int
}

// checkFieldReport takes each listed invocation.
func (c *checker) checkFieldReport(in *engine.Info) {
	r := in.Request
	if !r.IsReport() || r.After == nil || r.After.Failure == nil || r.After.Failure.Code != engine.CodeUnknownField || in.Status.Over() {
		return
	}
	of := shardOfType{r.Actor.Type, r.Actor.Shard(max(1, c.p.Shards))}
	isSurplus := len(c.fieldReports[of]) > c.res.Restores || len(c.fieldReports[of]) > 0 && c.p.Shards == 0
	for _, ids := range c.fieldReports {
		isSurplus = isSurplus || slices.Contains(ids, r.ID)
	}
	if isSurplus || in.Status != engine.StatusParked || in.Attempts > 0 {
		c.wrong("the report of an unknown field of %v is a second one, or has run: it is %s after %d attempts", r.Actor, in.Status, in.Attempts)
	}
	c.fieldReports[of] = append(c.fieldReports[of], r.ID)
	c.res.FieldReports++
}
