package postgres

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/engine/postgres/internal/ring"
)

// Trim leaves the frames to upkeep if the log has a ring in use, and else deletes them. The first call also deletes as much as
// a trickle, which a leader with short tenures would never reach. The newest frame stays, since the next place follows from it.
func (t *table) Trim(ctx context.Context, before int64) error {
	isFirst := t.trimmed.Swap(before) == 0
	var r rings
	err := t.try(ctx, t.readers, func(ctx context.Context) (err error) {
		r, err = t.readRings(ctx, t.readers)
		return err
	})
	if err != nil || r.areInUse() && !isFirst {
		return err
	}
	return t.deleteFrames(ctx, before, !r.areInUse())
}

// deleteSome deletes the frames from the place $1 on and before $2, up to 10,000 rows or about $3 bytes, and returns the place behind them. A
// deletion writes as much WAL as the frames have, and the commits of the journal wait for that WAL.
const deleteSome = `WITH RECURSIVE l AS (
		(SELECT place, octet_length(frame) AS bytes, 1 AS n FROM pawl.log WHERE place >= $1 AND place < $2 ORDER BY place LIMIT 1)
		UNION ALL
		SELECT x.place, l.bytes + octet_length(x.frame), l.n + 1
		FROM l, LATERAL (SELECT place, frame FROM pawl.log WHERE place > l.place AND place < $2 ORDER BY place LIMIT 1) x WHERE l.bytes < $3 AND l.n < 10000
	), behind AS (SELECT coalesce(max(place) + 1, $2) AS place FROM l),
	gone AS (DELETE FROM pawl.log WHERE place >= $1 AND place < (SELECT place FROM behind))
	SELECT place FROM behind`

// deleteFrames deletes the rows before a place: all of them, or only the oldest trickleBytes.
func (t *table) deleteFrames(ctx context.Context, before int64, all bool) error {
	first, next, err := t.Ends(ctx)
	for before = min(before, next-1); err == nil && first < before; {
		err = t.try(ctx, t.readers, func(ctx context.Context) error {
			var behind int64
			err := t.readers.QueryRow(ctx, t.sql(deleteSome), first, before, trickleBytes).Scan(&behind)
			if err == nil {
				first = behind
			}
			return err
		})
		if !all {
			break
		}
	}
	return err
}

// logUpkeep opens and truncates the tables of the journal's ring. It runs from the first append of a tape on.
type logUpkeep struct {
	*table
	plans     ring.Log
	snapshots snapshotWaits
	hasWork   bool // the last pass has left work for the next pass
	before    int64
}

func (u *logUpkeep) pass(ctx context.Context, trickles bool) (time.Duration, error) {
	before := min(u.trimmed.Load(), u.known().At)
	hasNews := before != u.before || u.appended.Load() >= noticeableBytes
	if !trickles && !hasNews && !u.hasWork {
		return 0, nil
	}
	u.appended.Store(0)
	r, err := u.readRings(ctx, u.readers)
	isAboutToMigrate := r.isOwner && !r.exist // the upkeep of the files adds the rings
	if u.before, u.hasWork = before, isAboutToMigrate; err != nil || !r.areUsable() {
		return 0, err
	}
	if !r.areInUse() {
		u.snapshots.forget()
		return 0, u.open(ctx, r.turn, ring.Parent)
	}
	began := time.Now()
	tables, err := u.survey(ctx)
	if err != nil {
		return 0, err
	}
	took := time.Since(began)
	plan := u.plans.Plan(tables, r.turn.table, before, u.upkeepNow())
	u.hasWork = plan.Waits
	err = u.truncate(ctx, plan.Truncate, before)
	deletesAll := plan.Delete || code(err) == codeDiskFull // TRUNCATE needs room for new files
	if deletesAll || err == nil && trickles {
		err = u.deleteFrames(ctx, before, deletesAll)
	}
	if err == nil {
		err = u.open(ctx, r.turn, plan.Open)
	}
	return took, err
}

func (u *logUpkeep) survey(ctx context.Context) (tables [ring.Tables + 1]ring.Span, _ error) {
	var selects []string
	for n := range tables {
		selects = append(selects, fmt.Sprintf(`SELECT %d, coalesce(min(place), 0), coalesce(max(place) + 1, 0), pg_total_relation_size('%s') FROM ONLY %[2]s`, n, u.tableOf(logRing, n)))
	}
	var n int
	var s ring.Span
	rows, _ := u.readers.Query(ctx, strings.Join(selects, " UNION ALL ")) // ForEachRow returns the error
	_, err := pgx.ForEachRow(rows, []any{&n, &s.First, &s.Next, &s.Size}, func() error {
		tables[n] = s
		return nil
	})
	return tables, err
}

// truncate stops at the first table that is in use, so that the log has no hole.
func (u *logUpkeep) truncate(ctx context.Context, tables []int, before int64) error {
	names := u.tablesOf(logRing, tables)
	unneeded, err := u.snapshots.unneeded(ctx, u.database, u.readers, names)
	for _, table := range names {
		if !unneeded[table] {
			return err
		}
		var done bool
		err := u.readers.QueryRow(ctx, u.sql(`SELECT pawl.truncate_log($1::text::regclass, $2, $3)`), table, before, u.known().At).Scan(&done)
		if !done {
			return err
		}
	}
	return nil
}

// open gives the next frames to another table, unless another process has ended the turn first.
func (u *logUpkeep) open(ctx context.Context, ended logTurn, table int) error {
	if table == ended.table {
		return nil
	}
	defer u.turnIsKnown.Store(false)
	_, err := u.readers.Exec(ctx, u.sql(`SELECT pawl.open_log_table($1, $2)`), ended.number, table)
	return err
}
