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

// checkNotRenamed returns an error if the missing schema exists under another name, whose functions still have the former name in their text.
// An operator who has put a schema aside to begin anew says so by creating the empty schema.
func (d *database) checkNotRenamed(ctx context.Context, conn *pgx.Conn) error {
	var renamed string
	err := conn.QueryRow(ctx, `SELECT coalesce(min(quote_ident(nspname)), '') FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace
		WHERE proname = 'save' AND strpos(prosrc, $1) > 0`, d.sql("pawl.head")).Scan(&renamed)
	if err != nil || renamed == "" {
		return err
	}
	return fmt.Errorf(`%w: schema %s is missing, and the renamed schema %s has its data: to continue with them, run ALTER SCHEMA %[3]s RENAME TO "%[2]s"; `+
		`to begin without data, run CREATE SCHEMA "%[2]s" as Pawl's role`, tape.ErrAway, d.schema, renamed)
}
