//go:build packages

package endings

// fate is what the world sees of an ending, with a policy of three attempts.
type fate struct {
	attempts int
	escapes  string // the story of an order whose code has no handler
	caught   string // and of one whose code catches every error
}

// A parked order is resumed twice: while the bank still fails, and then when it pays. Its twin is skipped.
const stops = "parked; resumed: parked; resumed: paid with 1 key; skipped: release, refund"

var (
	recorded       = fate{1, "paid with 1 key", "paid with 1 key"}
	refused        = fate{1, "failed: release", "refused with 1 key"}
	refusedLater   = fate{2, refused.escapes, refused.caught}
	refusedInDoubt = fate{2, "failed: release, refund", "in doubt with 1 key, refund"}
	unanswered     = fate{3, "failed: release, refund", "in doubt with 1 key, refund"}
	interrupted    = fate{3, unanswered.escapes + ", reported", unanswered.caught + ", reported"} // an attempt without a response may take effect after its undo
	unexpected     = fate{3, stops, "parked"}
	// The database has rolled the transaction back. Each resume tries it again.
	rejected = fate{1, "parked; resumed: parked; resumed: paid with 3 keys; skipped: release", "failed with 1 key"}
)

// A tool has no undo. If the agent catches the error, its model calls the tool once more, and then answers "failed".
const toolStops = "parked; resumed: parked; resumed: paid with 1 key; skipped: release, reported"

// ending is a row of the list.
type ending struct {
	place, script string
	only          string // the players that have the row; all if empty
	want          fate
}

var list = []ending{
	{"action", "paid", "", recorded},
	{"action", "declined", "", refused},
	{"action", "network, declined", "", fate{2, interrupted.escapes, interrupted.caught}},
	{"action", "network, stored", "", refusedLater},
	{"action", "network", "", interrupted},
	{"action", "time-out", "", interrupted},
	{"action", "wait", "", unanswered},
	{"action", "selected", "", unanswered},
	{"action", "unknown", "", unexpected},
	{"action", "unknown, paid", "", fate{2, recorded.escapes, recorded.caught}},
	{"action", "sql 40001", "go", unanswered},
	{"action", "sql 40001", "typescript python java", interrupted}, // they count a conflict as a network error
	{"action", "sql 55P03", "", unexpected},
	{"action", "sql 42P01", "", unexpected},
	{"action", "sql 23505", "", unexpected},
	{"action", "misuse", "", fate{1, stops, "parked"}},

	{"action", "not-done", "", fate{3, "failed: release", "failed with 1 key"}},
	{"action", "not-done, paid", "", fate{2, recorded.escapes, recorded.caught}},
	{"action", "not-done, declined", "", refusedLater},
	{"action", "network, not-done, declined", "", fate{3, interrupted.escapes, interrupted.caught}},
	{"blocking", "slow paid", "", recorded},
	{"blocking", "slow declined", "", refused},
	{"blocking", "slow not-done, slow declined", "", refusedLater},

	{"action", "axios 402", "typescript", refused},
	{"action", "axios 503", "typescript", unexpected},
	{"action", "axios hang", "typescript", interrupted},
	{"action", "axios garble", "typescript", interrupted},

	{"future", "paid", "java", recorded},
	{"future", "declined", "java", refused},
	{"future", "not-done, declined", "java", refusedLater},
	{"future", "network", "java", interrupted},
	{"future", "unknown", "java", unexpected},
	{"future of a lambda", "declined", "java", refused},
	{"future as an object", "declined", "java", refused},

	{"transact", "paid", "", recorded},
	{"transact", "declined", "", refused},
	{"transact", "network, declined", "", refusedLater},
	{"transact", "network, sql 23505", "", fate{2, rejected.escapes, rejected.caught}},
	{"transact", "not-done, declined", "", refusedLater},
	{"transact", "unknown", "", unexpected},
	{"transact", "sql 55P03", "", unanswered},
	{"transact", "sql 22003", "", rejected},
	{"transact", "sql 22P02", "", rejected},
	{"transact", "sql 23505", "", rejected},
	{"transact", "sql 23514", "", rejected},
	{"transact", "sql P0001", "", rejected},
	{"transact", "sql 42P01", "", unexpected},
	{"transact", "network, sql 42P01", "", unexpected},

	{"tool", "paid", "", recorded},
	{"tool", "declined", "", fate{1, "failed: release", "failed with 2 keys"}},
	{"tool", "not-done, declined", "", fate{2, "failed: release", "failed with 2 keys"}},
	{"tool", "network", "", fate{3, "failed: release, reported", "failed with 1 key, reported"}},
	{"tool", "unknown", "", fate{3, toolStops, "parked"}},
	{"tool", "network, unknown", "", fate{3, toolStops, "parked"}},
	{"pydantic_ai", "signal, paid", "python", fate{2, "paid with 2 keys", "paid with 2 keys"}},
}

// No resume repeats an action that is at most once.
const awaitsSettlement = "parked; resumed: parked; resumed: parked; skipped: release, "

var (
	unconfirmed     = fate{1, awaitsSettlement + "refund, reported", "in doubt with 1 key"}
	unconfirmedTool = fate{1, awaitsSettlement + "reported", "parked"}
)

// atMostOnceList has the fates of a charge that is at most once, without a bound on the attempts.
var atMostOnceList = []ending{
	{"action", "paid", "", recorded},
	{"action", "declined", "", refused},
	{"action", "not-done, paid", "", fate{2, recorded.escapes, recorded.caught}},
	{"action", "not-done, unknown", "", fate{2, unconfirmed.escapes, unconfirmed.caught}},
	{"action", "network", "", unconfirmed},
	{"action", "wait", "", unconfirmed},
	{"action", "selected", "", unconfirmed},
	{"action", "unknown", "", unconfirmed},
	{"action", "sql 23505", "", unconfirmed},
	{"tool", "not-done, paid", "", fate{2, recorded.escapes, recorded.caught}},
	{"tool", "declined", "", fate{1, "failed: release", "failed with 2 keys"}},
	{"tool", "network", "", unconfirmedTool},
	{"tool", "unknown", "", unconfirmedTool},
}

// frameworks has the places for which "tool" stands.
var frameworks = map[string][]string{"python": {"pydantic_ai", "openai_agents"}, "typescript": {"vercel_ai"}}
