package postgres

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

// notifier implements bus.Bus with LISTEN and NOTIFY. A message is the payload of a notification, in base64, and the bell is the channel
// of the log.
//
// A transaction that only notifies writes nothing that a flush or a replica would have to confirm. It does need a lock that the
// whole server has once, which any other transaction with a NOTIFY holds until its commit is confirmed.
type notifier struct {
	data *database
	// server makes the connections. It has links of its own, so that a statement on the log which is given up does not end them.
	server *database
}

func newNotifier(d *database) *notifier {
	return &notifier{data: d, server: &database{url: d.url, config: d.config, log: d.log, now: d.now}}
}

func (n *notifier) Server() string { return n.server.url }

func (n *notifier) Bell() string { return n.data.schema }

func (n *notifier) OnBell(receive bus.Receiver) { n.data.listener.onBell.Store(&receive) }

// pass gives the message in a notification to a receiver, unless the payload is another program's.
func pass(receive bus.Receiver, payload []byte, pid uint32) {
	if data, err := base64.StdEncoding.AppendDecode(nil, payload); err == nil {
		receive(data, bus.Sender(pid))
	}
}

// busSession has the server end a session over TCP whose process has not read for 10 seconds (see endStalled).
const busSession = `SET tcp_user_timeout = '10s'`

func (n *notifier) Connect(ctx context.Context, address string, leaveRoom bool, receive bus.Receiver) (bus.Conn, error) {
	if n.data.sharesSessions.Load() { // a command gets this far, and its LISTEN would stay in a session of the application
		return nil, errors.New(poolerAdvice)
	}
	conn, err := n.server.connect(ctx)
	if err != nil {
		return nil, advised(err)
	}
	c := &busConn{server: n.server, conn: conn, receive: receive}
	ctx, stop := n.server.within(ctx, n.data.answerWait)
	defer stop()
	if err = n.prepare(ctx, conn, leaveRoom); err == nil {
		err = c.begin(ctx, address)
	}
	if err != nil {
		c.Close()
		return nil, advised(err)
	}
	return c, nil
}

func (n *notifier) prepare(ctx context.Context, conn *pgx.Conn, leaveRoom bool) error {
	if _, err := conn.Exec(ctx, busSession); err != nil {
		return err
	}
	if err := n.server.succeed(ctx, conn); err != nil || !leaveRoom {
		return err
	}
	var free int
	if err := conn.QueryRow(ctx, freeConnections).Scan(&free); err != nil && code(err) != codeNoPrivilege { // a managed service may forbid it
		return err
	} else if err == nil && free < leaderRoom {
		return fmt.Errorf("the server has %d connections left, and the next leader needs %d; %s", free, leaderRoom, connectionsAdvice)
	}
	return nil
}

// leaderRoom is the number of connections that a standby opens when it becomes the leader. If workers took those, all would wait for ever.
const leaderRoom = 4

// freeConnections counts under the limits of the server, the database and the role.
const freeConnections = `WITH a AS (SELECT datid, usesysid FROM pg_stat_get_activity(NULL) WHERE datid IS NOT NULL AND usesysid IS NOT NULL)
	SELECT least(
		current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int - (SELECT count(*) FROM a),
		(SELECT nullif(datconnlimit, -1) - (SELECT count(*) FROM a WHERE datid = d.oid) FROM pg_database d WHERE datname = current_database()),
		(SELECT nullif(rolconnlimit, -1) - (SELECT count(*) FROM a WHERE usesysid = r.oid) FROM pg_roles r WHERE rolname = session_user))::int`
