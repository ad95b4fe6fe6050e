package postgres

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// When a commit is canceled while it waits for a synchronous replica, PostgreSQL answers with success and a warning.
// Only the primary has that commit, so it counts as unanswered. The retry commits behind it, and waits for both.

var errUnconfirmed = errors.New("a commit was canceled while it waited for a synchronous replica; start the replica, or clear synchronous_standby_names")

// unconfirmedKey is in the custom data of a connection that has received the warning.
const unconfirmedKey = "unconfirmed"

// noteWarning recognizes the warning by its source, since it has no code of its own and the server translates its text.
func noteWarning(conn *pgconn.PgConn, n *pgconn.Notice) {
	if n.SeverityUnlocalized == "WARNING" && (n.Routine == "SyncRepWaitForLSN" || n.File == "syncrep.c") {
		conn.CustomData()[unconfirmedKey] = true
	}
}

// commit runs statements that write. It returns errUnconfirmed if a replica that has to confirm them has not.
func commit(ctx context.Context, pool *pgxpool.Pool, statements func(*pgx.Conn) error) error {
	return pool.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		noted := c.Conn().PgConn().CustomData()
		delete(noted, unconfirmedKey)
		if err := statements(c.Conn()); err != nil || noted[unconfirmedKey] == nil {
			return err
		}
		return errUnconfirmed
	})
}
