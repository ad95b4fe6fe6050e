package manual

import (
	"context"

	"github.com/pawl-go/pawl"
)

// snippet: summary

const Summary pawl.Workflow[string, pawl.None] = "summary"

func summary(ctx context.Context, notes string) (pawl.None, error) {
	text, err := pawl.ActOn(ctx, "summarize", writeSummary, notes, pawl.ReadStep)
	if err != nil {
		return pawl.None{}, err
	}
	return pawl.None{}, pawl.Append(ctx, text)
}

func writeSummary(ctx context.Context, notes string) (string, error) {
	return streamModel(notes, func(word string) { pawl.Preview(ctx, word) })
}

// end of snippet

func followSummary(ctx context.Context) {
	must(Summary.Start(ctx, "17", "notes").Wait(ctx))
	cursor, show := "", func(update pawl.Update[string]) { say(update.Value) }
	// snippet: follow-run
	for update, err := range Summary.Follow[string](ctx, "17", cursor) { // ends with the run
		if err != nil {
			break
		}
		show(update)
	}
	// end of snippet
}
