package postgres

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/engine/postgres/internal/ring"
)

// holdersOfSnapshots gives a ring.Look, from columns that every role may read. Autovacuum has no role.
const holdersOfSnapshots = `SELECT coalesce(json_agg(h), '[]'), (pg_snapshot_xmax(pg_current_snapshot())::text::numeric % 4294967296)::bigint FROM (
		SELECT pid, virtualxid AS transaction, application_name AS program, backend_xmin::text::bigint AS xmin
		FROM pg_stat_get_activity(NULL) a JOIN pg_database d ON d.oid = a.datid JOIN pg_locks l USING (pid)
		WHERE datname = current_database() AND usesysid IS NOT NULL AND backend_xmin IS NOT NULL AND pid <> pg_backend_pid() AND virtualxid = virtualtransaction
	) h`

// longHindrance is the time after which the wait for a snapshot is a fault. Tests shorten it.
var longHindrance = 10 * time.Minute

// snapshotWaits is ring.Snapshots for the upkeep of the journal, or of the files.
type snapshotWaits struct {
	ring.Snapshots
	hindrance *atomic.Pointer[error] // see Hindrance
}

// unneeded returns those of some tables, whose data have ended, that no snapshot needs. Each pass that plans has to call it.
func (s *snapshotWaits) unneeded(ctx context.Context, d *database, q querier, tables []string) (map[string]bool, error) {
	var look ring.Look
	if len(tables) > 0 {
		if err := q.QueryRow(ctx, holdersOfSnapshots).Scan(&look.Holders, &look.Xmax); err != nil {
			return nil, fmt.Errorf("look for snapshots: %w", err)
		}
	}
	unneeded := s.Unneeded(tables, look, d.upkeepNow())
	if holders, since := s.Longest(); holders != nil && d.upkeepNow().Sub(since) >= longHindrance {
		s.hindrance.Store(new(hindranceBy(holders)))
	} else {
		s.hindrance.Store(nil)
	}
	return unneeded, nil
}

// forget is called when upkeep ends, or truncates no more.
func (s *snapshotWaits) forget() {
	s.Snapshots = ring.Snapshots{}
	s.hindrance.Store(nil)
}

func hindranceBy(holders []ring.Holder) error {
	const mostNamed = 5
	var sessions []string
	for _, h := range slices.SortedFunc(slices.Values(holders), func(a, b ring.Holder) int { return int(int32(a.Xmin - b.Xmin)) })[:min(len(holders), mostNamed)] {
		sessions = append(sessions, fmt.Sprintf("%d (%q)", h.PID, h.Program))
	}
	return fmt.Errorf("these sessions of PostgreSQL hold a snapshot that may need expired data: %s. To end one: SELECT pg_terminate_backend(PID)", strings.Join(sessions, ", "))
}

// Hindrance implements leader.Hindered.
func (d *database) Hindrance() error {
	for _, hindrance := range []*atomic.Pointer[error]{&d.logHindrance, &d.filesHindrance} {
		if err := hindrance.Load(); err != nil {
			return *err
		}
	}
	return nil
}
