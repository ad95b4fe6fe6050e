package postgres

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// lockHolder finds a session that has held a lock on a table of the rings since before $1. The start of another role's
// transaction is hidden, so an idle session of unknown age is not found.
const lockHolder = `SELECT pid, application_name FROM pg_locks JOIN pg_stat_get_activity(NULL) a USING (pid) JOIN pg_database d ON d.oid = database
	WHERE datname = current_database() AND xact_start < $1 AND relation IN (SELECT inhrelid FROM pg_inherits WHERE inhparent IN ('pawl.log'::regclass, 'pawl.chunks'::regclass)) LIMIT 1`

// freeing reports how the space of old data is freed, and what prevents that.
func (d *database) freeing(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	const check = "freeing"
	r, err := d.readRings(ctx, conn)
	switch {
	case err != nil:
		return engine.Finding{}, err
	case !r.isOwner:
		return engine.Found(check, engine.Fine, "this role does not own the tables, so as a leader it deletes rows; the owner's TRUNCATE would write less WAL"), nil
	case !r.exist:
		return engine.Found(check, engine.Fine, "rows are deleted; unless the schema is published, a leader of this release adds the tables that it frees by TRUNCATE"), nil
	case r.enabled == nil:
		var size string
		err := conn.QueryRow(ctx, d.sql(`SELECT pg_size_pretty(pg_total_relation_size('pawl.log') + pg_total_relation_size('pawl.chunks'))`)).Scan(&size)
		return engine.Found(check, engine.Warning, "rows are deleted, which writes as much WAL as their insert did. To free old data by TRUNCATE, "+
			"the disk needs up to %s more until the present data has expired. If it has that room, run UPDATE %s.rings SET enabled = true; otherwise set false", size, d.schema), err
	case !r.areInUse():
		return engine.Found(check, engine.Fine, "rows are deleted, since %s.rings has enabled = false", d.schema), nil
	}
	var pid int
	var program string
	err = conn.QueryRow(ctx, d.sql(lockHolder), d.now().Add(-10*time.Minute)).Scan(&pid, &program)
	if errors.Is(err, pgx.ErrNoRows) {
		return engine.Found(check, engine.Fine, "whole tables are truncated"), nil
	}
	return engine.Found(check, engine.Warning, "session %d (%q) has locked the tables for over 10 minutes, and they grow until its transaction ends; "+
		"to end it: SELECT pg_terminate_backend(%[1]d)", pid, program), err
}
