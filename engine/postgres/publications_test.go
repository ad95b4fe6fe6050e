//go:build systems

package postgres_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// published is a store whose database has a subscriber, and a table orders of the user's.
type published struct {
	*store
	copy   func(string) string
	orders int
}

func newPublished(t *testing.T, released bool, publishes string) *published {
	s := newStore(t, "wal_level=logical")
	subscriber := &store{T: t, sql: psql(t, rig.Postgres(t, ""))}
	subscriber.sql(`CREATE ROLE shop; CREATE SCHEMA pawl AUTHORIZATION shop`)
	for _, db := range []*store{s, subscriber} {
		if db.sql(`CREATE TABLE orders (id int PRIMARY KEY)`); released {
			db.createAsReleased()
		}
	}
	if released {
		subscriber.sql(`TRUNCATE pawl.head, pawl.versions`)
	}
	s.sql(`CREATE PUBLICATION copy FOR ` + publishes)
	subscriber.sql(`CREATE SUBSCRIPTION copy CONNECTION '` + s.p.URL() + `' PUBLICATION copy`)
	return &published{store: s, copy: subscriber.sql}
}

// replicates requires that a new row of the user's reaches the subscriber.
func (s *published) replicates() {
	s.Helper()
	s.orders++
	s.sql(fmt.Sprintf(`INSERT INTO orders VALUES (%d)`, s.orders))
	s.await("the user's row at the subscriber", func() bool { return s.copy(`SELECT count(*) FROM orders`) == fmt.Sprintf("[%d]", s.orders) })
}

// followSteps does what Pawl prints, and requires that the subscriber then has all of Pawl's rows.
func (s *published) followSteps() {
	s.Helper()
	u, _ := url.Parse(s.url)
	for _, db := range []struct {
		isSubscriber bool
		sql          func(string) string
	}{{true, s.copy}, {false, s.sql}} {
		script, err := leader.MissingTables(s.Context(), u, engine.Options{App: leadertest.App}, db.isSubscriber)
		if s.must(err); !strings.Contains(script, "REFRESH PUBLICATION") {
			s.Fatalf("the statements do not end with a refresh:\n%s", script)
		}
		db.sql(script)
	}
	s.copy(`ALTER SUBSCRIPTION copy REFRESH PUBLICATION`)
	s.take()
	s.await("writes to the rings", func() bool {
		s.write(fmt.Sprintf("/state/%d.blob", s.place), 100)
		s.append([]byte("frame"))
		return s.sql(`SELECT EXISTS (SELECT FROM pawl.log_1) AND EXISTS (SELECT FROM pawl.chunks_blob_1)`) == "[t]"
	})
	s.await("Pawl's rows at the subscriber", func() bool { return s.copy(digest) == s.sql(digest) })
	s.replicates()
	leadertest.Finds(s.T, s.url, "publications", engine.Fine, "copy")
}

func TestALeaderAddsNoTableToAPublishedSchema(t *testing.T) {
	for _, publishes := range []string{"ALL TABLES", "TABLE orders, pawl.log, pawl.head, pawl.files, pawl.chunks, pawl.cells, pawl.versions"} {
		t.Run(publishes[:3], func(t *testing.T) {
			s := newPublished(t, true, publishes)
			s.take()
			s.write("/state/ended.blob", 100)
			s.end("/state/ended.blob")
			s.await("a pass of upkeep", func() bool {
				return s.sql(`SELECT FROM pg_stat_activity WHERE usename = 'shop' AND query LIKE '%pg_publication_tables%' OR to_regclass('pawl.rings') IS NOT NULL`) != ""
			})
			if s.sql(`SELECT to_regclass('pawl.rings')`) != "[]" {
				t.Fatal("the leader has added tables")
			}
			s.replicates()
			leadertest.Finds(t, s.url, "publications", engine.Warning, "pawl database engine-tables")
			s.followSteps()
		})
	}
}

func TestAFirstStartAddsNoTableToAPublishedDatabase(t *testing.T) {
	s := newPublished(t, false, "ALL TABLES")
	leadertest.Rejects(t, s.url, "pawl database engine-tables")
	s.replicates()
	s.followSteps()
}

func TestAPublicationThatLacksTheRingsIsCompleted(t *testing.T) {
	s := newStore(t, "wal_level=logical").take()
	s.sql(`CREATE PUBLICATION state FOR TABLE pawl.cells; CREATE PUBLICATION copy FOR TABLE ONLY pawl.log, ONLY pawl.chunks`)
	s.sql(`SELECT pg_create_logical_replication_slot('stopped', 'pgoutput')`)
	leadertest.Finds(t, s.url, "publications", engine.Warning, "copy")
	leadertest.Finds(t, s.url, "space", engine.Warning, "its subscriber")
	u, _ := url.Parse(s.url)
	script, err := leader.MissingTables(t.Context(), u, engine.Options{App: leadertest.App}, false)
	s.must(err)
	s.sql(script)
	if got := s.sql(`SELECT pubname, count(*) FROM pg_publication_tables GROUP BY 1 ORDER BY 1`); got != "[copy 35]\n[state 1]" {
		t.Errorf("the publications have %s", got)
	}
}
