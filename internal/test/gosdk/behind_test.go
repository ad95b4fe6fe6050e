package gosdk

import (
	"context"
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/pawltest"
)

// turnstile takes the time that each request names.
type turnstile struct{}

func (*turnstile) Pass(ctx context.Context, d time.Duration) (pawl.None, error) {
	return pawl.Act(ctx, "pass", func(context.Context) (pawl.None, error) { time.Sleep(d); return pawl.None{}, nil }) //nolint:forbidigo // virtual time
}

func (t *turnstile) PassLimited(ctx context.Context, d time.Duration) (pawl.None, error) {
	return t.Pass(ctx, d)
}

// entrance is a world with turnstiles.
type entrance struct {
	*pawltest.World
	host *pawltest.Component
}

func atEntrance(t *testing.T, scenario func(entrance)) {
	pawltest.Run(t, func(w *pawltest.World) {
		scenario(entrance{w, w.Host(func(app *pawl.App) {
			pawl.Register[turnstile](app, pawl.Limited((*turnstile).PassLimited, pawl.Limit{Name: "slow", Rate: 1, Per: time.Second}))
		})})
	})
}

func (e entrance) tell(id string, n int, each time.Duration, opts ...pawl.TellOption) {
	for range n {
		wantNoError(e.World, pawl.Tell(e.Context(), pawl.Actor[*turnstile](id), (*turnstile).Pass, each, opts...))
	}
}

func (e entrance) behind() []report.Problem {
	var problems struct{ Behind []report.Problem }
	askConsole(e.World, e.host, "/v1/problems", &problems)
	return problems.Behind
}

// staysCalm looks at the problems for a time.
func (e entrance) staysCalm(d time.Duration) {
	e.Helper()
	for range d / (2 * time.Second) {
		if e.Advance(2 * time.Second); len(e.behind()) > 0 {
			e.Fatalf("a false alarm: %+v", e.behind()[0])
		}
	}
}

func TestAnActorThatFallsBehindIsAProblem(t *testing.T) {
	atEntrance(t, func(e entrance) {
		for second := range 60 {
			if second%10 == 0 { // as the engine does by itself, except in a test
				e.behind()
			}
			e.tell("hot", 3, time.Second)
			e.tell("warm", 2, time.Second)
			e.tell("calm", 1, time.Second/2)
			e.Advance(time.Second)
		}
		behind := e.behind()
		want := regexp.MustCompile(`^turnstile/hot falls behind: 1[12]\d requests wait, the oldest for (39|40|41)s, and the queue grows by about 1[12]\d a minute$`)
		if len(behind) != 1 || !want.MatchString(behind[0].Error) || fmt.Sprint(behind[0].Actors) != "[hot warm]" || behind[0].Count < 170 {
			e.Fatalf("the problems are %+v", behind)
		}
		for range 7 {
			e.behind()
			e.Advance(10 * time.Second)
		}
		if behind = e.behind(); len(behind) != 1 || !regexp.MustCompile(`queue shrinks by about [56]\d a minute$`).MatchString(behind[0].Error) {
			e.Fatalf("after the load, the problems are %+v", behind)
		}
		e.Advance(time.Minute)
		e.staysCalm(10 * time.Second)
	})
}

func TestOtherWaitsAreNoActorThatFallsBehind(t *testing.T) {
	for name, scenario := range map[string]func(entrance){
		"a burst":        func(e entrance) { e.tell("a", 100, 250*time.Millisecond) },
		"a few slow":     func(e entrance) { e.tell("a", 5, 20*time.Second) },
		"one long":       func(e entrance) { e.tell("a", 1, 55*time.Second); e.tell("a", 50, 200*time.Millisecond) },
		"delayed tells":  func(e entrance) { e.tell("a", 100, 200*time.Millisecond, pawl.After(time.Minute)) },
		"many reminders": entrance.scheduleMany,
		"a pause": func(e entrance) {
			wantNoError(e.World, e.Admin().Pause(e.Context(), "turnstile", "a"))
			e.tell("a", 100, 150*time.Millisecond)
			e.staysCalm(2 * time.Minute)
			wantNoError(e.World, e.Admin().Unpause(e.Context(), "turnstile", "a"))
		},
		"a limit": func(e entrance) {
			for range 110 {
				wantNoError(e.World, pawl.Tell(e.Context(), pawl.Actor[*turnstile]("a"), (*turnstile).PassLimited, 10*time.Millisecond))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			atEntrance(t, func(e entrance) {
				scenario(e)
				e.staysCalm(2 * time.Minute)
			})
		})
	}
}

func (e entrance) scheduleMany() {
	for n := range 30 {
		wantNoError(e.World, pawl.Schedule(e.Context(), pawl.Actor[*turnstile]("a"), fmt.Sprint("r", n), (*turnstile).Pass, 500*time.Millisecond, pawl.Every(30*time.Second)))
	}
}
