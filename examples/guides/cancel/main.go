// Command cancel cancels a chat whose model stalls after two words, and keeps those words.
// See docs/guides/cancel.md.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pawl-go/pawl"
)

var speaking = make(chan bool, 1)

// Chat is busy during a turn.
type Chat struct{ busy pawl.Value[bool] }

// Send begins a turn.
func (c *Chat) Send(ctx context.Context, prompt string) (string, error) {
	pawl.Defer(ctx, (*Chat).Ended)
	c.busy.Set(ctx, true)
	return pawl.TailSelf(ctx, (*Chat).Think, prompt)
}

// Think stands for a model that stalls. After a cancellation it returns the words so far.
func (c *Chat) Think(ctx context.Context, prompt string) (string, error) {
	return pawl.Act(ctx, "reply", func(ctx context.Context) (string, error) {
		speaking <- true
		<-ctx.Done()
		return "Once upon", nil
	})
}

// Ended runs no matter how the turn ends.
func (c *Chat) Ended(ctx context.Context, _ pawl.Result[pawl.None]) (pawl.None, error) {
	c.busy.Set(ctx, false)
	return pawl.None{}, nil
}

// State says whether a turn is under way.
func (c *Chat) State(ctx context.Context, _ pawl.None) (string, error) {
	if c.busy.Get(ctx) {
		return "busy", nil
	}
	return "idle", nil
}

func main() {
	app := must(pawl.Open(context.Background(), "local:./data/turns", pawl.Config{App: "turns"}))
	defer app.Close()
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 2 * time.Minute})
	pawl.Register[Chat](app)
	ctx, chat := app.Context(context.Background()), pawl.Actor[*Chat]("ann")
	must(0, app.Start(ctx))
	turn := pawl.Go(ctx, chat, (*Chat).Send, "a story", pawl.Within(5*time.Minute))
	<-speaking
	must(0, pawl.Cancel(ctx, chat, "the user has pressed stop"))
	fmt.Println(must(turn.Wait(ctx)))
	fmt.Println(must(turn.Status(ctx)).Status)
	fmt.Println(must(pawl.Call(ctx, chat, (*Chat).State, pawl.None{})))
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
