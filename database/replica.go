package database

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// If a commit is canceled while it waits for a synchronous replica, PostgreSQL answers with success and a warning. Only the primary has
// that commit, so it counts as unanswered. The next transaction finds the row of the key, commits behind it, and waits for both.

var errUnconfirmed = errors.New("no synchronous replica has confirmed the commit: start the replica, or clear synchronous_standby_names")

// noticeWatch reads pgx's trace of one exchange with the server. The application's pool owns the handler of notices, so only the
// trace shows that a notice has come. It does not show which.
type noticeWatch struct {
	frontend interface{ Untrace() }
	seen     atomic.Bool
}

// watchNotices watches the next exchange on a transaction or a connection of pgx. It returns nil for any other driver.
// It uses reflection, since this package links no driver.
func watchNotices(handle any) *noticeWatch {
	conn := resultOfCall(reflect.ValueOf(handle).MethodByName("Conn"))
	frontend := resultOfCall(resultOfCall(conn.MethodByName("PgConn")).MethodByName("Frontend"))
	traced, ok := reflect.TypeAssert[interface{ Untrace() }](frontend)
	if !ok {
		return nil
	}
	w, trace := &noticeWatch{frontend: traced}, frontend.MethodByName("Trace")
	trace.Call([]reflect.Value{reflect.ValueOf(w), reflect.Zero(trace.Type().In(1))})
	return w
}

// resultOfCall returns the result of a getter. If the getter is missing or returns nil, it returns a value without methods.
func resultOfCall(getter reflect.Value) reflect.Value {
	if getter.IsValid() && getter.Type().NumIn() == 0 && getter.Type().NumOut() == 1 {
		if v := getter.Call(nil)[0]; !v.IsZero() {
			return v
		}
	}
	return reflect.ValueOf(struct{}{})
}

// Write takes one line of the trace. The watch ends itself, since a commit returns its connection to the pool.
func (w *noticeWatch) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("\tNoticeResponse\t")) {
		w.seen.Store(true)
	} else if bytes.Contains(line, []byte("\tReadyForQuery\t")) {
		w.frontend.Untrace()
	}
	return len(line), nil
}

// verdict returns the error of a commit, or errUnconfirmed if a notice has come with its success. The watch may be nil.
func (w *noticeWatch) verdict(commit error) error {
	if commit == nil && w != nil && w.seen.Load() {
		return errUnconfirmed
	}
	return commit
}

// replicasHave returns a position of the log, which is the present one if $1 is NULL, and whether the synchronous replicas have reached it.
// A role without pg_read_all_stats sees only which replicas are connected.
const replicasHave = `SELECT lsn::text, lsn IS NULL OR COALESCE(substring(names FROM '(\d+)\s*\(')::int, 1) <= (SELECT count(*) FROM pg_stat_replication
WHERE sync_state IN ('sync', 'quorum') AND write_lsn >= lsn OR state IS NULL AND (names LIKE '%*%' OR strpos(names, lower(application_name)) > 0))
FROM lower(current_setting('synchronous_standby_names')) AS names, LATERAL (SELECT CASE WHEN names <> '' AND NOT pg_is_in_recovery()
AND current_setting('synchronous_commit') <> 'local' THEN COALESCE($1::text::pg_lsn, pg_current_wal_flush_lsn()) END AS lsn) AS written`

// awaitReplicas follows a commit whose driver hides notices. The position includes later commits, so the replicas get two seconds to reach it.
func awaitReplicas(ctx context.Context, conn *sql.Conn) error {
	var position sql.NullString
	waits := backoff.Doubling{Wait: time.Millisecond, Most: 4 * time.Second}
	for waits.Wait < waits.Most {
		var reached bool
		if err := conn.QueryRowContext(ctx, replicasHave, position).Scan(&position, &reached); err != nil || reached {
			return err
		}
		_ = backoff.Sleep(ctx, waits.Next()) // the next query fails if ctx has ended
	}
	return errUnconfirmed
}
