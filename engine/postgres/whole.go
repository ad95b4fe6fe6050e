package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/engine/tape"
)

// pg_restore creates the tables, fills them one by one, and adds each primary key after the rows of its table. A process
// that took such tables for a new engine would write into the empty log, and the restored rows would not fit any more.

// hasKeys asks whether the six tables of the schema $1 have their primary keys.
const hasKeys = `SELECT count(*) = 6 FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = c.relnamespace
	WHERE nspname = $1 AND contype = 'p' AND relname IN ('versions', 'log', 'head', 'files', 'chunks', 'cells')`

// hasRows asks for the rows that are created with the tables, and for a log if a keeper has written the state.
const hasRows = `SELECT EXISTS (SELECT FROM pawl.versions) AND EXISTS (SELECT FROM pawl.head WHERE tenure = 0 OR EXISTS (SELECT FROM pawl.log))`

// checkWhole returns an error that matches tape.ErrAway unless the tables are complete.
func (d *database) checkWhole(ctx context.Context, conn *pgx.Conn) error {
	var whole bool
	err := conn.QueryRow(ctx, hasKeys, d.schema).Scan(&whole)
	if whole {
		err = conn.QueryRow(ctx, d.sql(hasRows)).Scan(&whole)
	}
	if err != nil || whole {
		return err
	}
	return fmt.Errorf("%w: the tables of schema %s are missing, or lack rows or primary keys, as during pg_restore: %s", tape.ErrAway, d.schema, goneAdvice)
}
