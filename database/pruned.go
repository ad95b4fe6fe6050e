package database

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// notePruned is the second part of [Owners]. The owner's own prune names itself in the setting pawl.owner, and deletes no row that is
// needed. For any other deletion of committed keys, the trigger notes a time after the start of all their transactions. That time
// has a margin for the difference between the clocks of Pawl and PostgreSQL.
const notePruned = `CREATE TABLE IF NOT EXISTS pawl_transactions_pruned (
	owner text PRIMARY KEY,
	until timestamptz NOT NULL -- keys of transactions that began before may be missing
);
GRANT SELECT ON pawl_transactions_pruned TO PUBLIC;
CREATE OR REPLACE FUNCTION pawl_transactions_note_pruned() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	EXECUTE 'INSERT INTO ' || quote_ident(TG_TABLE_SCHEMA) || $insert$.pawl_transactions_pruned AS p
		SELECT owner, least(clock_timestamp(), max(created) + interval '1 hour') FROM deleted
		WHERE result <> 'open' AND (owner = '' OR owner IS DISTINCT FROM current_setting('pawl.owner', true)) GROUP BY owner
		ON CONFLICT (owner) DO UPDATE SET until = greatest(p.until, excluded.until)$insert$;
	RETURN NULL;
END $$;
DROP TRIGGER IF EXISTS note_pruned ON pawl_transactions;
CREATE TRIGGER note_pruned AFTER DELETE ON pawl_transactions REFERENCING OLD TABLE AS deleted
	FOR EACH STATEMENT EXECUTE FUNCTION pawl_transactions_note_pruned()`

const (
	notesPruned = `SELECT to_regclass('pawl_transactions_pruned') IS NOT NULL`
	prunedSince = `SELECT EXISTS (SELECT FROM pawl_transactions_pruned WHERE owner IN ('', $1) AND until >= $2::text::timestamptz)`
)

// checkNotPruned is called for the key of an undo's transaction if that has had no row. It returns a fault unless the missing row
// means that the transaction has not committed.
func (r *keyRow) checkNotPruned(ctx context.Context) error {
	attempt := dispatch.From(ctx)
	pruned, since := dispatch.Undone(attempt.Request().Undo)
	var noted bool
	err := r.tx.queryRow(ctx, notesPruned).Scan(&noted)
	if err == nil && noted && !pruned {
		err = r.tx.queryRow(ctx, prunedSince, dispatch.KeyOwner(attempt.Worker().Session()), since).Scan(&pruned)
	}
	if err != nil || !pruned {
		return ownError("look for pruned keys", err)
	}
	return fault(pawl.ErrBadState, fmt.Errorf("the key %s is missing from pawl_transactions, and may have been pruned: "+
		"insert it with the result of its transaction, or with NULL if that has not committed, and resume the undo", r.key))
}
