package engine

import (
	"fmt"
	"time"
)

// Loss records that an engine has continued without work that it had acknowledged. The engine stores it with its
// data, and reports it in [Leader.Losses], from which pawl doctor and the metrics take it.
type Loss struct {
	At    time.Time `json:"at"`    // when the engine continued
	Cause string    `json:"cause"` // with the amount, if that is known
}

// lossWarns is how long pawl doctor warns of a loss. Afterwards it only names it.
const lossWarns = 7 * 24 * time.Hour

// ExamineLosses returns the finding of pawl doctor for the losses of an engine, the oldest first.
func ExamineLosses(losses []Loss, now time.Time) Finding {
	if len(losses) == 0 {
		return Found("losses", Fine, "none is recorded")
	}
	last := losses[len(losses)-1]
	says := fmt.Sprintf("%d recorded; at %s the engine continued without acknowledged work: %s", len(losses), last.At.UTC().Format(time.RFC3339), last.Cause)
	if now.Sub(last.At) > lossWarns {
		return Found("losses", Fine, "%s", says)
	}
	return Found("losses", Warning, "%s; compare the work before that time with your outside records", says)
}
