package manual

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl"
)

const ChatExport pawl.Workflow[string, string] = "chatExport"

// snippet: action-reads

func chatExport(ctx context.Context, id string) (string, error) {
	return pawl.ActOn(ctx, "export", transcript, id)
}

func transcript(ctx context.Context, id string) (string, error) {
	chat := pawl.Actor[*Chat](id)
	count, err := pawl.Call(ctx, chat, (*Chat).Count, pawl.None{}) // a read-only method
	if err != nil {
		return "", err
	}
	text := fmt.Sprint(count, " messages:")
	for entry, err := range pawl.ReadLog[string](ctx, chat, "messages", 1) {
		if err != nil {
			return "", err
		}
		text += " " + entry.Value
	}
	return text, nil
}

// end of snippet
