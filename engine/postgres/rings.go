package postgres

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/engine/postgres/internal/ring"
)

// A deletion logs as much WAL as the insert did, and frees nothing while any transaction of the database stays open. So the
// journal and the files are in rings of tables, which are truncated in turns (decision 242). A process that cannot use
// the rings writes to their parents, log and chunks, and deletes rows.

//go:embed rings.sql
var ringsSQL string

// logRing is the name of the journal's ring. Like the rings in fileRings, it has the tables NAME_1 to NAME_8.
const logRing = "log"

// tableOf returns the qualified name of a table of a ring.
func (d *database) tableOf(ringName string, n int) string {
	switch {
	case n != ring.Parent:
		return d.sql(fmt.Sprintf("pawl.%s_%d", ringName, n))
	case ringName == logRing:
		return d.sql("pawl.log")
	}
	return d.sql("pawl.chunks")
}

func (d *database) tablesOf(ringName string, numbers []int) (tables []string) {
	for _, n := range numbers {
		tables = append(tables, d.tableOf(ringName, n))
	}
	return tables
}

// querier is a connection or a pool.
type querier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// rings is the state of the rings, as one role sees it.
type rings struct {
	exist   bool
	isOwner bool  // only the owner of the tables creates the rings, writes to them and truncates them
	enabled *bool // nil until an operator decides
	turn    logTurn
}

func (r rings) areUsable() bool { return r.exist && r.isOwner }
func (r rings) areInUse() bool  { return r.enabled != nil && *r.enabled }

// logTurn is a period in which one table of the ring takes the frames.
type logTurn struct {
	number int64
	table  int
}

// findRings identifies the rings by their trigger, since a table with the name rings may be another program's.
const findRings = `SELECT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'take_turn'), pg_has_role(relowner, 'USAGE')
	FROM pg_class c WHERE oid = 'pawl.log'::regclass`

func (d *database) readRings(ctx context.Context, q querier) (r rings, err error) {
	if err = q.QueryRow(ctx, d.sql(findRings)).Scan(&r.exist, &r.isOwner); err == nil && r.areUsable() {
		err = q.QueryRow(ctx, d.sql(`SELECT enabled, turn, log_table FROM pawl.rings WHERE one`)).Scan(&r.enabled, &r.turn.number, &r.turn.table)
	}
	return r, err
}

// addRings creates the rings in a schema of an earlier release. That copies no row, and works beside pg_dump. The server ends
// an autovacuum that is in the way after a second. All statements are one message, so a process that hangs holds no lock.
func (d *database) addRings(ctx context.Context, conn *pgx.Conn) error {
	const before = `SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '3s'; SET LOCAL enable_seqscan = on;`
	return conn.PgConn().Exec(ctx, before+d.sql(ringsSQL)).Close()
}

const (
	// upkeepPause is the least time between two passes of upkeep. A pass that has nothing to look at sends no statement.
	upkeepPause = 2 * time.Second
	// Rings free space only when data keep coming. So that expired and erased data also leave a quiet application,
	// each ring deletes about trickleBytes of garbage as rows in every tricklePause.
	tricklePause, trickleBytes = time.Minute, 4 << 20
	// noticeableBytes is the amount of new data that is worth a pass.
	noticeableBytes = 1 << 20
)

// keepUp calls pass until ctx ends, and tells it when a trickle is due. A pass returns the time that its survey of the
// tables took. The pause grows with that time, so a large store costs the server at most 2 % of a processor.
func (d *database) keepUp(ctx context.Context, of string, pass func(ctx context.Context, trickles bool) (time.Duration, error)) {
	var trickled, warned time.Time
	for {
		trickles := d.upkeepNow().Sub(trickled) >= tricklePause
		if trickles {
			trickled = d.upkeepNow()
		}
		took, err := pass(ctx, trickles)
		mayPass := passing(err) && code(err) != codeDiskFull || errors.Is(err, context.Canceled)
		if err != nil && !mayPass && time.Since(warned) > time.Hour {
			warned = time.Now()
			d.log.Warn("old data stays in PostgreSQL for now; see pawl doctor", "of", of, "error", advised(err))
		}
		select {
		case <-time.After(max(upkeepPause, 50*took) / time.Duration(upkeepSpeed)):
		case <-ctx.Done():
			return
		}
	}
}

// upkeepSpeed shortens the pauses and the grace of upkeep in tests.
var upkeepSpeed = 1

func (d *database) upkeepNow() time.Time {
	return d.born.Add(time.Since(d.born) * time.Duration(upkeepSpeed))
}
