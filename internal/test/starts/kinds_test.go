package starts

import (
	"context"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
)

// start is the start of a fee, as the code of a release makes it.
type start struct {
	Release, ID string
	Input       map[string]string
	How         string      // for a starter
	Admin       *pawl.Admin `json:"-"`
}

type kind struct {
	name string
	send func(context.Context, start) error
	// replaces: the id has an ended run. awaited: a workflow waits for the result. scheduled: nobody can receive the result.
	replaces, awaited, scheduled bool
}

var kinds = []kind{
	{name: "client", send: func(ctx context.Context, s start) error { return anyFee.Start(ctx, s.ID, s.Input).Err() }},
	{name: "tell", send: func(ctx context.Context, s start) error { return pawl.Tell(ctx, anyFee.Ref(s.ID), anyFee.Run, s.Input) }},
	{name: "delayed", send: func(ctx context.Context, s start) error {
		return anyFee.Start(ctx, s.ID, s.Input, pawl.After(time.Millisecond)).Err()
	}},
	{name: "new run", replaces: true, send: func(ctx context.Context, s start) error {
		return anyFee.Start(ctx, s.ID, s.Input, pawl.NewRun("again")).Err()
	}},
	{name: "method", send: func(ctx context.Context, s start) error {
		return pawl.Tell(ctx, pawl.Ref[*clerkOfV1]{Type: "clerkOf" + strings.ToUpper(s.Release), ID: "of " + s.ID}, (*clerkOfV1).Start, s)
	}},
	{name: "workflow", awaited: true, send: byStarter("start")},
	{name: "workflow's new run", replaces: true, send: byStarter("new run")},
	{name: "child", awaited: true, send: byStarter("delegate")},
	{name: "firing", scheduled: true, send: func(ctx context.Context, s start) error {
		rarely := pawl.Months(1200, "").From(time.Unix(1, 0)).Overlap(pawl.OverlapSkip) // the missed firing is the only one in the test
		return pawl.Schedule(ctx, anyFee.Ref(s.ID), "rarely", anyFee.Run, s.Input, rarely)
	}},
	{name: "firing of a backfill", scheduled: true, send: func(ctx context.Context, s start) error {
		rarely := pawl.Months(1200, "").From(time.Unix(1, 0).UTC().AddDate(100, 0, 0))
		if err := pawl.Schedule(ctx, anyFee.Ref(s.ID), "rarely", anyFee.Run, s.Input, rarely); err != nil {
			return err
		}
		_, _, err := s.Admin.BackfillSchedule(ctx, string(anyFee), s.ID, "rarely", time.Unix(1, 0), time.Unix(2, 0))
		return err
	}},
	{name: "single firing", scheduled: true, send: func(ctx context.Context, s start) error {
		return pawl.Schedule(ctx, anyFee.Ref(s.ID), "once", anyFee.Run, s.Input, pawl.After(time.Millisecond))
	}},
	{name: "event", send: func(ctx context.Context, s start) error {
		return pawl.Offer(ctx, anyFee.Ref(s.ID), "note", true, anyFee.OrStart(s.Input))
	}},
	{name: "next run", replaces: true, send: func(ctx context.Context, s start) error {
		return pawl.Offer(ctx, anyFee.Ref(s.ID), "note", true, anyFee.OrStart(s.Input), pawl.NextRun())
	}},
}

// Each release has a starter and a clerk of its own, so that the test chooses the release that makes a start.
func starterOf(release string) pawl.Workflow[start, string] {
	return pawl.Workflow[start, string]("starter " + release)
}

func byStarter(how string) func(context.Context, start) error {
	return func(ctx context.Context, s start) error {
		id := s.ID
		if s.How = how; how != "delegate" { // only a child has to be in the shard of its starter
			id = "of " + id
		}
		return starterOf(s.Release).Start(ctx, id, s).Err()
	}
}

func (b *bank) starter(ctx context.Context, s start) (result string, err error) {
	switch s.How {
	case "new run":
		return "", anyFee.Start(ctx, s.ID, s.Input, pawl.NewRun("again")).Err()
	case "delegate":
		result, err = anyFee.Delegate(ctx, s.ID, s.Input).Wait(ctx)
	default:
		result, err = anyFee.Start(ctx, s.ID, s.Input).Wait(ctx)
	}
	if err != nil {
		return "", err
	}
	return b.book(ctx, "result of "+s.ID, result)
}

type (
	clerkOfV1 struct{}
	clerkOfV2 struct{ clerkOfV1 }
	clerkOfV3 struct{ clerkOfV1 }
)

func (*clerkOfV1) Start(ctx context.Context, s start) (pawl.None, error) {
	return pawl.None{}, anyFee.Start(ctx, s.ID, s.Input).Err()
}
