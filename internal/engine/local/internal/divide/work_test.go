package divide_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
)

// leaveWork leaves unfinished work of every kind for a tenant.
func (s *shop) leaveWork(t string) {
	ctx := s.ctx
	_, err := pawl.Call(ctx, desk(t), (*Desk).Write, "once", pawl.Key("first"))
	must(s.T, err, pawl.Offer(ctx, desk(t+":offered"), "news", "early", pawl.Key("early")))
	s.pause(t + ":paused")
	s.tell(t+":caller", (*Desk).Call, t+":paused")
	s.has("Desk", t+":paused", pawl.StatusQueued)
	for i := range 10 {
		s.tell(t+":paused", (*Desk).Write, fmt.Sprint(i))
		s.tell(t+":late", (*Desk).Write, "late", pawl.After(year))
		must(s.T, pawl.Schedule(ctx, desk(t), fmt.Sprint("jubilee", i), (*Desk).Write, "jubilee", pawl.Every(year)))
	}
	s.tell(t+":broken", (*Desk).Repair, "")
	s.tell(t+":listener", (*Desk).Listen, t, pawl.Key("listen"), pawl.Within(year))
	s.tell(t+":answered", (*Desk).Listen, t)
	must(s.T, Gather.Start(ctx, t, t).Err())
	must(s.T, Long.Start(ctx, t, t).Err(), Chat.Start(ctx, t, "").Err(), Nap.Start(ctx, t, "").Err(), Manager.Start(ctx, t, t+":managed").Err(),
		Saga.Start(ctx, t, []string{t + ":saga", t + ":paused"}).Err(), pawl.Offer(ctx, Long.Ref(t), "news", "one"))
	_, err = Sale.Start(ctx, t, t+":sale").Wait(ctx)
	_, err2 := Nap.Cancel(ctx, t+":unborn", "not wanted", pawl.OrWait())
	_, err3 := pawl.Request[string](ctx, Chat.Ref(t), "say", "hello ", pawl.Key("1"))
	must(s.T, err, err2, err3, pawl.Offer(ctx, Chat.Ref(t), "say", t, pawl.Key("2")))
	impatient, end := context.WithTimeout(ctx, 50*time.Millisecond)
	defer end()
	if _, err := pawl.Request[string](impatient, Chat.Ref(t), "say", t, pawl.Key("2")); !pawl.OutcomeUnknown(err) {
		s.Fatal(err)
	}
	s.listens(t + ":answered")
	must(s.T, pawl.Answer(ctx, desk(t+":answered"), "news", "yes"))
	s.diary(t+":answered", "yes")
	s.diary(t+":first", "first")
	s.has("Desk", t+":broken", pawl.StatusParked)
	s.has("Desk", t+":saga", pawl.StatusScheduled)
	s.has("Desk", t+":managed", pawl.StatusFailed)
	s.has("nap", t, pawl.StatusRetrying)
	s.listens(t + ":listener")
	s.listens(t + ":second")
	for _, workflow := range []string{"long", "chat", "manager", "gather"} {
		s.has(workflow, t, pawl.StatusWaiting)
	}
}

// finishWork finishes that work, and returns the results.
func (s *shop) finishWork(t string) (results []string) {
	ctx, admin := s.ctx, s.Admin()
	note := func(out string, err error) {
		if errors.Is(err, context.DeadlineExceeded) {
			s.Fatal(t, results, err)
		}
		results = append(results, fmt.Sprint(out, " ", err != nil))
	}
	note(pawl.Call(ctx, desk(t), (*Desk).Write, "once", pawl.Key("first")))
	s.tell(t+":listener", (*Desk).Listen, t, pawl.Key("listen"), pawl.Within(year))
	must(s.T, pawl.Offer(ctx, desk(t+":offered"), "news", "early", pawl.Key("early")), pawl.Offer(ctx, desk(t+":offered"), "news", "last"))
	for range 4 {
		note(pawl.Call(ctx, desk(t+":offered"), (*Desk).Listen, t))
	}
	must(s.T, admin.Unpause(ctx, "Desk", t+":paused"), admin.Resume(ctx, s.has("Desk", t+":broken", pawl.StatusParked)),
		admin.TryNow(ctx, s.has("nap", t, pawl.StatusRetrying)), admin.Cancel(ctx, s.listens(t+":listener"), "enough"),
		admin.Redo(ctx, s.has("sale", t, pawl.StatusDone), "book", nil), pawl.Answer(ctx, desk(t+":second"), "news", "second"))
	for _, w := range []pawl.Workflow[string, string]{Long, Chat, Manager} {
		must(s.T, pawl.Offer(ctx, w.Ref(t), "news", "two"))
		note(w.Attach(ctx, t).Wait(ctx))
	}
	note(pawl.Request[string](ctx, Chat.Ref(t), "say", "hello ", pawl.Key("1")))
	note(pawl.Request[string](ctx, Chat.Ref(t), "say", t, pawl.Key("2")))
	note(Nap.Start(ctx, t, "").Wait(ctx))
	note(Nap.Start(ctx, t+":unborn", "").Wait(ctx))
	note(Gather.Attach(ctx, t).Wait(ctx))
	note(Saga.Attach(ctx, t).Wait(ctx))
	for _, d := range [][2]string{{":broken", "repaired"}, {":saga", "undone"}, {":paused", "undone"}, {":sale", "undone"}, {"", "undone"}} {
		note(s.diary(t+d[0], d[1]), nil)
	}
	reminders, err := pawl.Schedules(ctx, desk(t))
	note(fmt.Sprint(len(reminders)), err)
	return results
}
