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
	Repeat      bool      // also start the firings that may have run before; otherwise they make the backfill fail
	DryRun      bool      // start nothing, and return the plan
}

// Backfilled has the ids of the runs in that range, the earliest first.
type Backfilled struct {
	Started []string `json:"started"`
	Found   []string `json:"found"` // these firings had their runs already

	Unknown  []string `json:"unknown,omitempty"`  // those of Started that may have run before: see Backfill.Repeat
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
	if err := b.refuseRepetition(times, plan); err != nil {
		return done, err
	}
	err = c.startFirings(ctx, &b, r, times, plan, &done)
	return done, err
}

// pastFirings returns what the engine knows of some times of a schedule, once that is committed.
func (c *Worker) pastFirings(ctx context.Context, r *engine.Reminder, times []time.Time) ([]engine.PastFiring, error) {
	s, q := c.Session(), engine.Inquiry{Subject: engine.SubjectFirings, Query: engine.Query{Type: r.Actor.Type, ID: r.Actor.ID}}
	for _, due := range times {
		q.Actors = append(q.Actors, []byte(engine.RunOfFiring(r.Actor, r.Name, due).ID))
	}
	plan, err := engine.Inquire[[]engine.PastFiring](ctx, s.Operator(), q)
	if err != nil {
		return nil, err
	}
	for i := range plan { // the runs of the former times have other ids
		plan[i].Unknown = plan[i].Unknown || !plan[i].HasRun && times[i].Before(r.Retimed)
	}
	return plan, s.Wait(ctx, s.Last())
}

// refuseRepetition returns an error if the plan has firings that may have run, and the backfill is not told to repeat them.
func (b *Backfill) refuseRepetition(times []time.Time, plan []engine.PastFiring) error {
	var unknown []time.Time
	for i, past := range plan {
		if past.Unknown {
			unknown = append(unknown, times[i])
		}
	}
	if b.Repeat || unknown == nil {
		return nil
	}
	return &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf(
		"the backfill of %q started nothing, because %d firing(s) may have run before, the first at %s and the last at %s: their runs are no longer kept, "+
			"or the schedule had other times then. Choose a range without them, or run them again with the option repeat",
		b.Name, len(unknown), stampOfFiring(unknown[0]), stampOfFiring(unknown[len(unknown)-1]))}
}

func stampOfFiring(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// startFirings sends no start for a run of the plan, since that run may lapse meanwhile, and the start would then repeat it.
func (c *Worker) startFirings(ctx context.Context, b *Backfill, r *engine.Reminder, times []time.Time, plan []engine.PastFiring, done *Backfilled) error {
	ahead := 0
	for i, due := range times {
		call, past := firingOf(ctx, queuedBehind(*r, ahead), due), plan[i]
		if b.Key != "" {
			call.Key = engine.Derive("backfill", b.Key, call.To.String()).String()
		}
		switch {
		case !past.HasRun:
			run, err := c.fire(ctx, call)
			if err != nil {
				return err
			}
			past.HasRun, past.IsOpen = run.Answer == engine.StartFound, true
		case b.Key != "" && past.StartToken == engine.StartToken(call.Key): // the first attempt has started it
			past.HasRun = false
		}
		if done.add(call.To.ID, past); past.IsOpen {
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

// times returns the times of a reminder in the range, or the reason for a refusal.
func (b *Backfill) times(r *engine.Reminder, now time.Time) ([]time.Time, error) {
	switch {
	case !firesRuns(r):
		return nil, errors.New("only a repeating schedule of a workflow has a run for each of its times")
	case b.From.Year() < earliestYear || b.Until.IsZero():
		return nil, fmt.Errorf("the range needs a beginning and an end, from the year %d on", earliestYear)
	case b.Until.Before(b.From):
		return nil, fmt.Errorf("the range ends at %s, before its beginning at %s", stampOfFiring(b.Until), stampOfFiring(b.From))
	case b.From.After(now):
		return nil, fmt.Errorf("the range begins in the future, at %s", stampOfFiring(b.From))
	}
	times, err := timesBetween(r, b.From.Round(0), b.Until.Round(0), mostBackfilled+1)
	if i := slices.IndexFunc(times, now.Before); i >= 0 {
		return nil, fmt.Errorf("the firing at %s is in the future: end the range there", stampOfFiring(times[i]))
	}
	if len(times) > mostBackfilled {
		return nil, fmt.Errorf("the range has more than %d firings: end it at %s, and backfill the rest afterwards", mostBackfilled, stampOfFiring(times[mostBackfilled]))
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
