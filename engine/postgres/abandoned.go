package postgres

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// A session that waits for a lock does not notice that its connection was closed, so each retry would leave one behind,
// until the server accepts no login. Two measures end abandoned sessions:
//
//   - The server watches the socket while a statement runs. That needs no further login, and covers a process that has died.
//   - The next connection ends them, in case the close has not reached the server.
//
// A session that is committing stays. To end its wait for a replica would show readers a frame that a fail-over then
// takes away, and they would report a loss. Its retries wait for its locks, so at most three such sessions exist for a
// schema: one appends, one trims, and one saves the state.

// watchSocket has the server end the session soon after its connection is closed, and before the next attempt connects.
func watchSocket(ctx context.Context, conn *pgconn.PgConn) error {
	if err := conn.Exec(ctx, `SET client_connection_check_interval = '50ms'`).Close(); conn.IsClosed() {
		return err
	}
	return nil // a server on Windows refuses the setting
}

// markKey names the mark of a connection in its custom data. The mark is the key of an advisory lock that the session
// holds. Unlike a process id, the lock does not pass to the next client of a pooler.
const markKey = "mark"

// endMarked ends the sessions with the marks $1, except those that are committing.
const endMarked = `SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid)
	WHERE locktype = 'advisory' AND objsubid = 1 AND (classid::bigint << 32 | objid::bigint) = ANY ($1::bigint[])
	AND application_name = current_setting('application_name') AND (backend_xid IS NULL OR wait_event_type IN ('Lock', 'Client'))`

// succeed marks a connection that will stay open, and ends the sessions that this process has abandoned.
func (d *database) succeed(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, `SELECT pg_advisory_lock($1::bigint)`, conn.PgConn().CustomData()[markKey]); err != nil {
		return err
	}
	d.links.mu.Lock()
	marks := slices.Clone(d.links.abandoned)
	d.links.mu.Unlock()
	if len(marks) == 0 {
		return nil
	}
	if _, err := conn.Exec(ctx, endMarked, marks); err != nil && code(err) != codeNoPrivilege { // a managed service may forbid it
		return err
	}
	d.links.mu.Lock()
	defer d.links.mu.Unlock()
	d.links.abandoned = slices.DeleteFunc(d.links.abandoned, func(mark int64) bool { return slices.Contains(marks, mark) })
	return nil
}
