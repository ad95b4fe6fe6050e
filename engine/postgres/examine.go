package postgres

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Examine checks the server and the tables. It needs no more rights than the engine.
func (d *database) Examine(ctx context.Context) (found []engine.Finding, err error) {
	err = d.with(ctx, func(conn *pgx.Conn) error {
		if err := d.settle(ctx, conn); err != nil {
			return err
		}
		for _, check := range []struct {
			advice string // the name of a check that can only warn; its failure prevents no start
			run    func(context.Context, *pgx.Conn) (engine.Finding, error)
		}{
			{"", server},
			{"", d.pooler},
			{"commits", commits},
			{"replicas", replicas},
			{"connections", connections},
			{"clocks", d.clock},
			{"", d.tables},
			{"space", d.disk},
			{"freeing", d.freeing},
			{"publications", d.published},
			{"bloat", d.bloat},
			{"transactions", d.transactions},
		} {
			f, err := check.run(ctx, conn)
			if err != nil && (check.advice == "" || conn.IsClosed()) {
				return err
			}
			if err != nil {
				f = engine.Found(check.advice, engine.Warning, "not checked: %v", err)
			}
			found = append(found, f)
		}
		return nil
	})
	return found, err
}

func server(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	var version int
	var encoding string
	err := conn.QueryRow(ctx, `SELECT current_setting('server_version_num')::int / 10000, current_setting('server_encoding')`).Scan(&version, &encoding)
	switch {
	case encoding != "UTF8" && encoding != "SQL_ASCII":
		return engine.Found("server", engine.Unsafe, "the encoding %s cannot hold every actor id: use a database with UTF8", encoding), err
	case encoding == "SQL_ASCII":
		return engine.Found("server", engine.Warning, "with the encoding SQL_ASCII, a value with a \\u escape fails queries of the view state: use a database with UTF8"), err
	case version < 15:
		return engine.Found("server", engine.Warning, "PostgreSQL %d is not tested: use 15 or newer", version), err
	}
	return engine.Found("server", engine.Fine, "PostgreSQL %d", version), err
}

const poolerAdvice = "a pooler in transaction mode shares sessions between connections, so LISTEN and the settings of a session are lost, and a fail-over goes unnoticed: " +
	"use the direct URL of the database, or that of a pooler in session mode. On Supabase that is port 5432, and on Neon the host without -pooler; in PgBouncer set pool_mode = session"

// pooler looks for a pooler in transaction mode, which hands one session to several connections, or several
// sessions to one.
func (d *database) pooler(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	f := engine.Found("pooler", engine.Fine, "each connection keeps its session")
	err := d.with(ctx, func(other *pgx.Conn) error {
		var sessions [8]int
		for i := range sessions {
			if err := []*pgx.Conn{conn, conn, other, other}[i%4].QueryRow(ctx, `SELECT pg_backend_pid()`).Scan(&sessions[i]); err != nil {
				return err
			}
		}
		if a, b := sessions[0], sessions[2]; a == b || sessions != [8]int{a, a, b, b, a, a, b, b} {
			f = engine.Found("pooler", engine.Unsafe, "%s", poolerAdvice)
			d.sharesSessions.Store(true)
		}
		return nil
	})
	return f, err
}

func commits(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	var fsync, mode string
	err := conn.QueryRow(ctx, `SELECT current_setting('fsync'), current_setting('synchronous_commit')`).Scan(&fsync, &mode)
	switch {
	case fsync == "off":
		return engine.Found("commits", engine.Warning, "a power cut can destroy the database: set fsync = on"), err
	case mode == "off":
		return engine.Found("commits", engine.Fine, "synchronous_commit is off, and Pawl turns it on for its own sessions"), err
	}
	return engine.Found("commits", engine.Fine, "synchronous_commit is %s", mode), err
}

func replicas(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	var n int
	var awaited bool
	err := conn.QueryRow(ctx, `SELECT count(*), current_setting('synchronous_standby_names') <> '' AND current_setting('synchronous_commit') <> 'local'
		FROM pg_stat_replication`).Scan(&n, &awaited)
	switch {
	case n == 0 && awaited:
		return engine.Found("replicas", engine.Warning, "commits wait for a replica, and none is connected: start it, or clear synchronous_standby_names"), err
	case n == 0:
		return engine.Found("replicas", engine.Fine, "none: the data is as safe as the storage of this server"), err
	case !awaited:
		return engine.Found("replicas", engine.Warning, "commits wait for none of the %d, so a fail-over can undo steps that were acknowledged: set synchronous_standby_names, and synchronous_commit = on", n), err
	}
	return engine.Found("replicas", engine.Fine, "%d, and commits wait for a replica", n), err
}

func connections(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	var used, most int
	err := conn.QueryRow(ctx, `SELECT sum(numbackends), current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
		FROM pg_stat_database`).Scan(&used, &most)
	if most-used < 8 {
		return engine.Found("connections", engine.Warning, "%d of %d are in use, and the next leader needs up to 8: raise max_connections", used, most), err
	}
	return engine.Found("connections", engine.Fine, "%d of %d are in use", used, most), err
}

func (d *database) clock(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	var there int64 // the text of a time depends on DateStyle
	err := conn.QueryRow(ctx, `SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint`).Scan(&there)
	return engine.CompareClock("PostgreSQL", d.now(), time.UnixMilli(there)), err
}

func (d *database) tables(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	v, err := d.version(ctx, conn)
	if err == nil && v == 0 {
		err = cmp.Or(d.checkUnused(ctx, conn), errors.New("schema "+d.schema+" has no tables; the first process of the application creates them"))
	}
	return engine.Found("schema", engine.Fine, "%s, version %d", d.schema, v), err
}

func (d *database) bloat(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	var live, dead int64
	var automatic bool
	err := conn.QueryRow(ctx, `SELECT sum(n_live_tup), sum(n_dead_tup), current_setting('autovacuum')::boolean
		FROM pg_stat_user_tables WHERE schemaname = $1`, d.schema).Scan(&live, &dead, &automatic)
	switch {
	case !automatic:
		return engine.Found("bloat", engine.Warning, "the space of deleted rows is never used again: set autovacuum = on"), err
	case dead > 2*live+500_000: // more than the trims between two runs of autovacuum
		return engine.Found("bloat", engine.Warning, "%d rows are dead and %d live: run VACUUM on the tables of schema %s, and raise autovacuum_vacuum_cost_limit", dead, live, d.schema), err
	}
	return engine.Found("bloat", engine.Fine, "%d rows are dead and %d live", dead, live), err
}

// transactions looks for one that keeps VACUUM from removing dead rows. The start of another role's
// transaction is hidden, so the number of commits since then counts too.
func (d *database) transactions(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	var pid, behind int
	err := conn.QueryRow(ctx, `SELECT pid, behind FROM pg_stat_activity, greatest(age(backend_xmin), age(backend_xid)) AS behind
		WHERE coalesce(datname = current_database(), true) AND pid <> pg_backend_pid() AND (behind > 500000 OR behind > 0 AND xact_start < $1)
		ORDER BY behind DESC LIMIT 1`, d.now().Add(-10*time.Minute)).Scan(&pid, &behind)
	if errors.Is(err, pgx.ErrNoRows) {
		return engine.Found("transactions", engine.Fine, "none is old enough to hold VACUUM back"), nil
	}
	return engine.Found("transactions", engine.Warning,
		"one has been open for %d commits, and no deleted row is freed until it ends: SELECT pg_terminate_backend(%d), and set idle_in_transaction_session_timeout", behind, pid), err
}
