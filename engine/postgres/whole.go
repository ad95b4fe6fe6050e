package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/engine/postgres/internal/ring"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// pg_restore creates the tables, fills them one by one, and adds each primary key after the rows of its table. A process
// that took such tables for a new engine would write into the empty log, and the restored rows would not fit any more.

// hasKeys asks whether the six tables of the schema $1 have their primary keys.
const hasKeys = `SELECT count(*) = 6 FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = c.relnamespace
	WHERE nspname = $1 AND contype = 'p' AND relname IN ('versions', 'log', 'head', 'files', 'chunks', 'cells')`

// hasRows asks for the rows that are created with the tables, and for a log if a leader has written the state.
const hasRows = `SELECT EXISTS (SELECT FROM pawl.versions) AND EXISTS (SELECT FROM pawl.head WHERE tenure = 0 OR EXISTS (SELECT FROM pawl.log))`

// hasWholeRings asks whether the schema $1 has no rings, or all $2 tables of its rings with their primary keys, and the trigger.
const hasWholeRings = `SELECT NOT EXISTS (SELECT FROM pg_proc WHERE pronamespace = n.oid AND proname = 'take_log_turn')
	OR EXISTS (SELECT FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE relnamespace = n.oid AND tgname = 'take_turn')
	AND (SELECT count(*) = $2 FROM pg_constraint JOIN pg_class c ON c.oid = conrelid
		WHERE relnamespace = n.oid AND contype = 'p' AND relname ~ '` + ringTablePattern + `')
	FROM pg_namespace n WHERE nspname = $1`

// ringTablePattern matches the names of the tables that ringTables counts.
const ringTablePattern = `^(rings|(log|chunks_blob|chunks_sst|chunks_history)_[1-8])$`

// ringTables counts the tables of all rings, and the table rings.
const ringTables = (1+len(fileRings))*ring.Tables + 1

// checkWhole returns an error that matches tape.ErrAway unless the tables are complete.
func (d *database) checkWhole(ctx context.Context, conn *pgx.Conn) error {
	var whole bool
	err := conn.QueryRow(ctx, hasKeys, d.schema).Scan(&whole)
	if whole {
		err = conn.QueryRow(ctx, hasWholeRings, d.schema, ringTables).Scan(&whole)
	}
	if whole && err == nil {
		err = conn.QueryRow(ctx, d.sql(hasRows)).Scan(&whole)
	}
	if err != nil || whole {
		return err
	}
	return fmt.Errorf("%w: the tables of schema %s are missing, or lack rows or primary keys, as during pg_restore: %s", tape.ErrAway, d.schema, goneAdvice)
}
