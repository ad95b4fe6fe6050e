package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

//go:embed schema1.sql
var schema1 string

// migrations lead from each version of the tables to the next. One that was released is never changed.
var migrations = []string{schema1}

// Prepare creates the schema and its tables, or migrates them to the version of this program.
func (d *database) Prepare(ctx context.Context) error {
	return d.with(ctx, func(conn *pgx.Conn) error {
		if err := d.settle(ctx, conn); err != nil {
			return err
		}
		if v, err := d.version(ctx, conn); err != nil || v == len(migrations) {
			return err
		}
		err := pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(pgx.Tx) error { return d.migrate(ctx, conn) })
		if err != nil {
			return fmt.Errorf("create the tables of schema %s: %w", d.schema, err)
		}
		return nil
	})
}

// ours asks whether the schema $1 has Pawl's tables. A table named versions may be another program's.
const ours = `SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = $1 AND tablename = 'versions')
	AND EXISTS (SELECT FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace WHERE nspname = $1 AND proname = 'save' AND 'cell_values' = ANY (proargnames))`

// settle decides what schema=public means, before anything else uses the schema. Prisma's URLs end with it, and
// Pawl's tables do not belong among the user's, so it means the default unless the data are in public already.
func (d *database) settle(ctx context.Context, conn *pgx.Conn) error {
	if !d.unsettled {
		return nil
	}
	var there bool
	if err := conn.QueryRow(ctx, ours, d.schema).Scan(&there); err != nil {
		return err
	}
	if d.unsettled = false; !there {
		d.schema = standardSchema
	}
	return nil
}

// version returns that of the tables, 0 if there are none. It rejects a version that is too new.
func (d *database) version(ctx context.Context, conn *pgx.Conn) (v int, err error) {
	var exists bool
	err = conn.QueryRow(ctx, ours, d.schema).Scan(&exists)
	if exists {
		err = conn.QueryRow(ctx, d.sql(`SELECT coalesce(max(version), 0) FROM pawl.versions`)).Scan(&v)
	}
	switch {
	case err != nil:
		return 0, fmt.Errorf("read the version of schema %s: %w", d.schema, err)
	case exists && v <= len(migrations):
		return v, d.checkWhole(ctx, conn)
	case v > len(migrations):
		return 0, fmt.Errorf("schema %s has version %d, and this program knows %d: use a newer Pawl", d.schema, v, len(migrations))
	}
	return v, nil
}

// compressLog has the server compress large frames, if it has LZ4. Its other method is too slow. Every release reads such a table, so
// this is no migration. Existing tables are left alone, since the statement would stop all appends while it waits for a pg_dump.
const compressLog = `DO $$ BEGIN
	ALTER TABLE pawl.log ALTER frame SET STORAGE EXTENDED, ALTER frame SET COMPRESSION lz4;
EXCEPTION WHEN feature_not_supported THEN NULL;
END $$`

// hastenVacuum lifts the throttle of autovacuum for the tables whose rows are deleted while the rings are not in use. With the standard throttle, a vacuum
// of their TOAST tables frees less than large payloads write, and the files grow without a bound. This is no migration either.
const hastenVacuum = `ALTER TABLE pawl.log SET (autovacuum_vacuum_cost_delay = 0); ALTER TABLE pawl.chunks SET (autovacuum_vacuum_cost_delay = 0)`

// migrate runs in a transaction. Processes that start together take turns.
func (d *database) migrate(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, `SELECT pg_advisory_xact_lock(hashtext('pawl'), hashtext($1))`, d.schema); err != nil {
		return err
	}
	v, err := d.version(ctx, conn)
	if err != nil || v == len(migrations) {
		return err
	}
	statements := migrationsFrom(v)
	if v == 0 {
		statements, err = newTables(), d.create(ctx, conn)
	}
	if err == nil {
		_, err = conn.Exec(ctx, d.sql(statements))
	}
	return err
}

// migrationsFrom returns the statements that lead from a version to that of this program.
func migrationsFrom(version int) string {
	var all strings.Builder
	for v := version; v < len(migrations); v++ {
		fmt.Fprintf(&all, "%s\nINSERT INTO pawl.versions VALUES (%d, now());\n", migrations[v], v+1)
	}
	return all.String()
}

// newTables returns the statements that fill an empty schema.
func newTables() string {
	return "CREATE TABLE pawl.versions (version int PRIMARY KEY, since timestamptz NOT NULL);\n" + migrationsFrom(0) + compressLog + ";\n" + hastenVacuum + ";\n" + ringsSQL
}

// create prepares for newTables. It creates the schema only if that is missing: a role that owns its schema may not
// run CREATE SCHEMA IF NOT EXISTS.
func (d *database) create(ctx context.Context, conn *pgx.Conn) error {
	if err := d.checkUnused(ctx, conn); err != nil {
		return err
	}
	found, err := conn.Exec(ctx, `SELECT FROM pg_namespace WHERE nspname = $1`, d.schema)
	if err == nil && found.RowsAffected() == 0 {
		if err = d.checkNotRenamed(ctx, conn); err == nil {
			_, err = conn.Exec(ctx, `CREATE SCHEMA "`+d.schema+`"`)
		}
	}
	if err == nil {
		err = d.checkUnpublished(ctx, conn)
	}
	if err == nil {
		d.log.Info("creating empty tables: the application starts without data", "schema", d.schema)
	}
	return err
}
