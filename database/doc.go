// Package database runs a transaction in your own PostgreSQL as an action that happens exactly once:
//
//	db := database.New(pool) // a *sql.DB; NewPgx takes a pool of pgx
//
//	id, err := database.Transact(ctx, db, "insert", func(ctx context.Context, tx *sql.Tx) (id int64, err error) {
//		err = tx.QueryRowContext(ctx, `INSERT INTO orders (item) VALUES ($1) RETURNING id`, item).Scan(&id)
//		return id, err
//	})
//
// The package links no driver. docs/guides/database.md is its guide.
//
// # How it works
//
// Each transaction first inserts the action's idempotency key into the table of [Schema], and stores its result in that
// row before it commits. A later try finds the row, and returns the result without running the statements. While an
// earlier try is still open, PostgreSQL makes the later one wait for it, since both insert the same primary key.
//
// An undo may arrive although the transaction has not committed, or not yet. [Revert] therefore takes the same row, and
// leaves it without a result. No try can commit under that key afterwards.
//
// The packages for TypeScript, Python and Java use the same table and statements. Package spec/transaction is the model.
package database

// Schema creates the table of keys, unless it exists. Run it with your migrations. The command pawl database prune
// deletes the rows that are no longer needed.
const Schema = `CREATE TABLE IF NOT EXISTS pawl_transactions (
	key        text PRIMARY KEY, -- the idempotency key of the action
	result     text,             -- JSON; NULL if an undo has closed the key
	invocation text NOT NULL,    -- the invocation that has inserted the row
	root       text NOT NULL,    -- its outermost caller, if that may repeat the call; else the invocation
	created    timestamptz NOT NULL DEFAULT now()
)`
