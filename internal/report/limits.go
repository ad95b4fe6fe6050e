package report

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Limits lists the limits that an operator has changed, or that were used since the engine was
// opened.
type Limits struct {
	Items []Limit `json:"items"` // by name
}

// Limit is a limit as it is in force, with its use.
type Limit struct {
	engine.Limit
	Code     engine.Limit    `json:"code"`
	Override engine.Override `json:"override,omitzero"`
	Running  int             `json:"running"`
	Waiting  int             `json:"waiting"`
	Longest  time.Duration   `json:"longest_ns"`        // of the present waits
	Shares   []Share         `json:"shares,omitempty"`  // the 100 of which most wait
	Waiters  []LimitWaiter   `json:"waiters,omitempty"` // the 20 oldest
	// OpenRuns is true for a limit on open runs. Running then counts the places that are taken.
	OpenRuns bool `json:"open_runs,omitempty"`
	// Places has up to 100 of those: first the places for which the Waiters wait, and then the oldest.
	Places []Place `json:"places,omitempty"`
	// Shards is the number of shards whose use is added up, each of which has the places of the limit. It is 0 for one.
	Shards int `json:"shards,omitempty"`
}

// Place is a run that counts towards a limit on open runs.
type Place struct {
	Name
	Since time.Time `json:"since"`
	Share string    `json:"share,omitempty"`
	Ended bool      `json:"ended,omitempty"` // only its undos or its children are still open
	Lent  bool      `json:"lent,omitempty"`  // a descendant has the place, so this run does not count
}

// Share is the use of a limit with one value of its label.
type Share struct {
	Value   string `json:"share"`
	Running int    `json:"running"`
	Waiting int    `json:"waiting"`
}

// LimitWaiter is an invocation whose method or action waits for a limit.
type LimitWaiter struct {
	Name
	Since    time.Time `json:"since"`
	Share    string    `json:"share,omitempty"`
	Priority string    `json:"priority"` // begun, high, normal or low
	Why      string    `json:"why"`
}
