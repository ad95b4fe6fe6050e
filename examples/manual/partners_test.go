package manual

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const day = 24 * time.Hour

var output strings.Builder

func say(words ...any) { fmt.Fprintln(&output, words...) }

// saying returns an action that only says what it does.
func saying[In any](verb string) func(context.Context, In) (string, error) {
	return func(_ context.Context, in In) (string, error) {
		say(verb, in)
		return fmt.Sprint(verb, " ", in), nil
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// stage plays scenes, each on an engine of its own.
type stage struct{ *testing.T }

func (s stage) play(name string, register func(*pawl.App), scene func(context.Context, *pawltest.World)) {
	say("#", name)
	pawltest.Run(s.T, func(w *pawltest.World) {
		host(w, register)
		scene(w.Context(), w)
		w.Settle()
	})
}

func host(w *pawltest.World, register func(*pawl.App)) *pawltest.Component {
	return w.Host(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		register(app)
	})
}

func hosting[In, Out any](w pawl.Workflow[In, Out], f func(context.Context, In) (Out, error)) func(*pawl.App) {
	return func(app *pawl.App) { pawl.RegisterWorkflow(app, w, f) }
}

func TestSnippets(t *testing.T) {
	output.Reset()
	s := stage{t}
	s.workflows()
	s.events()
	s.actions()
	s.tries()
	s.controls()
	s.recipes()
	s.actorRecipes()
	s.failures()
	s.actors()
	s.jobs()
	if diff := cmp.Diff(string(must(os.ReadFile("output.txt"))), output.String()); diff != "" {
		t.Error(diff)
	}
}

var (
	remind       = saying[string]("remind")
	sendCoupon   = saying[string]("coupon for")
	lock         = saying[string]("lock")
	migrate      = saying[string]("migrate")
	createServer = saying[string]("create")
	deleteServer = saying[string]("delete")
	sendReport   = saying[string]("report")
	chargeMonth  = saying[int]("charge month")
	chargeCard   = saying[int]("charge")
	runTool      = saying[string]("run")
	errBusy      = errors.New("the bank is busy")
)

func isBusy(err error) bool { return errors.Is(err, errBusy) }

func quote(_ context.Context, carrier string) (int, error) { return 100 * len(carrier), nil }

func screen(context.Context, int) (bool, error) { return true, nil }

// agency has no cars.
type agencyClient map[string]string

var agency = agencyClient{}

func (a agencyClient) Book(ctx context.Context, item string) (string, error) {
	if item == "car" {
		return "", pawl.Final(errors.New("no car"))
	}
	a[pawl.StepID(ctx)] = item
	return saying[string]("book")(ctx, item)
}

func (a agencyClient) Cancel(_ context.Context, key string) error {
	say("cancel", a[key])
	return nil
}

// bank declines one card.
type bankClient struct{}

var bank bankClient

func (bankClient) Post(_ context.Context, card, _ string) (status int, _ error) {
	say("try", card)
	return map[string]int{"visa": 402, "amex": 200}[card], nil
}

func copyBatch(_ context.Context, _ string, row int) (next int, more bool, err error) {
	return row + 100, row+100 < 300, nil
}

// submitAndPoll stands for an action whose job never ends.
func submitAndPoll(ctx context.Context, video string) (string, error) {
	return "", errors.Join(pawl.CommitProgress(ctx, "job of "+video), pawl.RetryAfter(errors.New("not done"), time.Minute))
}

func savePrice(_ context.Context, cents int, token string) error {
	say(fmt.Sprintf("price %d with a token of %d characters", cents, len(token)))
	return nil
}

func stopRendering(_ context.Context, job string) error {
	say("stop " + job)
	return nil
}

func askModel(_ context.Context, messages []string) (Reply, error) {
	if len(messages) == 1 {
		return Reply{Tool: "weather"}, nil
	}
	return Reply{Text: "sunny"}, nil
}

func streamModel(prompt string, onWord func(string)) (string, error) {
	onWord(prompt)
	return strings.ToUpper(prompt), nil
}

func complete(_ context.Context, prompt string) (string, error) { return strings.ToUpper(prompt), nil }
