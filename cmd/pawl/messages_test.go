package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/kit/messages"
)

// operatorMistakes has command lines for the application of openMessageShop. None of them changes anything.
var operatorMistakes = []struct{ situation, line string }{
	{"A command is misspelled", "problem"},
	{"A subcommand is missing", "runs"},
	{"A flag is misspelled", "runs ls --stauts parked"},
	{"A status is misspelled", "runs ls --status parkd"},
	{"A flag gets an empty shell variable", "runs cancel --workflow="},
	{"An argument is missing", "runs show"},
	{"The output format does not exist", "runs ls -o yaml"},
	{"A time has an unknown form", "runs ls --since yesterday"},
	{"A label has no value", "start order/eve 1 --label vip"},
	{"A string is given without JSON's quotes", "start order/eve eve"},
	{"An actor is named without its id", "call Account Balance"},
	{"An actor type is misspelled", "call Acount/ann Balance"},
	{"A method is misspelled", "call Account/ann Balanse"},
	{"An actor type is started like a workflow", "start Account/ann 1"},
	{"A run is started a second time", `start order/done "done"`},
	{"There is no such run", "runs show order/nobody"},
	{"There is no such field", "state get Account/ann balanse"},
	{"There is no such worker", "drain shop-2"},
	{"There is no such limit", "limits pause bank"},
	{"There is no such reminder", "schedules rm Account/ann nightly"},
	{"A resume names no run", "runs resume"},
	{"A resume names a run that is not parked", "runs resume order/waiting"},
	{"A resume has a wrong value for --accept", "runs resume order/parked --accept yes"},
	{"A resume by a filter finds nothing", "invocations resume --type Account --dry-run"},
	{"A cancellation has both an id and a filter", "runs cancel order/waiting --status waiting"},
	{"A cancellation names a run that has ended", "runs cancel order/done"},
	{"A purge in a script lacks --yes", "purge Account/ann"},
	{"A redo names a step that the run lacks", "runs redo order/waiting --from pack --dry-run"},
	{"A settlement names a run with nothing in doubt", "runs settle order/done"},
	{"A settlement lacks --seen", "runs settle order/doubtful charge --new-key"},
	{"A settlement lacks its finding", "runs settle order/doubtful charge --seen 7c2m9xq4"},
	{"A settlement has an outdated mark", "runs settle order/doubtful charge --seen 7c2m9xq4 --new-key"},
	{"A settlement with an error lacks its code", "runs settle order/doubtful charge --seen 7c2m9xq4 --error declined"},
	{"A settlement by a filter lacks --step and --asked", "runs settle --status parked --new-key"},
	{"An event is sent without its name", "answer order/waiting true"},
	{"An event is sent for which the run does not wait", "answer order/waiting payed true"},
	{"A backfill lacks its range", "schedules backfill order/all nightly"},
	{"A limit is set to zero", "limits set bank --at-once 0"},
}

var operatorScreens = []struct{ situation, line string }{
	{"Screen: pawl --help", "--help"},
	{"Screen: the help of pawl runs redo", "runs redo --help"},
	{"Screen: pawl problems, with a parked run and an action in doubt", "problems"},
	{"Screen: pawl runs show, for a run that waits for an event", "runs show order/waiting"},
	{"Screen: pawl runs show, for a run that is parked by a bug", "runs show order/parked"},
	{"Screen: the plan of a redo", "runs redo order/waiting --from charge --dry-run"},
	{"Screen: pawl runs settle, for an action in doubt", "runs settle order/doubtful"},
	{"Screen: a cancellation by a filter in a script lacks --yes", "runs cancel --status waiting"},
}

func TestMessages(t *testing.T) {
	golden := messages.Open(t, "commands")
	output := func(engine, line string) string {
		out, _ := command(t, append([]string{"--engine", engine}, strings.Fields(line)...)...)
		return "$ pawl " + line + "\n" + withExampleValues(out)
	}
	shop := openMessageShop(t)
	for _, c := range operatorMistakes {
		golden.Message(c.situation, output(shop, c.line))
	}
	for _, c := range operatorScreens {
		golden.Screen(c.situation, output(shop, c.line))
	}
	t.Chdir(t.TempDir())
	golden.Message("No application runs in the data directory", output("./data", "ps"))
	golden.Message("The URL of the engine has an unknown scheme", output("nats://queue", "ps"))
	golden.Message("The folder of a restore has no backup", output("local:./data", "restore ."))
	server := serveWithToken(t)
	golden.Message("The token is missing", output(server, "ps"))
	t.Setenv("PAWL_TOKEN", strings.Repeat("wrong", 8))
	golden.Message("The token is wrong", output(server, "ps"))
}

// openMessageShop starts an application whose runs of the workflow order are named after their states, and returns its URL.
func openMessageShop(t *testing.T) string {
	const order pawl.Workflow[string, bool] = "order"
	t.Setenv("PAWL_APP", "orders")
	t.Setenv("PAWL_TOKEN", "")
	t.Setenv("PAWL_SUSPEND_AFTER", "0")
	url := freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Component: "shop-1", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	t.Cleanup(func() { app.Close() })
	pawl.DefaultPolicy(app, pawl.Backoff{First: time.Hour})
	pawl.Register[Account](app)
	pawl.RegisterWorkflow(app, order, orderThatBecomes)
	succeeds(t, app.Start(t.Context()))
	s := &subscriptions{T: t, app: app, url: url}
	s.says("5", `call Account/ann Deposit {"amount":5}`)
	for _, run := range [][2]string{{"done", "done"}, {"waiting", "waiting"}, {"parked", "parked"}, {"doubtful", "retrying"}} {
		succeeds(t, order.Start(app.Context(t.Context()), run[0], run[0]).Err())
		s.reaches("order/"+run[0], "runs ls --status "+run[1])
	}
	s.reaches("may have happened", "runs settle order/doubtful")
	s.reaches("paid", "questions")
	return url
}

func orderThatBecomes(ctx context.Context, state string) (bool, error) {
	_, err := pawl.Act(ctx, "charge", func(context.Context) (string, error) {
		if state == "doubtful" {
			return "", errors.New("504 Gateway Timeout")
		}
		return "ch_4821", nil
	})
	switch {
	case err != nil || state == "done":
		return err == nil, err
	case state == "parked":
		return false, errors.New("no address")
	}
	return pawl.Receive[bool](ctx, "paid")
}

// serveWithToken runs pawl serve until the test ends, and returns its URL.
func serveWithToken(t *testing.T) string {
	port, err := ports.Free(1)
	succeeds(t, err)
	address, token := fmt.Sprint("127.0.0.1:", port), filepath.Join(t.TempDir(), "token")
	succeeds(t, os.WriteFile(token, []byte("4f1c9a7e03b85d26c7e1f0a94b3d8e52"), 0o600))
	args := []string{"serve", "--app", "orders", "--data", t.TempDir(), "--listen", address, "--token-file", token}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		run(t.Context(), args, strings.NewReader(""), io.Discard, io.Discard)
	}()
	t.Cleanup(func() { <-ended })
	comesToPrint(t, "journal", "ps", "--engine", "http://"+address, "--token-file", token)
	return "http://" + address
}

var (
	varyingValues = []struct {
		pattern *regexp.Regexp
		example string
	}{
		{regexp.MustCompile(`\b[0-9a-z]{26}\b`), "5d0c7hq2m9xw4k8t3sv1b6n2ra"},
		{regexp.MustCompile(`\b[0-9a-z]{11,13}-[0-9a-z]{1,4}\b`), "3sv8t2hm9q4xw-1a"},
		{regexp.MustCompile(`\d{4}-\d\d-\d\d`), "2026-03-01"},
		{regexp.MustCompile(` [+-]\d{4} \(`), " +0000 ("},
		{regexp.MustCompile(`--seen \w{6,}`), "--seen 7c2m9xq4"},
		{regexp.MustCompile(`\b(\d+m)?\d+(\.\d+)?(ns|µs|ms|s)\b`), "2s"},
	}
	gapOfColumns = regexp.MustCompile(`(\S)  +`)
)

// withExampleValues replaces ids and durations, and aligns the columns again.
func withExampleValues(out string) string {
	if strings.Contains(out, "Usage:") {
		return out
	}
	for _, v := range varyingValues {
		out = v.pattern.ReplaceAllString(out, v.example)
	}
	var aligned strings.Builder
	w := tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, gapOfColumns.ReplaceAllString(out, "$1\t"))
	_ = w.Flush() // a builder does not fail
	return aligned.String()
}
