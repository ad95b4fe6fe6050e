//go:build packages

package conformance_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// actorTypes are the types in js/actors.js.
const actorTypes = "Echo,Lively,Refusing,Counter,Peer,Slow,Tail,Clock,Listener,Store"

// alone starts one worker that hosts the actors and runs the cases, on its own
// engine.
func alone(t *testing.T, w *rig.Witness, flags ...string) (*rig.Process, rig.App) {
	t.Helper()
	return aloneOn(t, w, t.TempDir(), flags...)
}

// aloneOn is like alone, with a data directory that may have been used before.
func aloneOn(t *testing.T, w *rig.Witness, data string, flags ...string) (*rig.Process, rig.App) {
	t.Helper()
	rig.NPM(t, jsDir(t))
	env := []string{w.Env(), "ALONE=1"}
	if slices.Contains(flags, "--h2c") {
		env = append(env, "H2C=1")
	}
	args := slices.Concat([]string{"--actors", actorTypes, "--service", "actors"}, flags, []string{"--", "node", filepath.Join(jsDir(t), "suite.js")})
	return startPair(t, env, data, args...)
}

// startPair starts an application and its runtime, on an engine of their own.
func startPair(t *testing.T, env []string, data string, args ...string) (*rig.Process, rig.App) {
	t.Helper()
	engine := url.URL{Scheme: "local", Opaque: (&url.URL{Path: data}).EscapedPath()}
	p := rig.Start(t, "pair", env, rig.Pawl(t), append([]string{"run", "--app", "conformance", "--engine", engine.String()}, args...)...)
	return p, p.Ready()
}

// TestSDK runs every case on the published SDK, which uses HTTP/2 to its runtime; the
// runtime can use both protocols to it.
func TestSDK(t *testing.T) {
	t.Parallel()
	t.Run("http1", func(t *testing.T) {
		_, app := alone(t, rig.NewWitness(t))
		runCases(t, app)
	})
	t.Run("h2c", func(t *testing.T) {
		_, app := alone(t, rig.NewWitness(t), "--h2c")
		var protocols http.Protocols
		protocols.SetUnencryptedHTTP2(true)
		runCasesBy(t, &http.Client{Transport: &http.Transport{Protocols: &protocols}}, app)
	})
}

// TestSDKAcrossProcesses runs every case in one process and its actors in two others,
// on one server, and checks the engine's trace against the semantics.
func TestSDKAcrossProcesses(t *testing.T) {
	t.Parallel()
	n := newTown(t)
	n.cases()
	n.judge()
}

func (n *town) cases() rig.App {
	n.t.Helper()
	n.pair("actors", actorTypes, "--service", "actors")
	n.pair("more actors", actorTypes, "--service", "actors")
	_, app := n.run("cases", "suite.js", "--service", "cases")
	runCases(n.t, app)
	return app
}

// TestIdleActorIsDeactivated: an idle actor is deactivated, and activated again by the
// next call.
func TestIdleActorIsDeactivated(t *testing.T) {
	t.Parallel()
	w := rig.NewWitness(t)
	_, app := alone(t, w, "--idle-after", "200ms")
	for life := range 2 {
		if got := post(t, app, "/actor/Lively/l/call/hello", `[]`); got != (answer{200, `{"value":"hello"}`}) {
			t.Fatalf("%+v", got)
		}
		w.Notes("activated/l", life+1)
		w.Notes("deactivated/l", life+1)
	}
}

// TestBusyActorIsAnswered: a call that waits too long for its turn gets the same answer
// as in KAR; a tell is not lost.
func TestBusyActorIsAnswered(t *testing.T) {
	t.Parallel()
	w := rig.NewWitness(t)
	_, app := alone(t, w, "--busy-timeout", "300ms")
	tell(t, app, "Slow/s/call/run", `["first","gate"]`)
	w.Notes("first", 1)
	tell(t, app, "Slow/s/call/run", `["told"]`)
	got := post(t, app, "/actor/Slow/s/call/run", `["called"]`)
	if got.status != http.StatusInternalServerError || !strings.HasPrefix(got.body, "Possible deadlock: ") {
		t.Errorf("%+v", got)
	}
	w.Open("gate")
	w.Notes("told", 2)
	if n := w.Count("called"); n != 0 {
		t.Errorf("the call ran although it was answered with an error: %d notes", n)
	}
}

// runCases runs every case.
func runCases(t *testing.T, app rig.App) {
	t.Helper()
	runCasesBy(t, http.DefaultClient, app)
}

// runCasesBy is runCases with a client that speaks the application's protocol.
func runCasesBy(t *testing.T, client *http.Client, app rig.App) {
	t.Helper()
	var names []string
	list := request(t, client, http.MethodGet, app.URL()+"/cases", "")
	if err := json.Unmarshal([]byte(list.body), &names); err != nil || len(names) == 0 {
		t.Fatalf("cases: %v: %+v", err, list)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			if got := request(t, client, http.MethodPost, app.URL()+"/cases/"+name, ""); got.status != http.StatusOK {
				t.Error(got.body)
			}
		})
	}
}

// TestFormContentType uses curl's default content type for a body, with which KAR loses
// the body.
func TestFormContentType(t *testing.T) {
	t.Parallel()
	_, app := alone(t, rig.NewWitness(t))
	res, err := http.Post(app.KAR()+"/actor/Echo/form/call/value", "application/x-www-form-urlencoded", strings.NewReader(`["kept"]`)) //nolint:noctx // as curl does
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	var got struct{ Value string }
	if err := json.NewDecoder(res.Body).Decode(&got); err != nil || got.Value != "kept" {
		t.Errorf("%d: %+v, %v", res.StatusCode, got, err)
	}
}

// TestPairEndsTogether: the end of the application ends its runtime, and the other way
// round, in all cases. KAR leaves the application running.
func TestPairEndsTogether(t *testing.T) {
	t.Parallel()
	t.Run("the runtime is killed", func(t *testing.T) {
		p, app := alone(t, rig.NewWitness(t))
		p.Kill()
		rig.Gone(t, app.PID)
	})
	t.Run("the application is killed", func(t *testing.T) {
		p, app := alone(t, rig.NewWitness(t))
		if err := system.Kill(app.PID); err != nil {
			t.Fatal(err)
		}
		rig.Gone(t, p.PID())
		if code := p.Wait(); code == 0 {
			t.Error("exit code 0 for an application that was killed")
		}
	})
	t.Run("SIGTERM", func(t *testing.T) {
		p, app := alone(t, rig.NewWitness(t))
		p.Apply(system.Terminate)
		p.Wait()
		rig.Gone(t, app.PID)
	})
	t.Run("the application asks for it", func(t *testing.T) {
		p, app := alone(t, rig.NewWitness(t), "--grace", "1s") // the application continues
		request(t, http.DefaultClient, http.MethodPost, app.URL()+"/shutdown", "")
		p.Wait()
		rig.Gone(t, app.PID)
	})
}

// TestRetryWaitsForEveryNestedCall kills an application while a method waits for two
// calls: neither the retry of the method nor that of a call runs before all calls of
// its earlier attempt have ended.
func TestRetryWaitsForEveryNestedCall(t *testing.T) {
	t.Parallel()
	w, data := rig.NewWitness(t), t.TempDir()
	p, app := aloneOn(t, w, data)
	tell(t, app, "Slow/parent/call/parent", `["parent","gate","left","right"]`)
	w.Notes("left", 1)
	w.Notes("right", 1)
	p.Kill()
	rig.Gone(t, app.PID)
	aloneOn(t, w, data)
	w.Notes("left", 2)
	w.Notes("right", 2)
	if n := w.Count("parent"); n != 1 {
		t.Errorf("the parent began again before its calls had ended: %d notes", n)
	}
	w.Open("gate")
	w.Notes("parent", 3)
	for _, name := range []string{"left", "right"} {
		if got := fmt.Sprintf("%s", w.Notes(name, 3)[:3]); got != `["begin" "begin" "end"]` {
			t.Errorf("%s: %s: a call was repeated before its first attempt had ended", name, got)
		}
	}
}

// tell sends a tell, and returns when it is durable.
func tell(t *testing.T, app rig.App, path, body string) {
	t.Helper()
	leave(t, app, "/actor/"+path, body, "async")
}

// leave sends a tell or a promise, and returns the answer.
func leave(t *testing.T, app rig.App, path, body, pragma string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, app.KAR()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/kar+json")
	req.Header.Set("Pragma", pragma)
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	if res.StatusCode != http.StatusAccepted {
		t.Fatalf("%s %s: %s %s", pragma, path, res.Status, b)
	}
	return string(b)
}
