package shards

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// rule answers an inquiry from the shards.
type rule func(o operator, ctx context.Context, q engine.Inquiry) ([]byte, error)

var rules = map[engine.Subject]rule{
	engine.SubjectProblems:  operator.view,
	engine.SubjectStats:     operator.view,
	engine.SubjectTotals:    operator.view,
	engine.SubjectUndos:     operator.merged,
	engine.SubjectReach:     operator.merged,
	engine.SubjectSearch:    operator.view,
	engine.SubjectRetention: operator.merged,
	engine.SubjectIndexes:   operator.view,
	engine.SubjectReleases:  operator.releases,
	engine.SubjectWorkflows: operator.view,
	engine.SubjectUses:      operator.merged,
	engine.SubjectCounts:    operator.view,
	engine.SubjectActors:    operator.view,
	engine.SubjectReminders: operator.merged,
	engine.SubjectSchedules: operator.view,
	engine.SubjectHistory:   operator.ofInvocation,
	engine.SubjectSteps:     operator.ofInvocation,
	engine.SubjectValue:     operator.ofInvocation,
	engine.SubjectSaved:     operator.ofInvocation,
	engine.SubjectActor:     operator.ofActor,
	engine.SubjectFirings:   operator.ofActor, // the runs of a schedule are in the group of its actor
	engine.SubjectStory:     operator.story,
	engine.SubjectMembers:   operator.ofLead, // a worker joins each shard
	engine.SubjectWaits:     operator.waits,
	engine.SubjectLimits:    operator.limits,
	engine.SubjectIndexed:   operator.indexed,
	engine.SubjectErasure:   operator.erase,
	engine.SubjectRemains:   operator.remains,
}

func (o operator) Report(ctx context.Context, q engine.Inquiry) (_ []byte, err error) {
	defer failOnPanic(&err)
	answer := rules[q.Subject]
	if answer == nil {
		return nil, &engine.Error{Code: engine.ErrNoMethod, Err: fmt.Errorf("the engine has no report %q: upgrade its process", q.Subject)}
	}
	return answer(o, ctx, q)
}

// part returns a function that gets the part of a shard.
func (o operator) part(q engine.Inquiry) func(context.Context, int) ([]byte, error) {
	q.Part = true
	return func(ctx context.Context, shard int) ([]byte, error) { return o.at(shard).Report(ctx, q) }
}

// merged needs each shard, since decisions follow from its report.
func (o operator) merged(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	parts, err := askEach(ctx, o.all(), unlessAway(o, o.part(q)))
	if err != nil {
		return nil, err
	}
	return report.Merge(&q, parts)
}

// view may have gaps.
func (o operator) view(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	shards := o.all()
	if q.Subject == engine.SubjectCounts || q.Subject == engine.SubjectActors || q.Subject == engine.SubjectSchedules {
		shards = o.having(q.Query.ID, q.Query.Prefix)
	}
	parts, err := askAvailable(ctx, o, shards, o.part(q))
	if err != nil {
		return nil, err
	}
	return report.Merge(&q, slices.DeleteFunc(parts, isMissing))
}

// releases may have gaps. Then each release has a summary, since an empty one says that no run needs the release.
func (o operator) releases(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	b, err := o.view(ctx, q)
	var missing []string
	for _, shard := range o.all() {
		if engine.GapsOf(ctx).Has(shard) {
			missing = append(missing, strconv.Itoa(shard))
		}
	}
	if err != nil || missing == nil {
		return b, err
	}
	var all report.Releases
	if err := json.Unmarshal(b, &all); err != nil {
		return nil, fmt.Errorf("read the merged releases: %w", err)
	}
	for i := range all.Items {
		r := &all.Items[i]
		r.CanGo = false
		subject := cmp.Or(r.Version, "the code without a version")
		if r.Summary != "" {
			subject = r.Summary + ", and"
		}
		r.Summary = fmt.Sprintf("%s may be needed by runs in the shards that do not answer (%s)", subject, strings.Join(missing, ", "))
	}
	return json.Marshal(&all)
}

func isMissing(part []byte) bool { return part == nil }

// ofShard returns the report of one shard.
func (o operator) ofShard(ctx context.Context, shard int, q engine.Inquiry) ([]byte, error) {
	b, err := unlessAway(o, func(ctx context.Context, shard int) ([]byte, error) { return o.at(shard).Report(ctx, q) })(ctx, shard)
	return b, ofShard(shard, err)
}

func (o operator) ofInvocation(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	return askOwner(ctx, o, q.Invocation, func(ctx context.Context, op engine.Operator) ([]byte, error) { return op.Report(ctx, q) })
}

func (o operator) ofActor(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	return o.ofShard(ctx, o.shardOf(q.Query.ID), q)
}

// ofLead returns a report that each shard has.
func (o operator) ofLead(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	shard := o.lead
	if engine.GapsOf(ctx) != nil && o.away(shard) {
		shard = max(0, slices.IndexFunc(o.all(), func(shard int) bool { return !o.away(shard) }))
	}
	return o.ofShard(ctx, shard, q)
}

// story does not follow a message into another shard.
func (o operator) story(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	if q.Invocation.IsZero() {
		return o.ofActor(ctx, q)
	}
	return o.ofInvocation(ctx, q)
}

// waits leaves a shard out of a picture of the past if its leader has opened the engine since then.
func (o operator) waits(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	var lacking atomic.Pointer[error]
	parts, err := askAvailable(ctx, o, o.all(), func(ctx context.Context, shard int) ([]byte, error) {
		part, err := o.part(q)(ctx, shard)
		if isNotFound(err) {
			lacking.Store(&err)
			return nil, nil
		}
		return part, err
	})
	if err != nil {
		return nil, err
	}
	if parts = slices.DeleteFunc(parts, isMissing); len(parts) == 0 {
		return nil, *lacking.Load()
	}
	merged, err := report.Merge(&q, parts)
	if err != nil || !q.At.IsZero() {
		return merged, err
	}
	return o.explainLimits(ctx, merged)
}

func (o operator) indexed(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	ids := make([][][]byte, len(o.sessions))
	for _, id := range q.Actors {
		shard := o.shardOf(string(id))
		ids[shard] = append(ids[shard], id)
	}
	parts, err := askEach(ctx, o.all(), func(ctx context.Context, shard int) ([]json.RawMessage, error) {
		if ids[shard] == nil {
			return nil, nil
		}
		return engine.Inquire[[]json.RawMessage](ctx, o.at(shard), engine.Inquiry{Subject: q.Subject, Query: q.Query, Actors: ids[shard]})
	})
	if err != nil {
		return nil, err
	}
	all := make([]json.RawMessage, len(q.Actors))
	for i, id := range q.Actors {
		shard := o.shardOf(string(id))
		all[i], parts[shard] = parts[shard][0], parts[shard][1:]
	}
	return json.Marshal(all)
}

// Stats has sums, also of the positions and the epochs: they grow with each record and each take-over, but are no place in a log.
func (o operator) Stats(ctx context.Context) (engine.Stats, error) {
	parts, err := askAvailable(ctx, o, o.all(), func(ctx context.Context, shard int) (engine.Stats, error) { return o.at(shard).Stats(ctx) })
	if err != nil {
		return engine.Stats{}, err
	}
	sum, sessionOf := engine.Stats{Live: map[uint64]int{}}, map[string]uint64{}
	for _, m := range o.sessions[o.lead].Members().All() {
		sessionOf[m.Name] = m.Session
	}
	for shard, p := range parts {
		if engine.GapsOf(ctx).Has(shard) {
			p = engine.Stats{Findings: []engine.Finding{engine.Found("shards", engine.Warning, "%v", errAway.Err)}}
		}
		sum.Durability, sum.Encrypted = cmp.Or(sum.Durability, p.Durability), sum.Encrypted || p.Encrypted
		sum.InFlow, sum.Scheduled, sum.Parked = sum.InFlow+p.InFlow, sum.Scheduled+p.Scheduled, sum.Parked+p.Parked
		sum.Reminders, sum.Questions, sum.Paused = sum.Reminders+p.Reminders, sum.Questions+p.Questions, append(sum.Paused, p.Paused...)
		sum.Last, sum.Committed, sum.Epoch = sum.Last+p.Last, sum.Committed+p.Committed, sum.Epoch+p.Epoch
		sum.JournalBytes, sum.Records = sum.JournalBytes+p.JournalBytes, sum.Records+p.Records
		for _, m := range o.sessions[shard].Members().All() { // a worker has another number in each shard
			if session, ok := sessionOf[m.Name]; ok {
				sum.Live[session] += p.Live[m.Session]
				if slices.Contains(p.Relayed, m.Session) {
					sum.Relayed = append(sum.Relayed, session)
				}
			}
		}
		for _, f := range p.Findings {
			f.Says = fmt.Sprintf("shard %d: %s", shard, f.Says)
			sum.Findings = append(sum.Findings, f)
		}
	}
	slices.SortFunc(sum.Paused, compareActors)
	slices.Sort(sum.Relayed)
	sum.Relayed = slices.Compact(sum.Relayed)
	return sum, nil
}
