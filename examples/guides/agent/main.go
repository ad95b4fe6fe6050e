// Command agent runs an agent's loop with a function in the place of the model, and approves its refund.
// See docs/guides/agent-loop.md.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pawl-go/pawl"
)

var bounded = pawl.Backoff{Attempts: 8, First: 500 * time.Millisecond} // a person waits for the answer

// Reply is an answer of the model.
type Reply struct {
	Text  string
	Tools []string
}

func model(ctx context.Context, history []string) (Reply, error) {
	reply := map[int]Reply{
		1: {"Let me look.", []string{"order", "parcel"}},
		4: {"It is broken.", []string{"refund"}},
		6: {"You have your money back.", nil},
	}[len(history)]
	pawl.Preview(ctx, reply.Text)
	return reply, nil
}

// Chat keeps the messages of the finished turns.
type Chat struct{ messages pawl.Log[string] }

// History returns the latest messages.
func (c *Chat) History(ctx context.Context, _ pawl.None) ([]string, error) {
	return c.messages.Last(ctx, 40)
}

// Add stores the messages of a turn.
func (c *Chat) Add(ctx context.Context, messages []string) (pawl.None, error) {
	for _, m := range messages {
		c.messages.Append(ctx, m)
	}
	return pawl.None{}, nil
}

// Prompt begins a turn.
type Prompt struct{ Chat, Text string }

// Turn answers one prompt. Its runs have the id of their chat, so a chat has one turn at a time.
const Turn pawl.Workflow[Prompt, pawl.None] = "turn"

func turn(ctx context.Context, p Prompt) (none pawl.None, err error) {
	chat := pawl.Actor[*Chat](p.Chat)
	history, err := pawl.Call(ctx, chat, (*Chat).History, none)
	earlier := len(history)
	say := func(message string) {
		if err == nil {
			history, err = append(history, message), pawl.Append(ctx, message)
		}
	}
	for say("user: " + p.Text); err == nil; {
		var reply Reply
		reply, err = pawl.ActOn(ctx, "model", model, history, pawl.ReadStep, bounded)
		if say("model: " + reply.Text); err == nil && len(reply.Tools) == 0 {
			return pawl.Call(ctx, chat, (*Chat).Add, history[earlier:])
		}
		for i := 0; i < len(reply.Tools) && err == nil; i++ {
			var result string
			result, err = use(ctx, reply.Tools[i])
			say("tool: " + result)
		}
	}
	return none, err
}

func use(ctx context.Context, tool string) (string, error) {
	if tool == "refund" {
		if approved, err := pawl.Receive[bool](ctx, "approval", pawl.Within(24*time.Hour)); !approved {
			return "refused", err
		}
	}
	return pawl.ActOn(ctx, "tool", func(_ context.Context, tool string) (string, error) { return tool + " is done", nil }, tool, bounded)
}

func main() {
	app, err := pawl.Open(context.Background(), "local:./data/agent", pawl.Config{App: "agent"})
	check(err)
	defer app.Close()
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 2 * time.Minute})
	pawl.Register[Chat](app)
	pawl.RegisterWorkflow(app, Turn, turn)
	ctx := app.Context(context.Background())
	check(app.Start(ctx))
	_, err = Turn.Start(ctx, "ann", Prompt{"ann", "Where is my teapot?"}, pawl.NewRun("first prompt")).Began()
	check(err)
	for update, err := range Turn.Follow[string](ctx, "ann", "") {
		if check(err); update.Form != pawl.UpdateEntry {
			continue
		}
		if fmt.Println(update.Value); update.Value == "model: It is broken." {
			check(pawl.Offer(ctx, Turn.Ref("ann"), "approval", true))
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
