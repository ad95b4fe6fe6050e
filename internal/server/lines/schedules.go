package lines

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// actsOnSchedule reports whether an op operate changes or fires a schedule.
func (m *Message) actsOnSchedule() bool {
	return m.Name == "pause_schedule" || m.Name == "trigger_schedule" || m.Name == "backfill_schedule"
}

// scheduleFilter selects the schedules of one actor, or a page of those of a type.
type scheduleFilter struct {
	Type   string  `json:"type"`
	ID     *string `json:"id"`
	Cursor string  `json:"cursor"`
}

type listedSchedule struct {
	ID      string    `json:"id"`
	Name    string    `json:"name"`
	Paused  bool      `json:"paused"`
	Next    time.Time `json:"next,omitzero"`
	Last    time.Time `json:"last,omitzero"`
	Every   float64   `json:"every,omitempty"` // in seconds, as Within
	Cron    string    `json:"cron,omitempty"`
	Zone    string    `json:"zone,omitempty"`
	Overlap string    `json:"overlap"`
	Within  float64   `json:"within,omitempty"`
}

type schedulePage struct {
	Schedules []listedSchedule `json:"schedules"`
	Next      string           `json:"next,omitempty"`
}

func listSchedules(ctx context.Context, c *dispatch.Worker, f *scheduleFilter) (_ any, err error) {
	page := schedulePage{Schedules: []listedSchedule{}}
	var list []engine.Reminder
	if s := c.Session(); f.ID == nil {
		list, page.Next, err = c.PageOfReminders(ctx, f.Type, f.Cursor, dispatch.RemindersPerPage)
	} else if list, err = s.Reminders(ctx, engine.Actor{Type: f.Type, ID: *f.ID}); err == nil {
		err = s.Wait(ctx, s.Last())
	}
	for _, r := range list {
		page.Schedules = append(page.Schedules, listedSchedule{
			ID: r.Actor.ID, Name: r.Name, Paused: r.Paused, Next: r.Next().UTC(), Last: r.Last.UTC(),
			Every: r.Every.Seconds(), Cron: r.Cron, Zone: r.Zone, Overlap: r.Overlap.FullName(), Within: r.Within.Seconds(),
		})
	}
	return page, err
}

// scheduleName names a schedule.
type scheduleName struct {
	To   [2]string `json:"to"`
	Name string    `json:"name"`
}

func (s *scheduleName) actor() engine.Actor { return engine.Actor{Type: s.To[0], ID: s.To[1]} }

type pauseInput struct {
	scheduleName
	Paused bool `json:"paused"`
}

func pauseSchedule(ctx context.Context, c *dispatch.Worker, in *pauseInput) (any, error) {
	return nil, c.Session().Operator().PauseReminder(ctx, in.actor(), in.Name, in.Paused)
}

type triggerInput struct {
	scheduleName
	Key string `json:"key"`
}

func triggerSchedule(ctx context.Context, c *dispatch.Worker, in *triggerInput) (any, error) {
	if in.Key == "" { // the next connection would fire again
		return nil, errorf(engine.ErrBadPayload, "the key of a trigger is empty")
	}
	fired, err := c.Trigger(ctx, in.actor(), in.Name, in.Key)
	return fired.Run, err
}

type backfillInput struct {
	triggerInput
	From   time.Time `json:"from"`
	Until  time.Time `json:"until"`
	Repeat bool      `json:"repeat"`
}

func backfillSchedule(ctx context.Context, c *dispatch.Worker, in *backfillInput) (any, error) {
	done, err := c.Backfill(ctx, dispatch.Backfill{Actor: in.actor(), Name: in.Name, From: in.From, Until: in.Until, Key: in.Key, Repeat: in.Repeat})
	return dispatch.Backfilled{Started: done.Started, Found: done.Found}, err // the protocol has these two lists
}
