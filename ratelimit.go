package pawl

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Limit bounds how many methods or actions run at once, or begin in a time, over all processes
// of the application. It is an option of [Act], and of methods by [Limited]:
//
//	var bank = pawl.Limit{Name: "bank", AtOnce: 10, Rate: 100, Share: "tenant", Each: 3}
//
// The others wait in order. Those with the label priority=high ([WithLabel]) go first, and those
// with priority=low last; every tenth permit is granted by age, so that none starves. A zero field
// does not limit. [Admin.SetLimit] changes a limit while the application runs.
//
// An action with several limits takes their permits together, and holds none while it waits.
//
// The permits of a process are free when it is declared failed. If it is only cut off, the code
// that it has begun may overlap with that of the next holders.
type Limit struct {
	Name   string        // at most 128 bytes; all uses of a name share one limit
	AtOnce int           // so many run at once
	Rate   int           // so many begin in any period of Per, evenly spaced; each retry counts
	Per    time.Duration // the default is a second
	Share  string        // the key of a label; its values take turns
	Each   int           // so many run at once for each value of Share
	// RateEach is the number that begin in any period of Per for each value of Share.
	RateEach int
}

func (l Limit) actOption(a *action) { l.Cost(1).actOption(a) }

// Cost returns the limit as an option of [Act] whose tries each count n times for Rate and RateEach,
// such as the tokens of a request to a model. A try begins when its turn comes, and delays the next
// one by n intervals. So one period may exceed the rate by one cost. A cost of 0 counts as 1.
func (l Limit) Cost(n int) ActOption { return limitUse{Limit: engine.Limit(l), Cost: n} }

type limitUse dispatch.Use

func (u limitUse) actOption(a *action) { a.limits = append(a.limits, dispatch.Use(u)) }

// Limited puts a method under a limit. A request that waits for the limit keeps its place on its
// actor. The method gives its permit up while it waits for a call, an answer, the next try of an
// action, or an action that has a limit. It then continues ahead of those that have not begun.
func Limited[A, In, Out any](m func(A, context.Context, In) (Out, error), l Limit) TypeOption {
	return typeFunc(func(r *registration) {
		named, ok := namedMethod(r, "Limited", m)
		if !ok {
			return
		}
		if err := named.SetLimit(engine.Limit(l)); err != nil {
			r.mistake("Limited: %w", err)
		}
	})
}

// LimitRuns bounds the open runs of a workflow: in all by AtOnce, and for each value of the label Share by Each. The limit has no rate.
//
//	pawl.RegisterWorkflow(app, Refund, refund, pawl.LimitRuns(pawl.Limit{Name: "refunds", Share: "tenant", Each: 3}))
//
// A run has its place until the run and its undos have ended, also while it sleeps or is parked. Further runs wait on disk, where they
// take events and cancels. Workflows whose limits have the same name share the places. A run lends its place to one descendant at a time.
// Before edition 3, a child that would wait for the place of its ancestor fails with [ErrDeadlock].
// A run that is an undo, or a child of a clean-up, takes no place. With shards, each shard has that many places.
func LimitRuns(l Limit) TypeOption {
	return typeFunc(func(r *registration) {
		if err := r.t.rt.LimitRuns(engine.Limit(l)); err != nil {
			r.mistake("LimitRuns: %w", err)
		}
	})
}

// Override is an operator's change of a [Limit]. Its fields that are not zero replace those of the
// code; Rate and Per do so together.
type Override struct {
	AtOnce int
	Rate   int
	Per    time.Duration
	Each   int
	Paused bool // nothing begins
}

// LimitUse is a limit as it is in force, with its use.
type LimitUse struct {
	Limit
	Override         Override
	Running, Waiting int
	Longest          time.Duration  // of the present waits
	By               map[string]int // the waiting, for the 100 values of Share that have most
	OpenRuns         bool           // the limit is that of [LimitRuns], and Running counts the places that are taken
}

// Limits returns the limits that an operator has changed, or that were used since the engine was
// opened, sorted by name.
func (a *Admin) Limits(ctx context.Context) (list []LimitUse, err error) {
	op, err := a.operator()
	if err != nil {
		return nil, err
	}
	all, err := engine.Inquire[report.Limits](ctx, op, engine.Inquiry{Subject: engine.SubjectLimits})
	for _, l := range all.Items {
		u := LimitUse{Limit(l.Limit), Override(l.Override), l.Running, l.Waiting, l.Longest, map[string]int{}, l.OpenRuns}
		for _, s := range l.Shares {
			u.By[s.Value] = s.Waiting
		}
		list = append(list, u)
	}
	return list, err
}

// SetLimit replaces the override of a limit, which outlasts restarts and deployments. The zero
// Override puts the limit of the code in force again. Code that runs continues.
func (a *Admin) SetLimit(ctx context.Context, name string, o Override) error {
	op, err := a.operator()
	if err != nil {
		return err
	}
	return op.SetLimit(ctx, name, engine.Override(o))
}
