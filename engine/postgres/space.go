package postgres

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// tablespace is one that has tables or indexes of the schema.
type tablespace struct {
	Name    string
	Default bool // of the database
	Usable  bool // for the temporary files of this role
}

const tablespacesOf = `SELECT DISTINCT spcname, t.oid = dattablespace, t.oid = dattablespace OR has_tablespace_privilege(t.oid, 'CREATE')
	FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_database ON datname = current_database()
	JOIN pg_tablespace t ON t.oid = coalesce(nullif(reltablespace, 0), dattablespace) WHERE nspname = $1 AND relkind IN ('r', 'i') ORDER BY 1`

// disk reports the space in use, and the usual cause of a full disk. SQL does not show the free space.
func (d *database) disk(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	rows, _ := conn.Query(ctx, tablespacesOf, d.schema) // CollectRows returns the error
	spaces, err := pgx.CollectRows(rows, pgx.RowToStructByPos[tablespace])
	if err != nil {
		return engine.Finding{}, err
	}
	var untried strings.Builder
	for _, t := range spaces {
		if !t.Usable {
			fmt.Fprintf(&untried, "; to find out whether %s is full, the role needs GRANT CREATE ON TABLESPACE %[1]s", t.Name)
		} else if code(t.spill(ctx, conn)) == codeDiskFull {
			return engine.Found("space", engine.Warning, "the disk of PostgreSQL is full in the tablespace %s, so the leader cannot write and callers wait: free space there, "+
				"and look for unused slots in pg_replication_slots", t.Name), nil
		}
	}
	var size, slots string
	var isLogical bool
	err = conn.QueryRow(ctx, `SELECT (SELECT pg_size_pretty(sum(pg_total_relation_size(relid))) FROM pg_stat_user_tables WHERE schemaname = $1),
		(SELECT coalesce(string_agg(slot_name || ' (' || pg_size_pretty(pg_current_wal_lsn() - restart_lsn) || ')', ', '), '')
		FROM pg_replication_slots WHERE NOT active),
		EXISTS (SELECT FROM pg_replication_slots WHERE NOT active AND slot_type = 'logical')`, d.schema).Scan(&size, &slots, &isLogical)
	if isLogical {
		return engine.Found("space", engine.Warning, "unused replication slots keep WAL until the disk is full: %s. A logical slot is also unused while its subscriber fails, "+
			"as for a table that it lacks: read the subscriber's log. Drop the slot only if the subscriber is gone, since it would have to copy all data again", slots), err
	}
	if slots != "" {
		return engine.Found("space", engine.Warning, "unused replication slots keep WAL until the disk is full: %s; drop them with pg_drop_replication_slot", slots), err
	}
	return engine.Found("space", engine.Fine, "the tables take %s; watch the free space on the server, which SQL does not show%s", size, untried.String()), err
}

// spill has the server write a temporary file of about 1 MiB into the tablespace. That needs no WAL, for lack of which the server would stop.
func (t tablespace) spill(ctx context.Context, conn *pgx.Conn) error {
	place := pgx.Identifier{t.Name}.Sanitize()
	if t.Default {
		place = "" // which needs no right
	}
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `SELECT set_config('work_mem', '64kB', true), set_config('temp_tablespaces', $1, true)`, place)
		if err == nil {
			_, err = tx.Exec(ctx, `SELECT count(*) FROM generate_series(1, 75000)`)
		}
		return err
	})
}
