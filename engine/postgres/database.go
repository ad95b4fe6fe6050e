package postgres

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// database is a schema on a server. It implements leader.Service.
type database struct {
	url    string          // for pgx
	config *pgxpool.Config // as of the start
	links  links
	log    *slog.Logger
	now    func() time.Time
	born   time.Time

	listener       listener
	sharesSessions atomic.Bool // Examine has found a pooler in transaction mode

	written     atomic.Pointer[shelfHead] // nil unless this process writes the shelf
	shelfChecks atomic.Uint64             // counts the calls of checkShelf

	logHindrance, filesHindrance atomic.Pointer[error] // see snapshots.go

	schema    string
	unsettled bool // the URL says public: see settle

	// A statement is given up after answerWait, since its server may have vanished. The first attempt of one on
	// the log is given up after firstWait.
	firstWait, answerWait time.Duration
}

func (d *database) String() string { return "PostgreSQL schema " + d.schema }

func (d *database) Address() string {
	var all []string
	for _, h := range hostsOf(&d.config.ConnConfig.Config) {
		all = append(all, addressOf(h))
	}
	return strings.Join(all, ",")
}

// sql puts the name of the schema into a statement.
func (d *database) sql(statement string) string {
	return strings.ReplaceAll(statement, "pawl.", `"`+d.schema+`".`)
}

// connect opens a single connection. It prepares no statements, so it works behind any pooler.
func (d *database) connect(ctx context.Context) (*pgx.Conn, error) {
	c := new(pgx.ConnConfig)
	if err := d.configure(ctx, c); err != nil {
		return nil, err
	}
	c.DefaultQueryExecMode = pgx.QueryExecModeSimpleProtocol
	return pgx.ConnectConfig(ctx, c)
}

// with calls f with a connection of its own. The error matches tape.ErrAway if waiting may help.
func (d *database) with(ctx context.Context, f func(*pgx.Conn) error) error {
	conn, err := d.connect(ctx)
	if err == nil {
		defer func() { _ = conn.Close(ctx) }() // the work is done
		if err = f(conn); !conn.IsClosed() {
			return advised(err)
		}
	}
	if passing(err) {
		return fmt.Errorf("%w: %w", tape.ErrAway, advised(err))
	}
	return advised(err)
}

// session makes commits durable whatever the default of the server is or becomes at a reload, lets the warning for
// noteWarning through, and keeps a plan that was made for an empty table from scanning a full one. It also has the
// pages of the store's files written out as they come. The server's next checkpoint would flush hundreds of megabytes at once, and commits would wait.
const session = `SELECT set_config('synchronous_commit', coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'on'), false);
	SET client_min_messages = warning; SET default_transaction_isolation = 'read committed'; SET enable_seqscan = off; SET jit = off; SET backend_flush_after = '256kB'`

// pool returns connections that are opened on demand, and only to complete tables. Check, unless it is nil, is called for each new one.
func (d *database) pool(size int32, check func(context.Context, *pgx.Conn) error) (*pgxpool.Pool, error) {
	c := d.config.Copy()
	c.MaxConns = size
	c.BeforeConnect = d.configure
	c.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		if _, err := conn.Exec(ctx, session); err != nil {
			return err
		}
		if err := d.succeed(ctx, conn); err != nil {
			return err
		}
		if err := d.checkWhole(ctx, conn); err != nil || check == nil {
			return err
		}
		return check(ctx, conn)
	}
	return pgxpool.NewWithConfig(context.Background(), c)
}

// Codes of errors of PostgreSQL.
const (
	codeDuplicate       = "23505"
	codeDiskFull        = "53100"
	codeConnections     = "53300"
	codeNoPrivilege     = "42501"
	codeTableExists     = "42P07"
	codeNoTable         = "42P01"
	codeNoSchema        = "3F000"
	codeProtocol        = "08P01"
	codePassword        = "28P01"
	codeStatementExists = "42P05"
	codeNoStatement     = "26000"
)

// code returns the SQLSTATE of an error; "" if no server has sent it.
func code(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return ""
}

// passing reports whether a statement that has failed may succeed later. The classes of such codes are
// connection, transaction state (read-only), rollback, resources, locks, shutdown and I/O.
func passing(err error) bool {
	if code(err) == codeProtocol && strings.Contains(err.Error(), "authentication failed") { // as PgBouncer says it
		return false
	}
	if c := code(err); len(c) > 2 {
		return slices.Contains([]string{"08", "25", "40", "53", "55", "57", "58"}, c[:2])
	}
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	return err != nil && !untrusted && !errors.Is(err, tape.ErrLost) && !errors.Is(err, shelf.ErrFellBack)
}

const connectionsAdvice = "raise max_connections or the limit of the role: a leader uses up to 8 connections, each of two standbys 4, and each process in the relay 1 more"

// advised adds the remedy to the errors that have one.
func advised(err error) error {
	switch code(err) {
	case codeDiskFull:
		return fmt.Errorf("%w; free space on the disk of PostgreSQL", err)
	case codeConnections:
		return fmt.Errorf("%w; %s", err, connectionsAdvice)
	case codePassword:
		return fmt.Errorf("%w; a password file (passfile, PGPASSFILE) is read again for each connection, a password in the URL or in PGPASSWORD needs a restart", err)
	case codeTableExists:
		return fmt.Errorf("%w; the schema has tables of another program: name a new one with schema=NAME", err)
	case codeNoTable, codeNoSchema:
		return fmt.Errorf("%w; %s", err, goneAdvice)
	case codeStatementExists, codeNoStatement: // only a command gets this far
		return fmt.Errorf("%w; %s", err, poolerAdvice)
	case codeNoPrivilege:
		return fmt.Errorf("%w; have an administrator run CREATE SCHEMA name AUTHORIZATION role", err)
	}
	return err
}
