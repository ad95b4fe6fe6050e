// Command agent runs an agent's loop with a function in the place of the model, and approves its refund.
// See docs/guides/agent-loop.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
)

var bounded = pawl.Backoff{Attempts: 8, First: 500 * time.Millisecond} // a person waits for the answer

// Reply is an answer of the model.
type Reply struct {
	Text  string
	Tools []string
}

func model(history []string, show func(string)) Reply {
	reply := map[int]Reply{
		1: {"Let me look.", []string{"order", "parcel"}},
		4: {"It is broken.", []string{"refund"}},
		6: {"You have your money back.", nil},
	}[len(history)]
	show(reply.Text)
	return reply
}

// Chat is a conversation.
type Chat struct {
	messages pawl.Log[string]
	tools    pawl.Value[[]string]
}

// Send begins a turn.
func (c *Chat) Send(ctx context.Context, prompt string) (none pawl.None, err error) {
	pawl.Defer(ctx, (*Chat).Ended)
	c.messages.Append(ctx, "user: "+prompt)
	return pawl.TailSelf(ctx, (*Chat).Think, none)
}

// Think asks the model, and chooses the next step from its reply.
func (c *Chat) Think(ctx context.Context, none pawl.None) (pawl.None, error) {
	history, err := c.messages.Last(ctx, 40)
	if err != nil {
		return none, err
	}
	reply, err := pawl.Act(ctx, "model", func(ctx context.Context) (Reply, error) {
		return model(history, func(text string) { c.messages.Preview(ctx, text) }), nil
	}, bounded)
	c.messages.Append(ctx, "model: "+reply.Text)
	c.tools.Set(ctx, reply.Tools)
	switch {
	case err != nil || len(reply.Tools) == 0:
		return none, err
	case slices.Contains(reply.Tools, "refund"):
		return pawl.OnAnswer(ctx, pawl.Ask[bool](ctx, "approval", reply.Tools, pawl.Within(24*time.Hour)), (*Chat).Decided)
	}
	return pawl.TailSelf(ctx, (*Chat).UseTools, none)
}

// Decided runs the tools if they are approved.
func (c *Chat) Decided(ctx context.Context, approval pawl.Result[bool]) (none pawl.None, err error) {
	if !approval.Value {
		return none, approval.Err
	}
	return pawl.TailSelf(ctx, (*Chat).UseTools, none)
}

// UseTools runs the tools of the last reply side by side.
func (c *Chat) UseTools(ctx context.Context, none pawl.None) (pawl.None, error) {
	tools := c.tools.Get(ctx)
	results, errs := make([]string, len(tools)), make([]error, len(tools))
	var all sync.WaitGroup
	for n, tool := range tools {
		all.Go(func() {
			results[n], errs[n] = pawl.Act(ctx, fmt.Sprint("tool ", n), func(context.Context) (string, error) { return tool + " is done", nil }, bounded)
		})
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		return none, err
	}
	for _, result := range results {
		c.messages.Append(ctx, "tool: "+result)
	}
	return pawl.TailSelf(ctx, (*Chat).Think, none)
}

// Ended runs once after each turn, no matter how the turn ended.
func (c *Chat) Ended(ctx context.Context, _ pawl.Result[pawl.None]) (pawl.None, error) {
	c.messages.Append(ctx, "end")
	return pawl.None{}, nil
}

func main() {
	app, err := pawl.Open(context.Background(), "local:./data/agent", pawl.Config{App: "agent"})
	check(err)
	defer app.Close()
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 2 * time.Minute})
	pawl.Register[Chat](app)
	ctx, chat := app.Context(context.Background()), pawl.Actor[*Chat]("ann")
	check(app.Start(ctx))
	check(pawl.Tell(ctx, chat, (*Chat).Send, "Where is my teapot?"))
	for update, err := range pawl.Follow[string](ctx, chat, "messages", "") {
		if check(err); update.Form != pawl.UpdateEntry {
			continue
		}
		switch fmt.Println(update.Value); update.Value {
		case "model: It is broken.":
			check(pawl.Answer(ctx, chat, "approval", true))
		case "end":
			return
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
