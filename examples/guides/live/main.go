// Command live streams a reply as previews, follows the log, and watches a count.
// See docs/guides/live.md.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
)

// Chat keeps its replies in a log.
type Chat struct{ messages pawl.Log[string] }

// Send shows each word as a preview, and then appends the whole reply.
func (c *Chat) Send(ctx context.Context, prompt string) (pawl.None, error) {
	reply, err := pawl.Act(ctx, "reply", func(ctx context.Context) (string, error) {
		for word := range strings.FieldsSeq(strings.ToUpper(prompt)) {
			c.messages.Preview(ctx, word+" ")
			time.Sleep(200 * time.Millisecond)
		}
		return strings.ToUpper(prompt), nil
	})
	c.messages.Append(ctx, reply) // discarded if the method returns an error
	return pawl.None{}, err
}

// Count returns the number of replies.
func (c *Chat) Count(ctx context.Context, _ pawl.None) (int, error) { return c.messages.Len(ctx), nil }

func main() {
	app, err := pawl.Open(context.Background(), "local:./data/chat", pawl.Config{App: "chat"})
	check(err)
	defer app.Close()
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 2 * time.Minute})
	pawl.Register[Chat](app, pawl.ReadOnly((*Chat).Count))
	ctx, chat := app.Context(context.Background()), pawl.Actor[*Chat]("ann")
	check(app.Start(ctx))
	check(pawl.Tell(ctx, chat, (*Chat).Send, "one word at a time"))
	for update, err := range pawl.Follow[string](ctx, chat, "messages", "") {
		check(err)
		fmt.Fprint(os.Stderr, update.Text)
		if update.Form == pawl.UpdateEntry {
			fmt.Println(update.Position, update.Value)
			break
		}
	}
	for count, err := range pawl.Watch(ctx, chat, (*Chat).Count, pawl.None{}) {
		check(err)
		fmt.Println(count)
		break
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
