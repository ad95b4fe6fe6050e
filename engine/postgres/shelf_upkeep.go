package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pawl-go/pawl/engine/postgres/internal/ring"
)

// mostUpkeepBytes bounds the rows that one pass moves or deletes in a table, since the commits of the journal wait for that WAL.
const mostUpkeepBytes = 64 << 20

// usages has the tables of each ring of files. The first ring has the usage of the parent.
type usages [len(fileRings)][ring.Tables + 1]ring.Usage

// fileUpkeep opens and truncates the tables of the rings of files, for one tenure.
type fileUpkeep struct {
	*files
	plans     [len(fileRings)]ring.Files
	snapshots snapshotWaits
	hasWork   bool // the last pass has left work for the next pass
}

// openFirst gives the writer its tables before the first pass: in each ring, the table that was written last.
func (u *fileUpkeep) openFirst(ctx context.Context, newestFirst []string) error {
	r, err := u.readRings(ctx, u.conns)
	if err != nil || !r.areInUse() {
		return err
	}
	var open [len(fileRings)]string
	for i, ringName := range fileRings {
		n := 1
		if at := slices.IndexFunc(newestFirst, func(table string) bool { return strings.HasPrefix(table, ringName+"_") }); at >= 0 {
			n, _ = strconv.Atoi(strings.TrimPrefix(newestFirst[at], ringName+"_")) // the tables of a ring have numbers
		}
		u.plans[i].Continue(n)
		open[i] = u.tableOf(ringName, n)
	}
	u.places.setOpen(open)
	return nil
}

// pass takes the place of a reader, so that the writer always has a connection.
func (u *fileUpkeep) pass(ctx context.Context, trickles bool) (took time.Duration, err error) {
	if !trickles && !u.hasWork && u.changed.Load() < noticeableBytes {
		return 0, nil
	}
	select {
	case u.reading <- struct{}{}:
		defer func() { <-u.reading }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	u.changed.Store(0)
	err = u.conns.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		r, err := u.ringsAdded(ctx, c.Conn(), trickles)
		if u.hasWork = false; err != nil || !r.areUsable() {
			return err
		}
		began := time.Now()
		all, err := u.survey(ctx, c.Conn())
		if took = time.Since(began); err != nil {
			return err
		}
		if !r.areInUse() {
			u.snapshots.forget()
			u.places.setOpen([len(fileRings)]string{})
			return u.deleteAllGarbage(ctx, c.Conn(), all)
		}
		plans := u.plan(all)
		errs := []error{u.spareNeeded(ctx, c.Conn(), &plans)}
		for i, plan := range plans {
			errs = append(errs, u.carryOut(ctx, c.Conn(), fileRings[i], plan))
			if trickles {
				errs = append(errs, u.trickle(ctx, c.Conn(), fileRings[i], all[i]))
			}
		}
		return errors.Join(errs...)
	})
	return took, err
}

// ringsAdded returns the state of the rings. With mayAdd it first creates them in a schema of an earlier release, unless that is published.
func (u *fileUpkeep) ringsAdded(ctx context.Context, conn *pgx.Conn, mayAdd bool) (rings, error) {
	r, err := u.readRings(ctx, conn)
	isMissing := err == nil && r.isOwner && !r.exist
	if !isMissing || !mayAdd {
		return r, err
	}
	if published, err := u.publications(ctx, conn); len(published) > 0 || err != nil {
		return r, err
	}
	if err := u.addRings(ctx, conn); err != nil {
		return r, fmt.Errorf("add the rings of tables to schema %s: %w", u.schema, err)
	}
	u.log.Info("added the rings of tables, which free old data by TRUNCATE; pawl doctor says whether they are in use", "schema", u.schema)
	return u.readRings(ctx, conn)
}

// liveAndGarbage sums the chunks of each table. The rows are small, since the data are in TOAST tables.
const liveAndGarbage = `SELECT relname, coalesce(live, 0), coalesce(garbage, 0), pg_total_relation_size(t.oid) FROM pg_class t LEFT JOIN (
		SELECT c.tableoid AS oid, sum(octet_length(data)) FILTER (WHERE f.id IS NOT NULL) AS live, sum(octet_length(data)) FILTER (WHERE f.id IS NULL) AS garbage
		FROM pawl.chunks c LEFT JOIN (SELECT DISTINCT id FROM pawl.files) f USING (id) GROUP BY 1
	) sums USING (oid) WHERE t.oid = ANY (ARRAY(SELECT inhrelid FROM pg_inherits WHERE inhparent = 'pawl.chunks'::regclass) || 'pawl.chunks'::regclass::oid)`

func (u *fileUpkeep) survey(ctx context.Context, conn *pgx.Conn) (all usages, _ error) {
	byTable := map[string]ring.Usage{}
	var name string
	var usage ring.Usage
	rows, _ := conn.Query(ctx, u.sql(liveAndGarbage)) // ForEachRow returns the error
	_, err := pgx.ForEachRow(rows, []any{&name, &usage.Live, &usage.Garbage, &usage.Size}, func() error {
		byTable[u.sql("pawl.")+name] = usage
		return nil
	})
	for i, ringName := range fileRings {
		for n := min(i, 1); n <= ring.Tables; n++ {
			all[i][n] = byTable[u.tableOf(ringName, n)]
		}
	}
	return all, err
}

// plan also gives the writer its tables.
func (u *fileUpkeep) plan(all usages) (plans [len(fileRings)]ring.FilesPlan) {
	var open [len(fileRings)]string
	for i, ringName := range fileRings {
		plans[i] = u.plans[i].Plan(all[i], u.upkeepNow())
		open[i], u.hasWork = u.tableOf(ringName, plans[i].Open), u.hasWork || plans[i].Waits
	}
	u.places.setOpen(open)
	return plans
}

// spareNeeded takes the tables that a snapshot may need out of the truncations of some plans. After an error those are all tables.
func (u *fileUpkeep) spareNeeded(ctx context.Context, conn *pgx.Conn, plans *[len(fileRings)]ring.FilesPlan) error {
	var tables []string
	for i, ringName := range fileRings {
		tables = append(tables, u.tablesOf(ringName, plans[i].Truncate)...)
	}
	unneeded, err := u.snapshots.unneeded(ctx, u.database, conn, tables)
	for i, ringName := range fileRings {
		plans[i].Truncate = slices.DeleteFunc(plans[i].Truncate, func(n int) bool { return !unneeded[u.tableOf(ringName, n)] })
	}
	return err
}

func (u *fileUpkeep) carryOut(ctx context.Context, conn *pgx.Conn, ringName string, plan ring.FilesPlan) error {
	for _, n := range plan.Truncate {
		_, err := conn.Exec(ctx, u.sql(`SELECT pawl.truncate_chunks($1, $2::text::regclass)`), u.tenure, u.tableOf(ringName, n))
		if code(err) == codeDiskFull { // TRUNCATE needs room for new files
			err = u.deleteGarbage(ctx, conn, u.tableOf(ringName, n), mostUpkeepBytes)
		}
		if err != nil {
			return err
		}
	}
	for _, n := range plan.Move {
		if err := u.moveLive(ctx, conn, u.tableOf(ringName, n), u.tableOf(ringName, plan.MoveTo), n == ring.Parent); err != nil {
			return err
		}
	}
	if plan.Delete == 0 {
		return nil
	}
	return u.deleteGarbage(ctx, conn, u.tableOf(ringName, plan.Delete), mostUpkeepBytes)
}

// oldestFiles lists the files of the table TABLE that have a name ($1) or that are garbage, the oldest first, until they have $2 bytes.
const oldestFiles = `SELECT id FROM (
		SELECT id, sum(bytes) OVER (ORDER BY age DESC, id) - bytes AS before
		FROM (SELECT id, sum(octet_length(data)) AS bytes, max(age(xmin)) AS age FROM ONLY TABLE GROUP BY id) c
		LEFT JOIN (SELECT DISTINCT id, true AS is_named FROM pawl.files) f USING (id) WHERE coalesce(is_named, false) = $1
	) l WHERE before < $2 ORDER BY before`

func (u *fileUpkeep) oldestFiles(ctx context.Context, conn *pgx.Conn, table string, isNamed bool, bytes int64) ([]string, error) {
	rows, _ := conn.Query(ctx, strings.Replace(u.sql(oldestFiles), "TABLE", table, 1), isNamed, bytes) // CollectRows returns the error
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// moveLive moves files one by one. A file of the parent goes to the open table of its own ring.
func (u *fileUpkeep) moveLive(ctx context.Context, conn *pgx.Conn, source, target string, isParent bool) error {
	ids, err := u.oldestFiles(ctx, conn, source, true, mostUpkeepBytes)
	for _, id := range ids {
		to := target
		if isParent {
			to = u.places.openFor(id)
		}
		if _, err := conn.Exec(ctx, u.sql(`SELECT pawl.move_chunks($1, $2::text::regclass, $3::text::regclass)`), id, source, to); err != nil {
			return err
		}
		u.places.noteMove(id, source, to)
	}
	return err
}

func (u *fileUpkeep) deleteGarbage(ctx context.Context, conn *pgx.Conn, table string, bytes int64) error {
	ids, err := u.oldestFiles(ctx, conn, table, false, bytes)
	for _, id := range ids {
		if _, err := conn.Exec(ctx, u.sql(`SELECT pawl.delete_chunks($1, $2, $3::text::regclass)`), u.tenure, id, table); err != nil {
			return err
		}
	}
	return err
}

// trickle shares trickleBytes between the tables of a ring that have garbage, and deletes at least one file from each.
func (u *fileUpkeep) trickle(ctx context.Context, conn *pgx.Conn, ringName string, tables [ring.Tables + 1]ring.Usage) error {
	var littered []int
	for n, t := range tables {
		if t.Garbage > 0 && !t.IsDead() {
			littered = append(littered, n)
		}
	}
	for _, n := range littered {
		if err := u.deleteGarbage(ctx, conn, u.tableOf(ringName, n), trickleBytes/int64(len(littered))); err != nil {
			return err
		}
	}
	return nil
}

// deleteAllGarbage clears the rings after an operator has turned them off.
func (u *fileUpkeep) deleteAllGarbage(ctx context.Context, conn *pgx.Conn, all usages) error {
	for i, ringName := range fileRings {
		for n, t := range all[i] {
			if t.Garbage > 0 {
				u.hasWork = true
				return u.deleteGarbage(ctx, conn, u.tableOf(ringName, n), mostUpkeepBytes)
			}
		}
	}
	return nil
}
