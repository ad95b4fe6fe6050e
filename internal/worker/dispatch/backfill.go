package dispatch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/cron"
)

// A backfill is a series of starts with the ids of real firings. It has no record of its own, so a repetition completes it.

// mostBackfilled bounds the firings in the range of one backfill.
const mostBackfilled = 1000

// Backfill names a range of the times of a schedule.
type Backfill struct {
	Actor       engine.Actor
	Name        string
	From, Until time.Time // Until is not part of the range
	Key         string    // if set, a repetition with this key reports the runs of the first attempt as started
	DryRun      bool      // start nothing, and return the plan
}

// Backfilled has the ids of the runs in that range, the earliest first.
type Backfilled struct {
	Started []string `json:"started"`
	Found   []string `json:"found"` // these firings had their runs already

	Unknown  []string `json:"unknown,omitempty"`  // those of Started that may have had a run before, which is purged or whose Keep is over
	Canceled []string `json:"canceled,omitempty"` // those of Found that were canceled after their code had begun
}

func (done *Backfilled) add(run string, past engine.PastFiring) {
	if past.HasRun {
		done.Found = append(done.Found, run)
	} else {
		done.Started = append(done.Started, run)
	}
	if past.HasRun && past.Canceled {
		done.Canceled = append(done.Canceled, run)
	} else if !past.HasRun && past.Unknown {
		done.Unknown = append(done.Unknown, run)
	}
}

// Backfill starts the firings of a range that have no run. Each start is committed before the next is sent, so no crash changes
// their order. With an error, the result has the firings before the failed start.
func (c *Worker) Backfill(ctx context.Context, b Backfill) (Backfilled, error) {
	done := Backfilled{Started: []string{}, Found: []string{}}
	r, err := c.Reminder(ctx, b.Actor, b.Name)
	if err != nil {
		return done, err
	}
	times, err := b.times(r, time.Now())
	if err != nil {
		return done, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("cannot backfill %q: %w", b.Name, err)}
	}
	if err := c.correctFirstMonth(ctx, r, times); err != nil {
		return done, err
	}
	plan, err := c.pastFirings(ctx, r, times)
	if err != nil {
		return done, fmt.Errorf("plan the backfill of %q: %w", b.Name, err)
	}
	if b.DryRun {
		for i, due := range times {
			done.add(engine.RunOfFiring(r.Actor, r.Name, due).ID, plan[i])
		}
		return done, nil
	}
	err = c.startFirings(ctx, &b, r, times, plan, &done)
	if n := len(done.Unknown); n > 0 {
		c.log.Warn("a backfill started firings that may have run before: Pawl cannot tell, because their runs were purged or are no longer kept",
			"workflow", r.Actor.Type, "count", n, "first", done.Unknown[0], "last", done.Unknown[n-1])
	}
	return done, err
}

// pastFirings returns what the engine knows of some times of a schedule.
func (c *Worker) pastFirings(ctx context.Context, r *engine.Reminder, times []time.Time) ([]engine.PastFiring, error) {
	q := engine.Inquiry{Subject: engine.SubjectFirings, Query: engine.Query{Type: r.Actor.Type, ID: r.Actor.ID}}
	for _, due := range times {
		q.Actors = append(q.Actors, []byte(engine.RunOfFiring(r.Actor, r.Name, due).ID))
	}
	return engine.Inquire[[]engine.PastFiring](ctx, c.Session().Operator(), q)
}

// startFirings also sends the starts for which the plan has a run, since that run may have been canceled or have lapsed meanwhile.
func (c *Worker) startFirings(ctx context.Context, b *Backfill, r *engine.Reminder, times []time.Time, plan []engine.PastFiring, done *Backfilled) error {
	ahead := 0
	for i, due := range times {
		call := firingOf(ctx, queuedBehind(*r, ahead), due)
		if b.Key != "" {
			call.Key = engine.Derive("backfill", b.Key, call.To.String()).String()
		}
		run, err := c.fire(ctx, call)
		if err != nil {
			return err
		}
		mayHaveLapsed := plan[i].HasRun && b.Key == "" // with a key, the run may be that of the first attempt
		done.add(call.To.ID, engine.PastFiring{HasRun: run.Answer == engine.StartFound, Canceled: plan[i].Canceled, Unknown: plan[i].Unknown || mayHaveLapsed})
		if r.Within > 0 && c.mayBeOpen(ctx, run) {
			ahead++
		}
	}
	return nil
}

// queuedBehind returns the reminder for a backfilled firing that follows some open runs. Unless the schedule allows overlap, the firing may wait
// for these runs, so its deadline leaves each of them its time.
func queuedBehind(r engine.Reminder, ahead int) *engine.Reminder {
	if turns := time.Duration(ahead + 1); r.Overlap != engine.OverlapAllow {
		r.Within = min(r.Within, longestWait/turns) * turns
	}
	if r.Overlap.MaySkip() {
		r.Overlap = engine.OverlapQueue
	}
	return &r
}

func (c *Worker) mayBeOpen(ctx context.Context, run Started) bool {
	if run.Answer != engine.StartFound {
		return true
	}
	in, err := c.Session().Operator().Invocation(ctx, run.ID)
	return err != nil || !in.Status.Over()
}

// times returns the times of a reminder in the range, or the reason for a refusal.
func (b *Backfill) times(r *engine.Reminder, now time.Time) ([]time.Time, error) {
	stamp := func(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
	switch {
	case !firesRuns(r):
		return nil, errors.New("only a repeating schedule of a workflow has a run for each of its times")
	case b.From.Year() < earliestYear || b.Until.IsZero():
		return nil, fmt.Errorf("the range needs a beginning and an end, from the year %d on", earliestYear)
	case b.Until.Before(b.From):
		return nil, fmt.Errorf("the range ends at %s, before its beginning at %s", stamp(b.Until), stamp(b.From))
	case b.From.After(now):
		return nil, fmt.Errorf("the range begins in the future, at %s", stamp(b.From))
	}
	times, err := timesBetween(r, b.From.Round(0), b.Until.Round(0), mostBackfilled+1)
	if i := slices.IndexFunc(times, now.Before); i >= 0 {
		return nil, fmt.Errorf("the firing at %s is in the future: end the range there", stamp(times[i]))
	}
	if len(times) > mostBackfilled {
		return nil, fmt.Errorf("the range has more than %d firings: end it at %s, and backfill the rest afterwards", mostBackfilled, stamp(times[mostBackfilled]))
	}
	return times, err
}

// timesBetween returns the first times of a repeating reminder in a range. They reach back before its first firing.
func timesBetween(r *engine.Reminder, from, until time.Time, limit int) (times []time.Time, _ error) {
	if r.ByMonths() { // months drop the fraction of a second from their beginning, and a range from that beginning has the first month
		from, until = from.Truncate(time.Second), until.Truncate(time.Second)
	}
	if r.Cron != "" {
		return cron.Between(r.Cron, r.Zone, from, until, limit)
	}
	phase := r.Due.Sub(r.Due.Truncate(r.Every)) // the distance from Due to the range need not fit a Duration
	for t := from.Truncate(r.Every).Add(phase); t.Before(until) && len(times) < limit; t = t.Add(r.Every) {
		if !t.Before(from) {
			times = append(times, t)
		}
	}
	return times, nil
}

// correctFirstMonth gives the beginning of a schedule by months, if it is among some times, the time of its real firing. That time may have a
// fraction of a second, which the expression lacks. The search follows the firing: from the reminder to its tell, and on to its run.
func (c *Worker) correctFirstMonth(ctx context.Context, r *engine.Reminder, times []time.Time) error {
	isFirst := func(t time.Time) bool { return r.ByMonths() && cron.BeginsAt(r.Cron, r.Zone, t) }
	i := slices.IndexFunc(times, isFirst)
	if i < 0 {
		return nil
	}
	if isFirst(r.Due) {
		times[i] = r.Due
		return nil
	}
	tells := engine.Query{Type: r.Actor.Type, ID: r.Actor.ID, Status: engine.StatusQueued + "," + engine.StatusRunning, WithoutValues: true}
	runs := engine.Query{Type: r.Actor.Type, Prefix: r.Actor.ID + "@" + r.Name + "@", Only: engine.KeptRuns, WithoutValues: true}
	for _, q := range []engine.Query{tells, runs} {
		for in, err := range c.Session().Operator().Invocations(ctx, q) {
			if err != nil {
				return fmt.Errorf("look for the first firing of %q: %w", r.Name, err)
			}
			if due := dueOfFiring(r, in.Request); isFirst(due) {
				times[i] = due
				return nil
			}
		}
	}
	return nil
}

// dueOfFiring returns the time of a firing of r, from its tell or from the id of its run; zero for any other request.
func dueOfFiring(r *engine.Reminder, req *engine.Request) time.Time {
	if req.Reminder == r.Name {
		return req.NotBefore
	}
	due, _ := time.Parse(time.RFC3339Nano, strings.TrimPrefix(req.Actor.ID, r.Actor.ID+"@"+r.Name+"@")) // an error gives zero
	return due
}
