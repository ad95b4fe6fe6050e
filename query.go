package pawl

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/pawltype"
)

// Query filters a list of invocations or runs. An empty field matches everything. A query with ID, Since or Until also
// searches the history, which keeps ended invocations for 7 days by default.
type Query struct {
	Type, ID, Method string // type and id of the actor, and its method
	Status           Status
	Root             string    // id of the outermost caller
	Key              string    // idempotency key
	Since            time.Time // created, ended or parked at this time or later
	Until            time.Time // created before this time
	By               TimeOf    // the one time that Since and Until compare, so that adjacent ranges do not overlap
	Limit            int       // maximum number of results; 0 for no limit, or for 100 in a page
	Cursor           string    // [RunPage.Next] of the page before
	Values           bool      // lets [Workflow.Page] read inputs, results and errors

	// The next three fields select only runs of workflows.
	Label   string // "customer=ann": see [SetLabel]. Several labels have commas between them; write a comma or a % in a value as in a URL
	At      string // one of [Invocation.At]; "remind" also selects "remind#2"
	Release string // [Invocation.Release], or "none"

	onlyRuns bool
}

// TimeOf names a time of an invocation, for [Query.By].
type TimeOf = pawltype.TimeOf

// The values of TimeOf.
const (
	ByCreated = pawltype.TimeOfCreation
	ByEnded   = pawltype.TimeOfEnd // it selects no invocation that is open or parked
)

func (q Query) forEngine(s engine.Session) (engine.Query, error) {
	eq := engine.Query{
		Type: q.Type, ID: q.ID, Method: q.Method, Status: q.Status,
		Key: q.Key, Since: q.Since, Until: q.Until, By: q.By, Limit: q.Limit, At: q.At, Release: q.Release, OnlyRuns: q.onlyRuns,
	}
	var badLabel, badRoot, badCursor error
	eq.Labels, badLabel = engine.ParseLabelFilter(q.Label)
	eq.Behind, badCursor = view.ParseCursor(q.Cursor, s)
	if q.Root != "" {
		eq.Root, badRoot = parseID(q.Root)
	}
	return eq, cmp.Or(badLabel, badRoot, badCursor, view.CheckBy(q.By))
}
