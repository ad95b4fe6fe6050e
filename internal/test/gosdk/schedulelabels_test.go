package gosdk

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestALabelReachesExistingSchedules(t *testing.T) {
	inMailRoom(t, func(m *mailRoom) {
		set := func(ctx context.Context, tenant string) {
			m.must(pawl.Schedule(ctx, digestMail.Ref(tenant), "s", digestMail.Run, 20*time.Hour, pawl.Every(time.Hour)))
		}
		tenants := []string{"acme", "bolt", "cork"}
		for _, tenant := range tenants {
			set(m.Context(), tenant)
		}
		m.Advance(30 * time.Minute)
		for _, tenant := range tenants {
			set(pawl.WithLabel(m.Context(), "tenant", tenant), tenant)
		}
		m.Crash()
		m.Advance(31 * time.Minute)
		for _, tenant := range tenants {
			m.must(pawl.Unschedule(m.Context(), digestMail.Ref(tenant), "s"))
		}
		m.hasSent(1, 1, 1) // side by side, and at the time that the first declaration has set
	}, pawl.LimitRuns(pawl.Limit{Name: "mails", Share: "tenant", Each: 1}))
}

// labelWatch has an hourly schedule whose runs note their labels.
type labelWatch struct {
	*pawltest.World
	mu   sync.Mutex
	last map[string]string
}

const labeled pawl.Workflow[pawl.None, pawl.None] = "labeled"

func (l *labelWatch) deploy(version string) *pawltest.Component {
	return deploy(l.World, version, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, labeled, func(ctx context.Context, none pawl.None) (pawl.None, error) {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.last = maps.Collect(pawl.Labels(ctx))
			return none, nil
		})
	})
}

// set sets the schedule with labels, which are pairs of a key and a value.
func (l *labelWatch) set(by *pawltest.Component, labels ...string) {
	ctx := by.App().Context(l.Context())
	for pair := range slices.Chunk(labels, 2) {
		ctx = pawl.WithLabel(ctx, pair[0], pair[1])
	}
	wantNoError(l.World, pawl.Schedule(ctx, labeled.Ref("acme"), "s", labeled.Run, pawl.None{}, pawl.Every(time.Hour)))
}

func (l *labelWatch) firesWith(want string) {
	l.Helper()
	l.Advance(2 * time.Hour)
	l.mu.Lock()
	defer l.mu.Unlock()
	if got := fmt.Sprint(l.last); got != "map["+want+"]" {
		l.Fatalf("a firing has the labels %s, want %s", got, want)
	}
}

func TestSettingAScheduleAgainChangesOnlyTheGivenLabels(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		l := &labelWatch{World: w}
		app := l.deploy("")
		l.set(app, "tenant", "acme", "plan", "free", "traceparent", "first")
		l.set(app, "traceparent", "second")
		l.firesWith("plan:free tenant:acme traceparent:first")
		l.set(app, "plan", "paid", "region", "eu", "traceparent", "third")
		l.firesWith("plan:paid region:eu tenant:acme traceparent:first")
	})
}

func TestDeclaredLabelsFollowTheLeadingRelease(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		l := &labelWatch{World: w}
		use := func(version string) { wantNoError(w, w.Admin().UseRelease(w.Context(), version)) }
		v1 := l.deploy("v1")
		l.set(v1, "plan", "free")
		v2 := l.deploy("v2")
		l.set(v2, "plan", "paid", "tenant", "acme")
		l.firesWith("plan:paid tenant:acme")

		v1.Kill()
		v1.Restart()
		l.set(v1, "plan", "free")
		l.firesWith("plan:paid tenant:acme")

		use("v1")
		l.firesWith("plan:free tenant:acme")
		use("v2")
		l.firesWith("plan:paid tenant:acme")

		l.set(v1, "plan", "gold") // long after its start, so a user has asked for that
		l.firesWith("plan:gold tenant:acme")
		use("v1")
		l.firesWith("plan:gold tenant:acme")
	})
}

func TestNewLabelsLetNoFiringsPileUp(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		deployClerks(w, "v1")
		clerk, admin := pawl.Actor[*releaseClerk]("a"), w.Admin()
		wantNoError(w, admin.Pause(w.Context(), "releaseClerk", "a"))
		for request := range 5 {
			wantNoError(w, pawl.Schedule(pawl.WithLabel(w.Context(), "request", fmt.Sprint(request)), clerk, "s", (*releaseClerk).Serve, 0, pawl.Every(time.Hour)))
			w.Advance(61 * time.Minute)
		}
		wantNoError(w, admin.Unpause(w.Context(), "releaseClerk", "a"))
		w.Settle()
		if got, err := pawl.Call(w.Context(), clerk, (*releaseClerk).Look, 0); got.Calls != 1 || err != nil {
			w.Errorf("the actor has got %+v, %v; want one firing", got, err)
		}
		wantNoError(w, pawl.Unschedule(w.Context(), clerk, "s"))
	})
}
