package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

const subscription pawl.Workflow[string, string] = "subscription"

// subscriptions is an application whose runs charge, mail and sleep for 30 days.
type subscriptions struct {
	*testing.T
	app     *pawl.App
	url     string
	down    atomic.Int64 // if not 0, a mail fails, and is tried again after this time
	console *httptest.Server
}

func openSubscriptions(t *testing.T, engineURL, version string) *subscriptions {
	t.Setenv("PAWL_SUSPEND_AFTER", "0")
	t.Setenv("PAWL_APP", "orders")
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Version: version, Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	s := &subscriptions{T: t, app: app, url: engineURL}
	pawl.Register[Invoice](app)
	pawl.RegisterWorkflow(app, subscription, s.code)
	succeeds(t, app.Start(t.Context()))
	s.console = httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(func() { s.console.Close(); app.Close() })
	return s
}

func (s *subscriptions) code(ctx context.Context, customer string) (string, error) {
	_ = pawl.SetLabel(ctx, "customer", customer)
	refund := pawl.Undo(pawl.Actor[*Invoice]("refunds"), (*Invoice).Note, "refund")
	_, err := pawl.ActOn(ctx, "charge", func(context.Context, string) (string, error) { return "paid by " + customer, nil }, customer, refund)
	if err == nil {
		_, err = pawl.ActOn(ctx, "mail", s.mail, customer)
	}
	if err != nil {
		return "", err
	}
	return customer, pawl.Sleep(ctx, "month", 30*24*time.Hour)
}

// silentMail is the error of a request without a reply.
type silentMail struct{}

func (silentMail) Error() string { return "the mail is down" }
func (silentMail) Unwrap() error { return context.DeadlineExceeded }

func (s *subscriptions) mail(context.Context, string) (bool, error) {
	if pause := s.down.Load(); pause > 0 {
		return false, pawl.RetryAfter(silentMail{}, time.Duration(pause))
	}
	return true, nil
}

func (s *subscriptions) start(id, customer string) {
	succeeds(s.T, subscription.Start(s.app.Context(s.Context()), id, customer).Err())
}

// startFailing starts runs that keep failing.
func (s *subscriptions) startFailing(n int, pause time.Duration) {
	s.down.Store(int64(pause))
	for i := range n {
		s.start(strconv.Itoa(i), "ann")
	}
	s.reaches(fmt.Sprintf(`retrying +%d\n`, n), "invocations count")
}

// check runs a command line, whose output must match a pattern.
func (s *subscriptions) check(pattern, line string) error {
	out, _ := command(s.T, append([]string{"--engine", s.url}, strings.Split(line, " ")...)...)
	if !regexp.MustCompile(pattern).MatchString(out) {
		return fmt.Errorf("pawl %s does not print %s:\n%s", line, pattern, out)
	}
	return nil
}

func (s *subscriptions) says(pattern, line string) {
	s.Helper()
	succeeds(s.T, s.check(pattern, line))
}

func (s *subscriptions) reaches(pattern, line string) {
	s.Helper()
	eventually(s.T, func() error { return s.check(pattern, line) })
}

// serves makes a GET, whose answer must have a text.
func (s *subscriptions) serves(path, text string) {
	s.Helper()
	resp, err := http.Get(s.console.URL + path) //nolint:noctx // a test
	succeeds(s.T, err)
	defer resp.Body.Close()
	if b, _ := io.ReadAll(resp.Body); !strings.Contains(string(b), text) {
		s.Fatalf("%s lacks %s: %.3000s", path, text, b)
	}
}

func freshEngine(t *testing.T) string { return "local:" + t.TempDir() + "?durability=process" }

func TestFailingRunsAreInEachView(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	s.start("sleeper", "bo")
	s.reaches(`waiting +1\n`, "invocations count")
	s.startFailing(200, 100*time.Millisecond) // they move between memory and disk all the time
	for range 15 {
		s.says(`retrying +200 .*the mail is down`, "problems")
		s.says(`retrying +200\n`, "invocations count --at mail")
		s.says(`^(\S+\n){200}$`, "invocations ls --status retrying --limit 0 -o id")
		s.serves("/metrics", "pawl_retrying 200\n")
	}
	s.serves("/metrics", "pawl_runs_sleeping 1\n")
	s.says(`^(\S+ canceled.*\n){200}$`, "invocations cancel --status retrying --yes")
	s.reaches(`canceled +200\n`, "invocations count")
}

// No worker has the workflow. With in_memory=1 one run waits for it in memory, and the others on disk.
func TestHeldStartsAreShown(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t)+"&in_memory=1", "v1")
	for _, id := range []string{"a", "b", "c", "d"} {
		succeeds(t, pawl.Workflow[int, int]("import").Start(s.app.Context(t.Context()), id, 1).Err())
	}
	s.reaches(`3 run\(s\) wait to start, the oldest for .*pawl waits`, "problems")
	s.serves("/metrics", "pawl_runs_held 3\n")
}

func TestActAppliesOnlyAsShown(t *testing.T) {
	for _, line := range []string{"retry --status retrying", "retry --type subscription", "retry --id 0", "cancel --status retrying", "cancel --soft --at mail"} {
		t.Run(line, func(t *testing.T) {
			engineURL := freshEngine(t)
			if line == "retry --type subscription" { // the condition crosses the wire
				engineURL = "pawl:" + newServed(t, "--heartbeat-timeout", "1m").dir
			}
			s := openSubscriptions(t, engineURL, "v1")
			s.startFailing(5, 50*time.Millisecond)
			var posts atomic.Int32
			slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPost && posts.Add(1) == 2 { // the runs recover between the dry run and the act
					s.down.Store(0)
					s.reaches(`waiting +5\n`, "invocations count")
				}
				s.app.Console(login.Anyone).ServeHTTP(w, r)
			}))
			defer slow.Close()
			prints(t, v1.ExitRefused, "it is waiting: its state has changed", strings.Fields("invocations "+line+" --yes --engine "+slow.URL)...)
			s.says(`waiting +5\n`, "invocations count --at month")
		})
	}
}

func TestRunsOutlastTheirJournal(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	s.start("ann0", "ann")
	s.reaches(`waiting +1\n`, "invocations count")
	s.startFailing(3, time.Hour)
	backup, dir := t.TempDir(), filepath.Join(t.TempDir(), "data")
	s.says("orders", "backup "+backup)
	prints(t, v1.ExitDone, "", "restore", backup, "--to", "local:"+dir)

	s = openSubscriptions(t, "local:"+dir, "v2")
	s.start("bo\x1b[2J", "bo")
	s.reaches(`waiting +2\n`, "invocations count")
	s.says(`retrying +3 `, "problems")
	s.serves("/metrics", "pawl_runs_sleeping 2\n")
	const steps = `charge +action +done +1 .*"ann" +"paid by ann"\nmail +action +done.*\nmonth +sleep +`
	for _, view := range []string{"steps", "show", "history"} {
		s.says(steps+"waiting.* until", "invocations "+view+" subscription/ann0")
	}
	s.says(`at +month\nlabels +customer=ann\nrelease +v1\n`, "invocations show subscription/ann0")
	s.says(`waiting +1\nretrying +3\n`, "invocations count --release v1")
	s.says(`COUNT\nwaiting +1\n$`, "invocations count --label customer=bo")
	s.says(`needs a key and a value`, "invocations cancel --label customer= --yes")
	s.serves("/v1/search?q=ann0", `"by":"run"`)
	s.serves("/v1/search?q=customer%3Dbo", `"by":"label"`)
	s.serves("/v1/invocations/subscription%2Fann0/story", `"actor":"ann0"`)
	s.serves("/v1/actors/subscription/ann0/story", `"actor":"ann0"`)

	s.says(`no invocation subscription/never`, "invocations show subscription/never")
	s.says(`^[^\x1b]*tried now`, "invocations retry subscription/bo\x1b[2J")
	s.says(`tried now`, "invocations retry subscription/ann0")
	s.reaches(`done +2\nthose that have ended are counted since`, "invocations count")
	s.says(steps+"done", "invocations history subscription/ann0")
}

func TestErasureByLabel(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	s.start("1", "ann")
	s.start("2", "ann")
	s.start("3", "bo")
	s.reaches(`waiting +3\n`, "invocations count")
	s.says(`name what to erase`, "actors erase --yes")
	s.says(`write KEY=VALUE`, "actors erase --label customer= --yes")
	s.says(`no run has this label.*\n0 run\(s\) erased`, "actors erase --label custmer=ann")
	s.says(`erases 2 run\(s\), of which 2 are open: subscription/\d, subscription/\d\n.*\nit runs these undos: 1 Invoice.Note`, "actors erase --label customer=ann --dry-run")
	s.says(`add --yes`, "actors erase --label customer=ann")
	s.says(`waiting +3\n`, "invocations count")
	s.says(`2 run\(s\) erased`, "actors erase --label customer=ann --yes")
	s.says(`COUNT\nwaiting +1\n$`, "invocations count --type subscription")
}

func TestErasureOfRuns(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	open, ended := rand.Text(), rand.Text()
	s.start(open, open)
	s.start(ended, ended)
	s.reaches(`waiting +2\n`, "invocations count")
	s.says(`tried now`, "invocations retry subscription/"+ended)
	s.reaches(`done +1\n`, "invocations count")
	const effects = `cancels 1 invocation.*\nit runs these undos: 1 Invoice.Note\nit does not undo these steps: mail\n`
	s.says(effects+"$", "actors erase --dry-run subscription/"+open)
	s.says(effects, "purge --dry-run subscription/"+open)
	s.says(effects+".* erased", "actors erase --yes subscription/"+open)
	s.says("erased", "actors erase --yes subscription/"+ended)
	backup := t.TempDir()
	s.says("orders", "backup "+backup)
	for _, person := range []string{open, ended} {
		if found, err := filesWith(backup, person); found != nil || err != nil {
			t.Errorf("the backup has %s in %q: %v", person, found, err)
		}
		s.start(person, person)
		s.says("no invocation", "invocations steps subscription/"+person)
	}
	s.says("no such invocations", "invocations ls --type subscription")
	s.says("no such invocations", "invocations ls --release none")
}

func TestAPurgeNamesWhatItDrops(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	ctx := s.app.Context(t.Context())
	s.start("ann", "ann")
	s.reaches(`waiting +1\n`, "invocations count")
	for _, id := range []string{"ann", "early"} {
		succeeds(t, pawl.Offer(ctx, subscription.Ref(id), "paid", 5, pawl.Key("e1")))
	}
	s.reaches(`^it drops these unused events of subscription/early: paid \(key e1\)\n`, "purge --dry-run subscription/early")
	s.says(`these steps: mail\nit drops these unused events of subscription/ann: paid \(key e1\)\n.* purged`, "purge --yes subscription/ann")

	s.startFailing(1, time.Hour)
	succeeds(t, pawl.Cancel(ctx, subscription.Ref("0"), "enough"))
	s.reaches(`it drops this report: not_cleaned_up: the action "mail" may have taken effect`, "purge --dry-run subscription/0")
}

func TestAdviceLeadsToReports(t *testing.T) {
	s := openSubscriptions(t, freshEngine(t), "v1")
	s.startFailing(1, time.Hour)
	succeeds(t, pawl.Cancel(s.app.Context(t.Context()), subscription.Ref("0"), "enough"))
	s.reaches(`not_cleaned_up.*\na report .* List the reports: pawl invocations ls --cause`, "problems")
	s.says("A filter leaves out reports .* add --only reports", "invocations resume --status parked --yes")
	cause, _ := command(t, "--engine", s.url, "problems", "-o", "id")
	s.says("parked .*not_cleaned_up", "invocations ls --cause "+strings.Fields(cause)[0])
}

func TestTheRowOfARunThatDiffersHasTheCauseAndNoRemedy(t *testing.T) {
	for _, reason := range []replay.Reason{replay.InputDiffers, replay.NotReached, replay.Renamed, replay.Overtaken} {
		message := (&replay.Conflict{Step: &replay.Step{Unique: "charge"}, Reason: reason}).Error()
		if !strings.Contains(message, `"charge"`) || strings.Contains(message, "--accept") {
			t.Errorf("the row has %q", message)
		}
	}
}
