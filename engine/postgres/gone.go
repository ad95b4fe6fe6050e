package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/engine/tape"
)

// A schema without tables is new, or its data are gone. Empty tables in the place of missing data would acknowledge
// work that is lost when the data come back. The server has two kinds of evidence: processes that still hold the
// lock inUse, and a schema that was created under this name and then renamed.

const goneAdvice = "bring the tables back, and the processes continue; to give the data up or to restore a backup, stop all processes first"

// checkUnused returns an error if running processes have worked with the schema, which has no tables.
func (d *database) checkUnused(ctx context.Context, conn *pgx.Conn) error {
	var free bool
	if err := conn.QueryRow(ctx, `SELECT pg_try_advisory_xact_lock(`+inUse+`)`, d.schema).Scan(&free); err != nil || free {
		return err
	}
	return fmt.Errorf("%w: the tables of schema %s are gone, and running processes have worked with them: %s", tape.ErrAway, d.schema, goneAdvice)
}

// announceNew logs that the application begins without data. A renamed schema only causes a warning, since
// operators also rename a schema to begin anew. Its functions still have the former name in their text.
func (d *database) announceNew(ctx context.Context, conn *pgx.Conn) error {
	var renamed string
	err := conn.QueryRow(ctx, `SELECT coalesce(string_agg(nspname, ', '), '') FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace
		WHERE proname = 'save' AND strpos(prosrc, $1) > 0`, d.sql("pawl.head")).Scan(&renamed)
	switch {
	case err != nil:
		return err
	case renamed != "":
		d.log.Warn("creating empty tables, although a renamed schema has earlier data; if that is a mistake, stop all processes, drop the new schema and rename the other back",
			"schema", d.schema, "renamed", renamed)
	default:
		d.log.Info("creating empty tables: the application starts without data", "schema", d.schema)
	}
	return nil
}
