// Barges is the worker of the tests of a roll-back. It compiles with this build and with each release since 0.7.
// Its arguments are the URLs of the engine and of the provider, which decides the answer of each action.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
)

const (
	barge pawl.Workflow[string, string]    = "barge"
	repay pawl.UndoFunc[string, pawl.None] = "repay"
)

var errDeclined = errors.New("declined")

func send(effect, key string) error {
	r, err := http.Get(os.Args[2] + "?" + url.Values{"effect": {effect}, "key": {key}}.Encode())
	if err != nil {
		return err
	}
	defer r.Body.Close()
	switch answer, _ := io.ReadAll(r.Body); string(answer) {
	case "granted":
		return nil
	case "declined":
		return pawl.Final(errDeclined)
	}
	return errors.New("503")
}

func pay(ctx context.Context, run, debt string) error {
	policy := pawl.Backoff{Attempts: 1}
	if strings.HasPrefix(run, "patient") {
		policy = pawl.Backoff{First: time.Hour, Max: time.Hour}
		_ = json.Unmarshal([]byte(`{"Patient": true}`), &policy) // 0.7 lacks the field
	}
	_, err := pawl.ActOn(ctx, debt, func(ctx context.Context, effect string) (pawl.None, error) {
		return pawl.None{}, send(effect, pawl.StepID(ctx))
	}, run+" "+debt, policy, repay.Undo())
	return err
}

// Sluice is the actor that barges call.
type Sluice struct{ passages pawl.Value[int] }

// Pass returns the number of its successes.
func (s *Sluice) Pass(ctx context.Context, run string) (int, error) {
	for _, debt := range []string{"gate", "toll", "wharf"} {
		if err := pay(ctx, run, debt); err != nil {
			return 0, err
		}
	}
	return s.passages.Update(ctx, func(n int) int { return n + 1 }), nil
}

// Guide is a method between a run and Pass.
func (s *Sluice) Guide(ctx context.Context, run string) (int, error) {
	return pawl.Call(ctx, pawl.Actor[*Sluice](run), (*Sluice).Pass, run, pawl.Once("pass"))
}

// pass pays the toll in the way that the id of the run names.
func pass(ctx context.Context, run string) (int, error) {
	guide := pawl.Actor[*Sluice](run + "-guide")
	switch {
	case strings.Contains(run, "call"):
		return pawl.Call(ctx, pawl.Actor[*Sluice](run), (*Sluice).Pass, run)
	case strings.Contains(run, "guided"):
		return pawl.Call(ctx, guide, (*Sluice).Guide, run)
	case strings.Contains(run, "join"):
		both, err := pawl.All(ctx, pawl.Delegate(ctx, "guide", guide, (*Sluice).Guide, run),
			pawl.Delegate(ctx, "tug", pawl.Actor[*Sluice](run+"-tug"), (*Sluice).Pass, "tug of "+run))
		if len(both) == 0 {
			return 0, err
		}
		return both[0].Value, both[0].Err
	}
	return 1, pay(ctx, run, "toll")
}

func sail(ctx context.Context, run string) (string, error) {
	if err := pay(ctx, run, "fare"); err != nil {
		return "", err
	}
	passages, err := pass(ctx, run)
	if errors.Is(err, errDeclined) {
		if send(run+" bug", "") != nil {
			panic("a bug")
		}
		passages, err = 0, pay(ctx, run, "detour")
	}
	if err == nil {
		_, err = pawl.Receive[string](ctx, "news")
	}
	return fmt.Sprint("passages: ", passages), err
}

func main() {
	app, err := pawl.Open(context.Background(), os.Args[1], pawl.Config{App: "orders"})
	if err != nil {
		log.Fatal(err)
	}
	pawl.Edition(app, 2)
	pawl.RegisterError("declined", errDeclined)
	pawl.Register[Sluice](app)
	pawl.RegisterWorkflow(app, barge, sail)
	pawl.RegisterUndo(app, repay, func(_ context.Context, effect, key string, _ *pawl.None) error { return send(effect+" repaid", key) })
	if err := app.Start(context.Background()); err != nil {
		log.Fatal(err)
	}
	fmt.Println("barges are hosted")
	select {}
}
