package gosdk

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/messages"
)

const (
	mistakenOrder  pawl.Workflow[int, string] = "order"
	mistakenRefund pawl.UndoFunc[string, int] = "refund"
)

// Till is the actor with which the mistakes are made. Its method Do runs the code of the test.
type Till struct {
	total pawl.Value[int]
	code  func(context.Context, *Till) error
}

func (t *Till) Add(ctx context.Context, n int) (int, error) {
	return t.total.Update(ctx, func(total int) int { return total + n }), nil
}

func (t *Till) Peek(ctx context.Context, n int) (int, error) { return t.Add(ctx, n) }

func (t *Till) Do(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, t.code(ctx, t)
}

var barTill = pawl.Actor[*Till]("bar")

func shipOrder(context.Context, int) (string, error) { return "parcel", nil }

func onlyError[T any](_ T, err error) error { return err }

// errorOrPanic returns the error of f, or the value with which f panics.
func errorOrPanic(f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v", v)
		}
	}()
	return f()
}

// generatedNames has the ids of invocations, and the numbers that the compiler gives to closures.
var generatedNames = regexp.MustCompile(`(invocation )\w+-\d+|(\.func)[\d.]+`)

// TestMessages makes the usual mistakes with the API, and compares their errors with internal/test/messages/go.txt.
func TestMessages(t *testing.T) {
	golden := messages.Open(t, "go")
	add := func(situation string, err error) {
		t.Helper()
		if err == nil {
			t.Fatalf("%s: no error", situation)
		}
		golden.Message(situation, generatedNames.ReplaceAllString(err.Error(), "${1}${2}1"))
	}
	for situation, register := range mistakesOfRegistration {
		app, err := pawl.Open(t.Context(), engineURL(t.TempDir()), pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		add("Before Start, "+situation, errorOrPanic(func() error {
			register(app)
			return app.Start(t.Context())
		}))
		if err := app.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for situation, code := range mistakesOfClients {
		app, ctx := openTill(t, nil, nil)
		add("In a client, "+situation, errorOrPanic(func() error { return code(ctx, app) }))
	}
	for situation, code := range mistakesOfMethods {
		_, ctx := openTill(t, code, nil)
		add("In a method, "+situation, onlyError(pawl.Call(ctx, barTill, (*Till).Do, pawl.None{})))
	}
	for situation, code := range mistakesOfWorkflows {
		found := make(chan error, 1)
		_, ctx := openTill(t, nil, func(ctx context.Context) {
			code(ctx, func(err error) {
				select {
				case found <- err:
				default:
				}
			})
		})
		if err := mistakenOrder.Start(ctx, "1", 100).Err(); err != nil {
			t.Fatal(err)
		}
		select {
		case err := <-found:
			add("In a workflow, "+situation, err)
		case <-time.After(time.Minute):
			t.Fatalf("%s: no error", situation)
		}
	}
}

// openTill starts an app whose method Till.Do and whose workflow run the given code.
func openTill(t *testing.T, method func(context.Context, *Till) error, workflow func(context.Context)) (*pawl.App, context.Context) {
	t.Helper()
	return openIn(t, t.TempDir(), pawl.Config{Logger: slog.New(slog.DiscardHandler)}, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *Till { return &Till{code: method} }, pawl.ReadOnly((*Till).Peek))
		pawl.RegisterWorkflow(app, mistakenOrder, func(ctx context.Context, _ int) (string, error) {
			workflow(ctx)
			return "", nil
		})
	})
}
