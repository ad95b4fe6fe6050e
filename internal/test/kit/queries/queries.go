// Package queries lists every query of an engine, for the checks of the rule that a query fails alone.
package queries

import (
	"context"
	"errors"
	"io"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Query is one kind of query.
type Query struct {
	Name string // a method of engine.Operator or engine.Session, or an engine.Subject
	Ask  func(context.Context) error
}

var subjects = []engine.Subject{
	engine.SubjectWaits, engine.SubjectProblems, engine.SubjectCounts, engine.SubjectActors, engine.SubjectStats, engine.SubjectTotals,
	engine.SubjectHistory, engine.SubjectStory, engine.SubjectSteps, engine.SubjectValue, engine.SubjectUndos, engine.SubjectReach, engine.SubjectRemains,
	engine.SubjectSearch,
	engine.SubjectRetention, engine.SubjectIndexes, engine.SubjectIndexed, engine.SubjectActor, engine.SubjectSchedules, engine.SubjectReminders,
	engine.SubjectFirings, engine.SubjectLimits, engine.SubjectReleases, engine.SubjectWorkflows, engine.SubjectSaved, engine.SubjectMembers, engine.SubjectUses,
}

// FarTimes are at or beyond the limits of the journal, of JSON and of Go.
var FarTimes = []time.Time{
	time.Unix(1_800_000_000_000, 0), // milliseconds for seconds
	time.Date(9999, 12, 31, 23, 59, 59, 0, time.FixedZone("", -3600)),
	time.Unix(0, math.MaxInt64),
	time.Unix(1<<62, 0),
}

// About returns the queries about an invocation and its actor, and those about the whole application.
func About(s engine.Session, id engine.ID, a engine.Actor) []Query {
	op := s.Operator()
	all := append(ofState(s, a), []Query{
		list(op, "Invocations", engine.Query{}),
		list(op, "Invocations of kept runs", engine.Query{Only: engine.KeptRuns, WithoutValues: true}),
		list(op, "Invocations by label", engine.Query{Labels: "customer=ann"}),
		list(op, "Invocations in order", engine.Query{Order: engine.OrderLongest, Limit: 3}),
		list(op, "Invocations of all times", engine.Query{Since: time.Unix(-1<<40, 0), Until: FarTimes[0], By: engine.TimeOfCreation}),
		{"Invocation", func(ctx context.Context) error { return errorOf(op.Invocation(ctx, id)) }},
		{"PlanRedo", func(ctx context.Context) error { return errorOf(op.PlanRedo(ctx, id, "")) }},
		{"Holders", func(ctx context.Context) error { return errorOf(op.Holders(ctx, a)) }},
		{"Stats", func(ctx context.Context) error { return errorOf(op.Stats(ctx)) }},
		{"Tail", func(ctx context.Context) error { return readEvents(ctx, s, a) }},
		questions(op, "Questions", engine.AskQuery{}),
		questions(op, "Questions for offers", engine.AskQuery{Offers: true}),
	}...)
	for _, subject := range subjects {
		q := engine.Inquiry{
			Subject: subject, Invocation: id, Invocations: []engine.ID{id}, Actors: [][]byte{[]byte(a.ID)}, Window: time.Minute, All: true,
			Query: engine.Query{Type: a.Type, ID: a.ID, Until: FarTimes[0], Limit: 10},
		}
		if subject == engine.SubjectSearch {
			q.Query.Key = a.ID
		}
		all = append(all, Query{string(subject), func(ctx context.Context) error { return errorOf(op.Report(ctx, q)) }})
	}
	return all
}

func ofState(s engine.Session, a engine.Actor) []Query {
	op := s.Operator()
	return []Query{
		{"Types", func(ctx context.Context) error { return errorOf(op.Types(ctx)) }},
		{"Actors", func(ctx context.Context) error { return errorOf(op.Actors(ctx, a.Type, "", 10)) }},
		{"Maps", func(ctx context.Context) error { return errorOf(op.Maps(ctx, a)) }},
		{"Find", func(ctx context.Context) error { return errorOf(op.Find(ctx, engine.Search{Type: a.Type, Index: "n"})) }},
		{"Load", func(ctx context.Context) error { return errorOf(s.Load(ctx, a)) }},
		{"Scan", func(ctx context.Context) error { return errorOf(s.Scan(ctx, a, "m", "", 10)) }},
		{"Reminders", func(ctx context.Context) error { return errorOf(s.Reminders(ctx, a)) }},
		{"Changes", func(ctx context.Context) error { return errorOf(s.Changes(ctx, &engine.Seen{Actor: a})) }},
		{"Lookup", func(ctx context.Context) error {
			_, _, err := s.Lookup(ctx, a, engine.Key{Field: "n"})
			return err
		}},
	}
}

func errorOf[T any](_ T, err error) error { return err }

func list(op engine.Operator, name string, q engine.Query) Query {
	return Query{name, func(ctx context.Context) error {
		for _, err := range op.Invocations(ctx, q) {
			if err != nil {
				return err
			}
		}
		return nil
	}}
}

func questions(op engine.Operator, name string, q engine.AskQuery) Query {
	return Query{name, func(ctx context.Context) error {
		_, _, err := op.Questions(ctx, q)
		return err
	}}
}

// readEvents reads the events that are committed in the log of an actor.
func readEvents(ctx context.Context, s engine.Session, a engine.Actor) error {
	if all, isSharded := s.(engine.Sharded); isSharded {
		s = all.Shards()[a.Shard(len(all.Shards()))]
	}
	op := s.Operator()
	stats, err := op.Stats(ctx)
	if err != nil {
		return err
	}
	t, err := op.Tail(ctx, 0, engine.EventFilter{Until: stats.Committed, Values: true})
	if err != nil {
		return err
	}
	defer t.Close()
	for err == nil {
		_, err = t.Next(ctx)
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
