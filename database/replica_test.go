//go:build packages

package database_test

import (
	"database/sql"
	"database/sql/driver"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/stdlib"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// wrapped hides pgx and its notices, as lib/pq and the wrappers for tracing do.
type wrapped struct{}

func (wrapped) Open(name string) (driver.Conn, error) {
	conn, err := stdlib.GetDefaultDriver().Open(name)
	return struct{ driver.Conn }{conn}, err
}

func init() { sql.Register("wrapped", wrapped{}) }

// PostgreSQL answers a canceled wait for its synchronous replica with success, although a fail-over would lose the commit.
func TestACanceledCommitIsUnanswered(t *testing.T) {
	t.Parallel()
	for _, driver := range append([]string{"go wrapped"}, drivers...) {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, rig.Postgres(t, "", "fsync=off", "client_min_messages=error", "synchronous_commit=off"), driver)
			s.serve()
			s.host()
			s.requireReplica("absent")
			id := s.begin("a", "write", Job{SQL: insert("x", "true")})
			s.cancelCommits(id, 3)
			s.requireReplica("")
			_, err := s.outcome(id)
			s.must(err)
			s.expect(rows, "1 x")
		})
	}
}

// requireReplica returns when commits wait for the replica with a name. The checkpointer passes that setting on to them.
func (s site) requireReplica(name string) {
	s.exec(fmt.Sprintf("ALTER SYSTEM SET synchronous_standby_names = '%s'", name))
	s.exec("SELECT pg_reload_conf()")
	s.until(fmt.Sprintf("current_setting('synchronous_standby_names') = '%s'", name))
	s.exec("CHECKPOINT")
}

// cancelCommits cancels commits that wait for the replica, and requires that an invocation does not end meanwhile.
func (s site) cancelCommits(id string, count int) {
	const cancel = "SELECT backend_xid::text, pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND backend_xid::text <> $1"
	var xid string
	for range count {
		s.eventually("a further commit waits", func() bool {
			in, err := s.app.Invocation(s.Context(), id)
			if s.must(err); in.Status == engine.StatusDone || in.Status == engine.StatusFailed {
				s.Fatalf("the invocation is %s, and no replica has its transaction", in.Status)
			}
			return s.db.QueryRowContext(s.Context(), cancel, xid).Scan(&xid, new(bool)) == nil
		})
	}
}
