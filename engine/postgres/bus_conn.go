package postgres

import (
	"bufio"
	"context"
	"encoding/base64"
	"net"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

// The statements of a busConn. Their comment marks the session for endStalled.
const (
	relayMark    = `/* pawl relay */ `
	listenerMark = ` /* pawl listener */`

	notify = relayMark + `SELECT pg_notify($1, $2)`

	// mayInsert asks whether the role of the session $1 may append to the log in the schema $2, also after a SET ROLE. It has no row if that
	// session has ended. Every role may see which role a session has.
	mayInsert = relayMark + `SELECT EXISTS (SELECT FROM pg_roles r WHERE pg_has_role(a.usesysid, r.oid, 'MEMBER')
		AND has_table_privilege(r.oid, to_regclass(format('%I.log', $2::text)), 'INSERT')) FROM pg_stat_get_activity($1::int) a`

	// endStalled ends the listening sessions of this role whose processes do not read, such as paused ones. The server keeps all
	// notifications until such a session has passed them on, and a full queue fails every NOTIFY. A process that continues connects again.
	endStalled = relayMark + `SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
		WHERE usename = session_user AND pid <> pg_backend_pid() AND wait_event_type = 'Client' AND state_change < clock_timestamp() - interval '3 s'
		AND (starts_with(query, '` + relayMark + `') OR query LIKE 'LISTEN %` + listenerMark + `' AND wait_event = 'ClientWrite')`
)

// A connection runs endStalled when it has sent sweepBytes, and at least every sweepEvery.
const sweepBytes, sweepEvery = 16 << 20, 10 * time.Second

// busConn implements bus.Conn on one session. It speaks the protocol itself, since pgx cannot send while it waits for notifications.
type busConn struct {
	server  *database
	conn    *pgx.Conn
	receive bus.Receiver

	socket  net.Conn // nil before begin
	out     []byte
	payload []byte
	answers chan answer   // one slot: a call has one Sync
	failed  chan struct{} // closed when read has ended
	err     error         // why; set before that

	sent  int // bytes since the last sweep
	swept time.Time
}

// answer is the result of the statements before a Sync.
type answer struct {
	value string // in the last row; empty without one
	err   error
}

// begin takes the connection over from pgx, and listens.
func (c *busConn) begin(ctx context.Context, address string) error {
	if err := c.conn.PgConn().SyncConn(ctx); err != nil {
		return err
	}
	c.socket, c.answers, c.failed, c.swept = c.conn.PgConn().Conn(), make(chan answer, 1), make(chan struct{}), time.Now()
	go c.read()
	// A pooler that has replaced the session does not know the prepared statement. So the next Send fails, instead of LISTEN being lost in silence.
	c.add(&pgproto3.Parse{Name: "pawl_notify", Query: notify})
	_, err := c.query(ctx, relayMark+"LISTEN "+pgx.Identifier{address}.Sanitize())
	return err
}

func (c *busConn) read() {
	defer close(c.failed)
	in := pgproto3.NewFrontend(bufio.NewReaderSize(c.socket, 64<<10), nil)
	for a := (answer{}); ; {
		m, err := in.Receive()
		switch m := m.(type) {
		case *pgproto3.NotificationResponse:
			pass(c.receive, []byte(m.Payload), m.PID)
		case *pgproto3.DataRow:
			a.value = string(m.Values[0])
		case *pgproto3.ErrorResponse:
			a.err = pgconn.ErrorResponseToPgError(m)
		case *pgproto3.ReadyForQuery:
			c.answers <- a
			a = answer{}
		}
		if err != nil {
			if c.err = a.err; c.err == nil { // else the server has said why it ends the session
				c.err = err
			}
			return
		}
	}
}

func (c *busConn) add(m pgproto3.FrontendMessage) {
	c.out, _ = m.Encode(c.out) // it fails only for gigabytes
}

// sync sends the statements that were added as one transaction, and waits for their answer.
func (c *busConn) sync(ctx context.Context) (string, error) {
	began := time.Now()
	defer context.AfterFunc(ctx, func() { _ = c.socket.SetDeadline(time.Now()) })()
	c.add(&pgproto3.Sync{})
	_, err := c.socket.Write(c.out)
	if c.out = c.out[:0]; err != nil {
		_ = c.socket.SetDeadline(time.Now()) // ends read, which may know the cause
	}
	select {
	case a := <-c.answers:
		return a.value, a.err
	case <-c.failed:
	}
	if ctx.Err() != nil {
		c.server.links.drop(began) // the next connection ends this session, and prefers another host
	}
	return "", c.err
}

func (c *busConn) query(ctx context.Context, statement string, arguments ...[]byte) (string, error) {
	c.add(&pgproto3.Parse{Query: statement})
	c.add(&pgproto3.Bind{Parameters: arguments})
	c.add(&pgproto3.Execute{})
	return c.sync(ctx)
}

func (c *busConn) Send(ctx context.Context, messages []bus.Message) error {
	for _, m := range messages {
		c.payload = base64.StdEncoding.AppendEncode(c.payload[:0], m.Data)
		c.add(&pgproto3.Bind{PreparedStatement: "pawl_notify", Parameters: [][]byte{[]byte(m.To), c.payload}})
		c.add(&pgproto3.Execute{})
	}
	c.sent += len(c.out)
	if _, err := c.sync(ctx); err != nil || c.sent < sweepBytes && time.Since(c.swept) < sweepEvery {
		return err
	}
	c.sent, c.swept = 0, time.Now()
	if _, err := c.query(ctx, endStalled); code(err) != codeNoPrivilege { // a managed service may forbid it
		return err
	}
	return nil
}

func (c *busConn) MayWrite(ctx context.Context, from bus.Sender, bell string) (bool, error) {
	may, err := c.query(ctx, mayInsert, strconv.AppendUint(nil, uint64(from), 10), []byte(bell))
	if err == nil && may == "" {
		err = bus.ErrNoSender
	}
	return may == "t", err
}

func (c *busConn) Failed() <-chan struct{} { return c.failed }

// closeWait bounds the farewell to a server that does not read.
const closeWait = 100 * time.Millisecond

func (c *busConn) Close() {
	if c.socket != nil {
		_ = c.socket.SetReadDeadline(time.Now())
		<-c.failed
	}
	ctx, stop := context.WithTimeout(context.Background(), closeWait)
	defer stop()
	_ = c.conn.Close(ctx) // the socket is closed in any case
}
