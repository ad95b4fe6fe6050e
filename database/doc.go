// Package database runs a transaction in your own PostgreSQL database exactly once, as an action of a workflow or a
// method. A plain action could commit, crash before Pawl records that, and insert the row again in its retry. This
// package prevents that:
//
//	db := database.New(pool) // a *sql.DB; NewPgx takes a pool of pgx
//
//	id, err := database.TransactOn(ctx, db, "insert", func(ctx context.Context, tx *sql.Tx, item string) (id int64, err error) {
//		err = tx.QueryRowContext(ctx, `INSERT INTO orders (item) VALUES ($1) RETURNING id`, item).Scan(&id)
//		return id, err
//	}, item)
//
// Create the package's table first, with [Schema] and [Owners]. The package links no driver. The guide is
// docs/guides/database.md.
//
// # How it works
//
// Each transaction first inserts the action's idempotency key into that table, and stores its result in the same row
// before it commits. A retry finds the row, and returns the result without running your statements. If the earlier
// attempt is still open, PostgreSQL makes the retry wait for it, because both insert the same primary key.
//
// An attempt finds the row in one of five states. The column result tells them apart:
//
//	new        'open', inserted by this transaction   your code runs
//	committed  JSON                                   the attempt returns that result
//	erased     'erased'                               the transaction has committed, and its result is gone: the invocation is parked
//	closed     NULL                                   after an undo or a declared error; nothing can commit under the key
//	open       'open', inserted by another one        your code called Commit itself: the invocation is parked
//
// An undo may run although the transaction has not committed, or not yet. [Revert] therefore locks the same row, and
// closes it. Before that it locks a row of its own, the receipt, whose key is the id of the undo. The receipt stores
// the key of the action that undid the transaction, which tells a retry from a second Revert.
//
// An attempt whose response was lost may still be running. So if a retry ends with a declared error, it closes the row
// before it reports the error. If that report is lost too, the next attempt finds the row closed, and the action
// continues under a new key.
//
// A missing row means that the transaction did not commit, unless someone deleted the row too early. So Revert parks
// its undo if Pawl has recorded that the transaction succeeded, or if the trigger of [Owners] has noted a deletion that
// may have included the row.
//
// The packages for TypeScript, Python and Java use the same table and statements. Package internal/spec/transaction is the
// model.
package database

// Schema is the SQL that creates the table of idempotency keys, unless it exists. Run it with your migrations. The
// command `pawl database prune` deletes the rows that are no longer needed.
const Schema = `CREATE TABLE IF NOT EXISTS pawl_transactions (
	key        text PRIMARY KEY, -- the idempotency key of the action
	result     text,             -- JSON, or open until the code has returned, or NULL if an undo has closed the key
	invocation text NOT NULL,    -- the invocation that has inserted the row
	root       text NOT NULL,    -- its outermost caller, if that may repeat the call; else the invocation
	created    timestamptz NOT NULL DEFAULT now()
)`

// Owners is the SQL that lets several applications share the table. It marks each new row with the application that
// wrote it, so that `pawl database prune` deletes only that application's rows. It also adds a trigger that notes all
// other deletions, for [Revert].
//
// Run it after [Schema]. It is safe to run again, and while your application is running transactions.
const Owners = `ALTER TABLE pawl_transactions ADD COLUMN IF NOT EXISTS owner text NOT NULL DEFAULT COALESCE(current_setting('pawl.owner', true), '');
` + notePruned
