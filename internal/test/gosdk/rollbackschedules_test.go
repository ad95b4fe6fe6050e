package gosdk

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// canaryStory has v1, which never restarts, and the canary v2. Both declare the schedules "report" and "default" at their start.
type canaryStory struct {
	w      *pawltest.World
	v1, v2 *pawltest.Component

	isUp, isBarred, isRolledBack, isCurrent bool                     // of v2
	want                                    map[string]time.Duration // the period of each schedule
}

func (s *canaryStory) set(by *pawltest.Component, name string, every time.Duration) {
	wantNoError(s.w, pawl.Schedule(by.App().Context(s.w.Context()), pawl.Actor[*releaseClerk]("a"), name, (*releaseClerk).Serve, 0, pawl.Every(every)))
	s.want[name] = every
}

func (s *canaryStory) startCanary() {
	s.v2, s.isUp = deployClerks(s.w, "v2"), true
	s.set(s.v2, "report", 2*day)
	s.set(s.v2, "only in v2", 2*day)
}

// step makes a random change, and returns its name.
func (s *canaryStory) step(r *rand.Rand) string {
	admin, ctx := s.w.Admin(), s.w.Context()
	switch n := r.IntN(6); {
	case n == 0:
		wantNoError(s.w, admin.UseRelease(ctx, "v1"))
		s.isRolledBack = true
		return "use v1"
	case !s.isUp:
		s.startCanary()
		return "start v2"
	case n == 1:
		wantNoError(s.w, admin.UseRelease(ctx, "v2"))
		s.isRolledBack, s.isBarred, s.isCurrent = false, false, true
		return "use v2"
	case n == 2:
		wantNoError(s.w, admin.Bar(ctx, "v2"))
		s.isBarred = true
		return "bar v2"
	case n == 3:
		s.v2.Drain()
		s.isUp = false
		return "stop v2"
	}
	s.set([]*pawltest.Component{s.v1, s.v2}[r.IntN(2)], []string{"tenant", "default"}[r.IntN(2)], 3*day+time.Duration(r.Int64N(int64(day))))
	return "a tenant sets a schedule"
}

func TestDeclaredSchedulesFollowRandomRollBacks(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				s := &canaryStory{w: w, v1: deployClerks(w, "v1"), want: map[string]time.Duration{}}
				s.set(s.v1, "report", day)
				s.set(s.v1, "default", day)
				s.startCanary()
				s.set(s.v2, "default", day)
				w.Advance(time.Hour)
				var story []string
				for r := rand.New(rand.NewPCG(seed, 0)); len(story) < 12; {
					story = append(story, s.step(r))
					w.Advance([]time.Duration{15 * time.Second, 5 * time.Minute}[r.IntN(2)])
					s.check(story)
				}
			})
		})
	}
}

func (s *canaryStory) check(story []string) {
	if s.want["report"] = day; !s.isBarred && !s.isRolledBack && (s.isUp || s.isCurrent) {
		s.want["report"] = 2 * day
	}
	list, err := pawl.Schedules(s.w.Context(), pawl.Actor[*releaseClerk]("a"))
	got := map[string]time.Duration{}
	for _, r := range list {
		got[r.Name] = r.Every
	}
	if fmt.Sprint(got) != fmt.Sprint(s.want) {
		s.w.Fatalf("after %q the schedules are %v, %v; want %v", story, got, err, s.want)
	}
}
