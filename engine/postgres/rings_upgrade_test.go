//go:build systems

package postgres_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
)

// createAsReleased creates the tables of the releases up to 0.9.
func (s *store) createAsReleased() {
	tables, err := os.ReadFile("schema1.sql")
	s.must(err)
	s.sql(`SET ROLE shop; ` + string(tables) + `;
		CREATE TABLE pawl.versions (version int PRIMARY KEY, since timestamptz NOT NULL); INSERT INTO pawl.versions VALUES (1, now()); RESET ROLE`)
}

// as makes the next tenures those of another role.
func (s *store) as(role string) *store {
	s.url = "postgres://" + role + "@" + s.p.Addr() + "/postgres?schema=pawl"
	return s
}

func (s *store) awaitRings() {
	s.await("the rings", func() bool { return s.sql(`SELECT to_regclass('pawl.rings') IS NOT NULL`) == "[t]" })
}

func TestAnExistingSchemaMovesToTheRings(t *testing.T) {
	s := newStore(t)
	s.createAsReleased()
	s.sql(`CREATE ROLE guest LOGIN; CREATE ROLE dumper; CREATE ROLE member LOGIN IN ROLE shop; GRANT USAGE ON SCHEMA pawl TO guest, dumper;
		GRANT ALL ON ALL TABLES IN SCHEMA pawl TO guest; GRANT SELECT ON ALL TABLES IN SCHEMA pawl TO dumper`)
	s.as("guest").take() // a role that does not own the tables writes as the releases did
	s.write("/state/kept.sst", 1000)
	expire := s.fill()
	leadertest.Finds(t, s.url, "freeing", engine.Fine, "does not own")

	dump := psql(t, s.p)
	dump(`BEGIN; LOCK pawl.log, pawl.chunks, pawl.files IN ACCESS SHARE MODE`)
	s.as("member").take().awaitRings()
	dump(`COMMIT`)
	expire()
	s.awaitFreed()
	s.await("empty parents", func() bool {
		s.append([]byte("lease"))
		s.must(s.tape.Trim(t.Context(), s.place))
		return s.sql(`SELECT FROM ONLY pawl.chunks UNION ALL SELECT FROM ONLY pawl.log`) == ""
	})
	leadertest.Finds(t, s.url, "freeing", engine.Fine, "whole tables")
	const faulty = `SELECT relname FROM pg_class WHERE relnamespace = 'pawl'::regnamespace AND relkind = 'r'
		AND (relowner <> 'shop'::regrole OR NOT has_table_privilege('dumper', oid, 'SELECT'))
		UNION ALL SELECT proname FROM pg_proc WHERE pronamespace = 'pawl'::regnamespace AND proowner <> 'shop'::regrole`
	if got := s.sql(faulty); got != "" || s.sql(`SELECT max(version) FROM pawl.versions`) != "[1]" {
		t.Errorf("these have another owner, or cannot be dumped: %s", got)
	}
	s.as("guest").take()
	s.write("/state/kept.sst", 1000)
	s.as("shop").take()
}

// While the rings fill, the large table keeps its space.
func TestALargeSchemaWaitsForTheOperator(t *testing.T) {
	s := newStore(t)
	s.createAsReleased()
	chunks := strings.Trim(s.sql(`SELECT current_setting('data_directory') || '/' || pg_relation_filepath('pawl.chunks')`), "[]")
	s.must(os.Truncate(chunks, 1<<30)) // empty pages, as a vacuum leaves them
	s.take().awaitRings()
	leadertest.Finds(t, s.url, "freeing", engine.Warning, "UPDATE pawl.rings SET enabled = true")
	s.sql(`TRUNCATE ONLY pawl.chunks`)
	for i, enabled := range []string{"NULL", "true", "false"} {
		s.sql(`UPDATE pawl.rings SET enabled = ` + enabled)
		s.await("writes with enabled = "+enabled, func() bool {
			name := fmt.Sprintf("/state/%d.%d.blob", i, s.place)
			s.write(name, 100)
			s.append([]byte("frame"))
			inRings := s.sql(fmt.Sprintf(`SELECT (SELECT tableoid <> 'pawl.log'::regclass FROM pawl.log WHERE place = %d),
				(SELECT tableoid <> 'pawl.chunks'::regclass FROM pawl.chunks WHERE id = '%s')`, s.place, name))
			if enabled == "NULL" && inRings != "[f f]" {
				t.Fatal("the rings are used without a decision")
			}
			s.end(name)
			return inRings == []string{"[f f]", "[t t]", "[f f]"}[i]
		})
	}
	s.await("the deletion of all garbage", func() bool { return s.sql(`SELECT FROM pawl.chunks`) == "" })
	s.take()
}

// releasedInsert is the statement by which release 0.9 appends behind any frame.
const releasedInsert = `INSERT INTO pawl.log SELECT next, $1 FROM (SELECT coalesce(max(place) + 1, 0) AS next FROM pawl.log) l ON CONFLICT DO NOTHING RETURNING place`

// Two tapes and a writer of release 0.9 append at once, while the turns change as fast as they can.
func TestRivalsGetPlacesOfTheirOwn(t *testing.T) {
	s := newStore(t).take()
	var placed sync.Map
	note := func(at int64, frame []byte, err error) {
		if other, isTaken := placed.LoadOrStore(at, string(frame)); err != nil || isTaken {
			t.Errorf("%s is at %d, and so is %s: %v", frame, at, other, err)
		}
	}
	older, err := pgx.Connect(t.Context(), s.p.URL())
	s.must(err)
	defer older.Close(t.Context())
	rival, err := s.sys.Tape(t.Context())
	s.must(err)
	defer rival.Close()
	r := rand.New(rand.NewPCG(1, 2))
	for round := range 40 {
		var writers sync.WaitGroup
		for i, log := range []tape.Tape{s.tape, rival} {
			writers.Go(func() {
				for n := range 10 {
					frame := fmt.Appendf(nil, "%d of tape %d in round %d", n, i, round)
					at, err := appendTo(log, frame)
					note(at, frame, err)
				}
			})
		}
		writers.Go(func() {
			for n := range 5 {
				frame, at := fmt.Appendf(nil, "%d of 0.9 in round %d", n, round), int64(0)
				if err := older.QueryRow(t.Context(), releasedInsert, frame).Scan(&at); !errors.Is(err, pgx.ErrNoRows) {
					note(at, frame, err)
				}
			}
		})
		for range 10 {
			s.sql(fmt.Sprintf(`SELECT pawl.open_log_table(turn, %d) FROM pawl.rings`, 1+r.IntN(8)))
		}
		writers.Wait()
		if got := s.sql(`SELECT count(*) = count(DISTINCT place), count(*) = max(place) - min(place) + 1 FROM pawl.log`); got != "[t t]" {
			t.Fatalf("the places are unique, and dense: %s", got)
		}
		s.sql(`DELETE FROM pawl.log WHERE place < (SELECT max(place) FROM pawl.log)`) // empty tables for the next round
	}
	if turns := s.number(`SELECT turn FROM pawl.rings`); turns < 40 {
		t.Errorf("only %d turns", turns)
	}
}

// An application keeps its books while the journal changes its table, and leaders die.
func TestLeadersDieBetweenTurns(t *testing.T) {
	s := newStore(t)
	site := leadertest.Open(t, s.url+leadertest.Trimming, 2)
	for n := range 12 {
		s.sql(fmt.Sprintf(`SELECT pawl.open_log_table(turn, %d) FROM pawl.rings`, n%9))
		if site.Works(); n%4 == 3 {
			site.Leader().Kill()
			site.Start("")
		}
	}
	site.AwaitTrim()
	site.Check()
}
