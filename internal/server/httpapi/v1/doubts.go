package v1

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/server/findings"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// withDoubts returns those invocations of a filter, of their parked calls and of some ids that have actions in doubt.
func (h *Handler) withDoubts(ctx context.Context, filter map[string]string, named ...engine.ID) (list []*engine.Info, _ error) {
	ids, err := h.withParkedCalls(ctx, filter)
	if err != nil {
		return nil, err
	}
	visited := map[engine.ID]bool{}
	for _, id := range append(ids, named...) {
		if visited[id] {
			continue
		}
		visited[id] = true
		in, err := h.rt.Session().Operator().Invocation(ctx, id)
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return nil, err
		}
		if len(in.Doubts)+len(in.KeysInUse) > 0 && !in.Status.Over() { // a run that has ended has sent its undos
			in.Request = new(*in.Request)
			in.Request.Payload = nil
			list = append(list, &in)
		}
	}
	return list, nil
}

// withParkedCalls returns the invocations of a filter, the oldest first, and the parked calls below them.
func (h *Handler) withParkedCalls(ctx context.Context, filter map[string]string) (ids []engine.ID, _ error) {
	chosen, err := h.chosen(ctx, &Many{Filter: filter}, &bulk{on: isParked, namedReports: true})
	if err != nil {
		return nil, err
	}
	for i := range slices.Backward(chosen) {
		id, _ := engine.ParseID(chosen[i].ID) // the engine has listed it
		ids = append(ids, id)
	}
	isChosen := engine.SetOf(ids)
	for in, err := range h.rt.Session().Operator().Invocations(ctx, engine.Query{Status: engine.StatusParked, WithoutValues: true}) {
		if err != nil {
			return nil, err
		}
		if isChosen[in.CallOf] {
			ids = append(ids, in.Request.ID)
		}
	}
	return ids, nil
}

func questionOf(in *engine.Info, d engine.Doubt) findings.Question {
	r := in.Request
	return findings.Question{Invocation: r.ID.String(), Of: wording.Call(r.Actor.Type, r.Actor.ID, r.Method), Doubt: d}
}

// doubtsOf lists the actions that can be settled, and whose names fit a pattern, which may be empty.
func doubtsOf(list []*engine.Info, step string) *SettledMany {
	out := &SettledMany{Items: []SettledKey{}}
	for _, in := range list {
		out.Trying += min(len(in.KeysInUse), 1)
		for _, d := range in.Doubts {
			if (!d.Settled || d.Unaccepted) && human.Matches(cmp.Or(step, "*"), d.Step) {
				out.Items = append(out.Items, SettledKey{Question: questionOf(in, d), State: KeyInDoubt, Why: d.Rejected, of: in})
			}
		}
	}
	return out
}

// listDoubts answers a SettleMany without a finding.
func (h *Handler) listDoubts(ctx context.Context, in *SettleMany) (*SettledMany, error) {
	list, err := h.withDoubts(ctx, in.Filter)
	if err != nil {
		return nil, err
	}
	if !in.DryRun {
		h.stopAttempts(ctx, list)
	}
	out := doubtsOf(list, "")
	questions := make([]findings.Question, len(out.Items))
	for i := range out.Items {
		if questions[i] = out.Items[i].Question; questions[i].Stopped.After(out.Asked) {
			out.Asked = questions[i].Stopped.UTC()
		}
	}
	out.CSV = findings.Form(questions)
	return out, nil
}

// stopAttempts parks some invocations, and renews their descriptions. Those show an invocation that has not stopped, so errors need no report.
func (h *Handler) stopAttempts(ctx context.Context, list []*engine.Info) {
	h.eachInOrder(list, func(op engine.Operator, in *engine.Info) {
		_ = op.Settle(ctx, in.Request.ID, engine.Settlement{})
	})
	deadline := time.Now().Add(parkWait)
	h.eachInOrder(list, func(op engine.Operator, in *engine.Info) {
		if after, err := awaitInvocation(ctx, op, in.Request.ID, deadline, hasStopped); err == nil {
			*in = after
		}
	})
}

// actorsAtOnce is the number of actors whose settlements share flushes.
const actorsAtOnce = 64

// eachInOrder calls act for each invocation with the operator of its shard. The invocations of one actor keep their order.
func (h *Handler) eachInOrder(list []*engine.Info, act func(engine.Operator, *engine.Info)) {
	byActor := map[engine.Actor][]*engine.Info{}
	for _, in := range list {
		byActor[in.Request.Actor] = append(byActor[in.Request.Actor], in)
	}
	shards, turns := shardsOf(h.rt.Session()), make(chan struct{}, actorsAtOnce)
	var acts sync.WaitGroup
	for actor, line := range byActor {
		slices.SortStableFunc(line, func(a, b *engine.Info) int { return cmp.Compare(a.Place, b.Place) })
		turns <- struct{}{}
		acts.Go(func() {
			for _, in := range line {
				act(shards[actor.Shard(len(shards))].Operator(), in)
			}
			<-turns
		})
	}
	acts.Wait()
}
