package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

const (
	purchase pawl.Workflow[string, string] = "purchase"
	putBack  pawl.UndoFunc[string, string] = "put-back"
)

var (
	errNoCredit  = errors.New("the card is declined")
	providerDown atomic.Bool
)

func init() { pawl.RegisterError("no_credit", errNoCredit) }

func askProvider(_ context.Context, path string) (string, error) {
	if providerDown.Load() {
		return "", errors.New("POST https://provider.example/" + path + ": unavailable")
	}
	return path, nil
}

type Profile struct{ address pawl.Value[string] }

func (p *Profile) Set(ctx context.Context, address string) (string, error) {
	_, err := pawl.ActOn(ctx, "verify", askProvider, address, pawl.ReadStep)
	if err == nil {
		p.address.Set(ctx, address)
	}
	return address, err
}

// Mailroom has no durable fields, so a parked callee does not make it hold its actor.
type Mailroom struct{}

func (*Mailroom) Forward(ctx context.Context, to string) (string, error) {
	return pawl.Call(ctx, pawl.Actor[*Profile](to), (*Profile).Set, "forwarded", pawl.Once("set"))
}

func purchaseCode(ctx context.Context, mode string) (string, error) {
	switch mode {
	case "declined":
		_, err := pawl.ActOn(ctx, "reserve", func(context.Context, string) (string, error) { return "", nil }, "", putBack.Undo())
		return "", errors.Join(err, errNoCredit)
	case "catches":
		_, _ = pawl.Call(ctx, pawl.Actor[*Profile]("caught"), (*Profile).Set, "home")
		return "", nil
	}
	return pawl.ActOn(ctx, mode, askProvider, "charges")
}

// outage is an application whose actions are parked after one failed attempt.
type outage struct{ *subscriptions }

func openOutage(t *testing.T, url string) outage {
	t.Setenv("PAWL_APP", "orders")
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.DefaultPolicy(app, pawl.Backoff{Attempts: 1})
	pawl.Register[Profile](app)
	pawl.Register[Mailroom](app)
	pawl.RegisterWorkflow(app, purchase, purchaseCode)
	pawl.RegisterUndo(app, putBack, func(ctx context.Context, _, _ string, _ *string) error {
		_, err := askProvider(ctx, "refunds")
		return err
	})
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { app.Close() })
	return outage{&subscriptions{T: t, app: app, url: url}}
}

func beginOutage(t *testing.T) outage {
	providerDown.Store(true)
	return openOutage(t, freshEngine(t))
}

func (s outage) buy(id, mode string) {
	succeeds(s.T, purchase.Start(s.app.Context(s.Context()), id, mode).Err())
}

func (s outage) set(id, address string) {
	succeeds(s.T, pawl.Tell(s.app.Context(s.Context()), pawl.Actor[*Profile](id), (*Profile).Set, address))
}

func (s outage) output(args ...string) string {
	s.Helper()
	out, exit := command(s.T, append([]string{"--engine", s.url}, args...)...)
	if s.Logf("pawl %q\n%s", args, out); exit != v1.ExitDone {
		s.Fatal("exit", exit)
	}
	return out
}

// paste gives the only command of an output that matches a pattern to a shell, and runs pawl with the arguments that the shell reads.
func (s outage) paste(out, pattern, flags string) string {
	s.Helper()
	lines := regexp.MustCompile(`pawl \w+ `+pattern+`.*`).FindAllString(out, -1)
	if len(lines) != 1 {
		s.Fatalf("%d commands match %s", len(lines), pattern)
	}
	args, err := exec.CommandContext(s.Context(), "sh", "-c", `pawl() { printf '%s\n' "$@"; }; `+lines[0]+" "+flags).Output()
	if errors.Is(err, exec.ErrNotFound) {
		s.Skip(err)
	}
	succeeds(s.T, err)
	return s.output(strings.Split(strings.TrimSpace(string(args)), "\n")...)
}

func TestPrintedCommandsCanBePasted(t *testing.T) {
	s := beginOutage(t)
	for _, id := range []string{"Ann Lee", "it's", "$(echo x)", "-x"} {
		providerDown.Store(true)
		s.buy(id, id)
		s.reaches(`parked +1\n`, "invocations count")
		s.paste(s.output("runs", "show", "purchase/"+id), "resume", "")
		s.reaches(`parked +1\n`, "invocations count")
		providerDown.Store(false)
		s.paste(s.output("runs", "settle", "purchase/"+id), "settle .*--new-key", "")
		s.output("invocations", "wait", "purchase/"+id)
	}
}

func TestOneOutageHasOneAct(t *testing.T) {
	s := beginOutage(t)
	s.buy("ann", "charge")
	s.buy("bo", "declined")
	for _, address := range []string{"first", "second", "third"} {
		s.set("cy", address)
	}
	s.output("tell", "Mailroom/di", "Forward", `"ed"`)
	s.reaches(`parked +7\n`, "invocations count")
	first := strings.Fields(s.output("invocations", "ls", "--id", "cy", "-o", "id"))[2]
	s.output("invocations", "resume", first) // it is parked again, as the newest of the list
	s.reaches(`parked +7\n`, "invocations count")
	s.says(`^\S+\n$`, "problems -o id")
	providerDown.Store(false)
	s.paste(s.output("problems"), "resume", "--yes")
	s.reaches("no such", "invocations ls --status parked,queued,running,waiting,retrying")
	s.says("third", "state get Profile/cy address")
	s.says("forwarded", "state get Profile/ed address")
}

func TestAdviceLeavesOutPassedRequests(t *testing.T) {
	s := beginOutage(t)
	for _, id := range []string{"ann", "bo", "cy"} {
		s.set(id, "old")
	}
	s.buy("di", "catches")
	s.output("invocations", "wait", "purchase/di")
	s.reaches(`parked +4\n`, "invocations count")
	providerDown.Store(false)
	succeeds(t, s.app.Close())
	s = openOutage(t, s.url)
	s.output("call", "Profile/ann", "Set", `"new"`)
	backup, restored := t.TempDir(), "local:"+filepath.Join(t.TempDir(), "data")
	s.output("backup", backup)
	prints(t, v1.ExitDone, "", "restore", backup, "--to", restored)
	succeeds(t, s.app.Close())

	for _, url := range []string{s.url, restored} {
		s = openOutage(t, url)
		s.output("actors", "pause", "Profile/cy")
		s.set("cy", "new") // a resumed request would queue behind this tell
		const all = "invocations resume --status parked"
		s.says(`Profile/ann Set: Later requests`, all+" --dry-run")
		s.says(`Profile/caught Set: The caller`, all+" --dry-run")
		s.says("Later requests", "invocations show "+strings.TrimSpace(s.output("invocations", "ls", "--id", "ann", "--status", "parked", "-o", "id")))
		s.paste(s.output("problems"), "resume --cause", "--yes")
		s.reaches("old", "state get Profile/bo address")
		s.says(`parked +3\n`, "invocations count")
		s.says(`(?s)Later requests.*(resumed\n.*){3}`, all+" --yes")
	}
}

func TestACallerSharesTheMarkOfItsCall(t *testing.T) {
	s := beginOutage(t)
	for i, to := range []string{"ann", "bo", "bo", "bo"} {
		s.output("tell", fmt.Sprint("Mailroom/", i), "Forward", strconv.Quote(to))
		s.reaches(fmt.Sprintf(`parked +%d\n`, 2*i+2), "invocations count")
	}
	providerDown.Store(false)
	s.output("call", "Profile/ann", "Set", `"new"`)
	s.paste(s.output("problems"), "resume --cause", "--yes")
	s.reaches(`parked +1\ndone +3\n`, "invocations count --method Forward")
	s.says("new", "state get Profile/ann address")
}

func TestABulkResumeToleratesAnEarlierResume(t *testing.T) {
	s := beginOutage(t)
	s.set("ann", "home")
	s.set("bo", "home")
	s.reaches(`parked +2\n`, "invocations count")
	providerDown.Store(false)
	var posts atomic.Int32
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && posts.Add(1) == 2 { // between the dry run and the act
			s.says("resumed", "invocations resume --id bo --yes")
		}
		s.app.Console(login.Anyone).ServeHTTP(w, r)
	}))
	defer slow.Close()
	prints(t, v1.ExitDone, "resumed", "invocations", "resume", "--status", "parked", "--yes", "--engine", slow.URL)
}

func TestARefusalNeedsOnlyItsUndos(t *testing.T) {
	s := beginOutage(t)
	s.buy("ann", "declined")
	s.reaches(`parked +1\n`, "invocations count")
	providerDown.Store(false)
	out := s.output("runs", "show", "purchase/ann")
	s.paste(out, "resume", "")
	s.reaches("(?s)undone by.*Nothing needs", "runs show purchase/ann")
	if out += s.output("runs", "show", "purchase/ann"); strings.Contains(out, "pawl runs redo") {
		t.Error("a redo is advised")
	}
	s.says("nothing is failing", "problems")
	s.says("purchase/ann", "runs ls --status failed")
}

// TestOnlyAnActionInDoubtMayHaveHappened has the policy of the tutorials' mail. The first attempt of one run gets no answer.
func TestOnlyAnActionInDoubtMayHaveHappened(t *testing.T) {
	t.Setenv("PAWL_APP", "orders")
	url := freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	var isLimited, losesAnswer atomic.Bool
	pawl.RegisterWorkflow(app, purchase, func(ctx context.Context, text string) (string, error) {
		return pawl.ActOn(ctx, "mail", func(context.Context, string) (string, error) {
			if losesAnswer.Swap(false) {
				return "", errors.New("status 503")
			} else if isLimited.Load() {
				return "", pawl.NotDone(errors.New("status 429"))
			}
			return "sent", nil
		}, text, pawl.Backoff{Attempts: 8, First: time.Millisecond, Max: time.Millisecond})
	})
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { app.Close() })
	s := outage{&subscriptions{T: t, app: app, url: url}}

	isLimited.Store(true)
	s.buy("ann", "")
	s.reaches(`parked +1 `, "problems")
	for _, out := range []string{s.output("problems"), s.output("runs", "show", "purchase/ann")} {
		if strings.Contains(out, "may have happened") || strings.Contains(out, "taken effect") ||
			strings.Contains(out, "keeps its idempotency key") || !strings.Contains(out, "none of them had an effect") {
			t.Error("the advice is not that for an action without an effect")
		}
	}

	losesAnswer.Store(true)
	s.buy("bo", "")
	s.reaches(`parked +2 `, "problems")
	s.says("may still have taken effect", "problems")
	isLimited.Store(false)
	s.paste(s.output("problems"), "resume", "--yes")
	s.reaches(`done +2\n`, "invocations count")
}
