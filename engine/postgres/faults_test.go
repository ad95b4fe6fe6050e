//go:build systems

package postgres_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The log takes records meanwhile, so callers notice nothing.
func TestAServerThatRefusesOnlyTheStateIsAFault(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	s, sql := leadertest.Open(t, p.URL()+"?schema=pawl", 1), psql(t, p)
	sql(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END'`)
	for _, c := range []struct {
		cause, end string
		begin      func()
	}{
		{"state_unsaved", `COMMIT`, func() { sql(`BEGIN; LOCK pawl.chunks IN SHARE MODE`) }},
		{"state_full", `DROP FUNCTION refuse CASCADE`, func() {
			onEachTable(sql, "pawl.chunks", `CREATE TRIGGER refuse BEFORE INSERT ON %s EXECUTE FUNCTION refuse()`)
		}},
	} {
		c.begin()
		t.Log(leadertest.AwaitFaults(t, s.App, c.cause))
		s.Works()
		sql(c.end)
		leadertest.AwaitFaults(t, s.App)
	}
	s.Check()
}
