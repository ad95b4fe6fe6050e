//go:build packages

package conformance_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// serveOn starts the servers of an engine until the test ends, and waits for their leader.
func serveOn(t *testing.T, e *servers.Fleet) *servers.Servers {
	t.Helper()
	s, err := e.Serve(rig.Pawl(t), "conformance", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() }) // it only writes a log
	if _, err := s.Leader(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

// TestSDKsOnManyHosts runs every case of both clients on each engine for many hosts, and checks
// the trace. Where a worker can keep the engine, the cases also run without pawl serve.
func TestSDKsOnManyHosts(t *testing.T) {
	t.Parallel()
	for _, name := range servers.FleetNames() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := rig.Fleet(t, name)
			servers := serveOn(t, e)
			t.Run("JavaScript", func(t *testing.T) {
				rig.NPM(t, jsDir(t))
				app := (&town{t: t, w: rig.NewWitness(t), url: servers.URL}).cases()
				leader, err := servers.Leader(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				servers.Kill(leader)
				if got := post(t, app, "/actor/Echo/later/call/value", `[7]`); got != (answer{200, `{"value":7}`}) {
					t.Errorf("after the death of the keeper: %+v", got)
				}
			})
			t.Run("Python", func(t *testing.T) { pythonCases(t, "--engine", servers.URL) })
			servers.Close()
			if report, err := check.File(servers.Trace, check.Options{}); err != nil || report.Records == 0 {
				t.Errorf("the trace, with %d records: %v", report.Records, err)
			}
			if e.URL != nil {
				t.Run("pawl run is the keeper", func(t *testing.T) {
					_, app := alone(t, rig.NewWitness(t), "--app", "alone", "--engine", e.URL("alone"))
					runCases(t, app)
				})
			}
		})
	}
}

// TestPausedPairEnds: a pair is suspended until its actor has moved. Its engine would let it join again, and its
// tell and its reminder would then overwrite those of the newer attempt.
func TestPausedPairEnds(t *testing.T) {
	t.Parallel()
	e := rig.Fleet(t, "postgres")
	serveOn(t, e)
	rig.NPM(t, jsDir(t))
	n := &town{t: t, w: rig.NewWitness(t), url: e.URL("conformance")}
	paused, old := n.pair("paused", "Slow")
	_, front := n.pair("front", "Echo")
	id := promise(t, front, "/actor/Slow/s/call/announce", `["s"]`)
	n.w.Notes("s", 1)
	paused.Apply(system.Pause)
	_, next := n.pair("next", "Slow")
	n.w.Notes("s", 2)
	n.w.Open(fmt.Sprint("s/", next.PID))
	if got := post(t, front, "/await", id); got != (answer{200, fmt.Sprintf(`{"value":%d}`, next.PID)}) {
		t.Errorf("answer: %+v", got)
	}
	n.w.Notes("s/heard", 1)

	n.w.Open(fmt.Sprint("s/", old.PID))
	paused.Apply(system.Resume)
	if code := paused.Wait(); code == 0 {
		t.Error("exit code 0 of a pair that has lost an attempt")
	}
	rig.Gone(t, old.PID)
	post(t, front, "/actor/Slow/s-board/call/hear", `["s",0]`) // after any tell of the old attempt
	if got, want := texts(n.w.Notes("s/heard", 2)), fmt.Sprintf("[%d 0]", next.PID); got != want {
		t.Errorf("the tells were %s, want %s", got, want)
	}
	if got := request(t, http.DefaultClient, http.MethodGet, front.KAR()+"/actor/Slow/s/reminders/r", ""); !strings.Contains(got.body, fmt.Sprintf(",%d]", next.PID)) {
		t.Errorf("the reminder is not that of process %d: %+v", next.PID, got)
	}
}
