// Package endings leads one list of the ways in which an action attempt can end through all four languages, through their transactions, and through
// each adapter for agents. It judges by the requests that a bank receives.
//
// Each player hosts the workflow "order", which reserves and then charges, each with an undo. The charge posts its idempotency key to the
// bank, whose answer names the ending that the player then produces, such as "declined" or "sql 23505". The input of an order has:
//
//	place         where the charge runs: "action", "blocking" (an action that times out before a slow charge ends, and whose client cannot be interrupted),
//	              "keyless" (an action that does not use its key), "transact", "locked out" (a transaction whose role cannot log in),
//	              or the name of a framework
//	catches       the code catches each error of the charge, and returns "refused", "failed" or "in doubt"; an agent calls its tool again
//	attempts      of the charge's policy; 0 for no bound
//	first         the first wait of that policy, in milliseconds
//	key_life      of that policy, in milliseconds; 0 for the default
//	no_undo       the charge has no undo
//	at_most_once  the charge is declared so
//
// The ending "stored" is a refusal that holds for its key. "busy 5" is a client's error for the status 429 with Retry-After: 5, and
// "not-done 5" declares that error as not done. The bank takes time for an ending after "slow", and after "held" it first waits for the test.
//
// A player has a default policy with waits of at most 2 ms and a timeout of 5 s.
//
// Run it with go test -tags packages ./internal/test/endings.
package endings
