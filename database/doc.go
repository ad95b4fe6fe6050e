// Package database runs a transaction in your own PostgreSQL as an action that happens exactly once:
//
//	db := database.New(pool) // a *sql.DB; NewPgx takes a pool of pgx
//
//	id, err := database.TransactOn(ctx, db, "insert", func(ctx context.Context, tx *sql.Tx, item string) (id int64, err error) {
//		err = tx.QueryRowContext(ctx, `INSERT INTO orders (item) VALUES ($1) RETURNING id`, item).Scan(&id)
//		return id, err
//	}, item)
//
// The package links no driver. docs/guides/database.md is its guide.
//
// # How it works
//
// Each transaction first inserts the action's idempotency key into the table of [Schema], and stores its result in that
// row before it commits. A later try finds the row, and returns the result without running the statements. While an
// earlier try is still open, PostgreSQL makes the later one wait for it, since both insert the same primary key.
//
// A try finds a row in one of four states. The column result tells them apart, so that all releases can share a table:
//
//	new        'open', inserted by this transaction   the code runs
//	committed  JSON                                   the try returns that result
//	closed     NULL                                   an undo or a refusal has closed it, and no try can commit under the key
//	open       'open', inserted by another one        the code has committed by itself: the invocation is parked
//
// An undo may arrive although the transaction has not committed, or not yet. [Revert] therefore takes the same row, and
// closes it. First it takes a row of its own, the receipt, whose key is the id of the undo. The result of the receipt is
// the key of the action that has taken the transaction back, which tells a repeated try from a second Revert.
//
// A try that has had no answer may still be on its way. So a later try that is refused closes the row too, and only then reports the
// refusal. If that report is lost, the next try finds the row closed, and the action continues under a new key.
//
// A missing row means that the transaction has not committed, unless the row was deleted too early. So Revert parks its undo if Pawl has
// recorded the success of the transaction, or if the trigger of [Owners] has noted a deletion that may have reached the row.
//
// The packages for TypeScript, Python and Java use the same table and statements. Package spec/transaction is the model.
package database

// Schema creates the table of keys, unless it exists. Run it with your migrations. The command pawl database prune
// deletes the rows that are no longer needed.
const Schema = `CREATE TABLE IF NOT EXISTS pawl_transactions (
	key        text PRIMARY KEY, -- the idempotency key of the action
	result     text,             -- JSON, or open until the code has returned, or NULL if an undo has closed the key
	invocation text NOT NULL,    -- the invocation that has inserted the row
	root       text NOT NULL,    -- its outermost caller, if that may repeat the call; else the invocation
	created    timestamptz NOT NULL DEFAULT now()
)`

// Owners gives each new row an owner, which is the application that has written it. The command pawl database prune deletes
// only the rows of its own application, so several can share the table. A trigger notes all other deletions, for [Revert].
// Run these statements after [Schema]. They may run again, and beside the transactions of any release.
const Owners = `ALTER TABLE pawl_transactions ADD COLUMN IF NOT EXISTS owner text NOT NULL DEFAULT COALESCE(current_setting('pawl.owner', true), '');
` + notePruned
