//go:build systems

package postgres_test

import (
	"crypto/rand"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/faultnet"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// TestRunbook walks the procedures of docs/operating.md that can share a server.
func TestRunbook(t *testing.T) {
	t.Parallel()
	p := rig.Postgres(t, "")
	for name, event := range map[string]func(*testing.T, *servers.Postgres){
		"damaged row": damagedRow, "damaged row given up": damagedRowGivenUp, "silent host": silentHost, "slow commits": slowCommits,
		"damaged state": damagedState, "new password": newPassword, "URLs of psql": pastedURLs, "schema public": schemaPublic, "advisory checks": advisoryChecks,
		"schema gone": schemaGone, "pg_restore": schemaRestored, "schema put aside": schemaPutAside,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			event(t, p)
		})
	}
}

// flip flips a bit in the newest row with entries, and returns its place.
func flip(sql func(string) string, schema string) string {
	return strings.Trim(sql(fmt.Sprintf(`UPDATE %[1]s.log SET frame = set_bit(frame, 400, 1 - get_bit(frame, 400))
		WHERE place = (SELECT max(place) FROM %[1]s.log WHERE get_byte(frame, 7) = 2) RETURNING place`, schema)), "[]")
}

func damagedRow(t *testing.T, p *servers.Postgres) {
	url, sql := p.URL()+"?schema=repaired", psql(t, p)
	s := leadertest.Open(t, url, 1)
	s.Counts("a", 1)
	s.Crash()
	place := flip(sql, "repaired")
	leadertest.Rejects(t, url, "damaged at place "+place)
	leadertest.Finds(t, url, "log", engine.Unsafe, "damaged at place "+place)
	flip(sql, "repaired")
	s.Restart("")
	s.Counts("a", 2)
	leadertest.Finds(t, url, "losses", engine.Fine, "none")
}

func damagedRowGivenUp(t *testing.T, p *servers.Postgres) {
	leadertest.Damage(t, p.URL()+"?schema=holed", func() string {
		sql := psql(t, p)
		return flip(sql, "holed")
	})
}

// One block of a file of the state is damaged. The leader stays, and the actors in the other blocks work.
func damagedState(t *testing.T, p *servers.Postgres) {
	url, sql := p.URL()+"?schema=rotten&checkpoint_every=1h", psql(t, p)
	s := leadertest.Open(t, url, 1)
	s.Pause()
	ids := make([]string, 60)
	for i := range ids {
		for range 16 {
			ids[i] += rand.Text()[:15] // it cannot be compressed
		}
	}
	// The engine's own rows may still name the actor that was called last. In this order that is never the damaged actor.
	slices.Sort(ids)
	for _, id := range ids {
		s.Counts(id, 1)
	}
	s.Leader().Stop()
	s.Crash()
	leadertest.Finds(t, url, "state", engine.Fine, "checksums are right")
	flip := `UPDATE rotten.chunks SET data = overlay(data PLACING '%s' FROM position('%s' IN data))
		WHERE position('%[2]s' IN data) > 0 AND id IN (SELECT id FROM rotten.files WHERE name LIKE '%%.sst') RETURNING id`
	for part := range slices.Chunk([]byte(ids[30]), 10) { // one part may span two rows
		if sql(fmt.Sprintf(flip, "0000000000", part)) != "" {
			break
		}
	}
	leadertest.Finds(t, url, "state", engine.Warning, "is damaged")
	s.Restart("")
	s.Must(pawl.TellRaw(s.App.Context(t.Context()), "Counter", ids[30], "Add", []byte("1")))
	s.Logs("of the saved state is damaged")
	s.Counts(ids[0], 2)
	s.Counts(ids[59], 2)
	if out := s.Leader().Output(); strings.Contains(out, "no longer the leader") {
		t.Error("the keeper has failed")
	}
}

// The first host falls silent, and the second one answers all the time.
func silentHost(t *testing.T, p *servers.Postgres) {
	first := proxyOf(t, p)
	s := leadertest.Open(t, emptyURL(first.Addr()+","+p.Addr()), 2)
	first.Hold(faultnet.Back)
	began := time.Now()
	s.Counts("a", 1)
	t.Logf("a call took %v", time.Since(began))
	s.Check()
}

func slowCommits(t *testing.T, p *servers.Postgres) {
	url, sql := p.URL()+"?schema=slow", psql(t, p)
	s := leadertest.Open(t, url, 1)
	s.Pause()
	const slow, quick = `CREATE TRIGGER wait AFTER INSERT ON %s FOR EACH ROW EXECUTE FUNCTION slow.wait()`, `DROP TRIGGER wait ON %s`
	sql(`CREATE FUNCTION slow.wait() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.8); RETURN NULL; END'`)
	onEachTable(sql, "slow.log", slow)
	s.Logs("a commit took longer than the leader's lease")
	s.Await("the doctor's finding", func() bool {
		time.Sleep(200 * time.Millisecond)
		return strings.Contains(leadertest.Examine(t, url)["commit time"].Says, "add lease=")
	})
	onEachTable(sql, "slow.log", quick) // only to shorten the restart
	s.Crash()
	s.Restart("&lease=3s")
	onEachTable(sql, "slow.log", slow)
	s.Counts("a", 1)
	leadertest.Finds(t, url, "commit time", engine.Fine, "3s")
	onEachTable(sql, "slow.log", quick)
}

// asksForPassword makes the server ask a role for its password.
func asksForPassword(t *testing.T, sql func(string) string, role string) {
	file := strings.Trim(sql(`SHOW hba_file`), "[]")
	rules, err := os.ReadFile(file)
	if err == nil {
		err = os.WriteFile(file, append([]byte("host all "+role+" all scram-sha-256\n"), rules...), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	sql(`SELECT pg_reload_conf()`)
}

func newPassword(t *testing.T, p *servers.Postgres) {
	sql, file := psql(t, p), filepath.Join(t.TempDir(), "pgpass")
	sql(`CREATE ROLE shop LOGIN PASSWORD 'a+b'; CREATE SCHEMA shop AUTHORIZATION shop`)
	asksForPassword(t, sql, "shop")
	os.WriteFile(file, []byte("*:*:*:shop:a+b\n"), 0o600)
	base := "postgres://shop@" + p.Addr() + "/postgres?schema=shop"
	s := leadertest.Open(t, base+"&passfile="+url.QueryEscape(file), 1)
	leadertest.System(t, base+"&password=a+b")
	sql(`ALTER ROLE shop PASSWORD 'new'`)
	sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop'`)
	s.Logs("is read again for each connection")
	leadertest.Finds(t, base+"&passfile="+url.QueryEscape(file), "servers", engine.Unsafe, "password authentication failed")
	os.WriteFile(file, []byte("*:*:*:shop:new\n"), 0o600)
	s.Check()
}

func pastedURLs(t *testing.T, p *servers.Postgres) {
	host, port, _ := net.SplitHostPort(p.Addr())
	for i, url := range []string{
		p.URL() + "?keepalives=1&keepalives_idle=30&gssencmode=disable&connection_limit=5",
		p.URL() + "?options=-c+work_mem%3D8MB&answer_timeout=1m",
		"postgresql://?user=postgres&dbname=postgres&host=" + host + "&port=" + port,
		"postgresql://postgres@" + p.Addr() + "," + host + "/postgres?sslmode=disable",
		"postgresql://postgres@%2Fno%2Fsocket," + p.Addr() + "/postgres?sslmode=disable",
	} {
		leadertest.System(t, url+"&schema=pasted"+strconv.Itoa(i))
	}
	leadertest.Rejects(t, p.URL()+"?sslcrl=file", "parameter sslcrl")
	leadertest.Rejects(t, p.URL()+"?gssencmode=require", "parameter gssencmode")
}

func schemaPublic(t *testing.T, p *servers.Postgres) {
	sql := psql(t, p)
	sql(`CREATE SCHEMA app; CREATE TABLE app.versions (version int); INSERT INTO app.versions VALUES (7)`)
	leadertest.Rejects(t, p.URL()+"?schema=app", "tables of another program")

	url := p.URL() + "?schema=public"
	leadertest.System(t, url)
	leadertest.Finds(t, url, "schema", engine.Fine, "pawl, version")

	tables, err := os.ReadFile("schema1.sql") // as the released versions made them
	if err != nil {
		t.Fatal(err)
	}
	sql(strings.ReplaceAll(string(tables), "pawl.", "public.") + `;
		CREATE TABLE public.versions (version int PRIMARY KEY, since timestamptz NOT NULL); INSERT INTO public.versions VALUES (1, now())`)
	leadertest.Finds(t, url, "schema", engine.Fine, "public, version")
	leadertest.Open(t, url, 1).Check()
	if rows := sql(`SELECT (SELECT count(*) FROM pawl.log), (SELECT count(*) > 0 FROM public.log)`); rows != "[0 t]" {
		t.Errorf("rows in pawl.log, and any in public.log: %s", rows)
	}
}

func advisoryChecks(t *testing.T, p *servers.Postgres) {
	sql := psql(t, p)
	sql(`CREATE ROLE blind LOGIN; CREATE SCHEMA blind AUTHORIZATION blind; ALTER ROLE blind SET datestyle = 'SQL, DMY';
		REVOKE SELECT ON pg_stat_activity FROM PUBLIC`)
	url := "postgres://blind@" + p.Addr() + "/postgres?schema=blind"
	leadertest.Open(t, url, 1).Check()
	leadertest.Finds(t, url, "transactions", engine.Warning, "not checked")
	leadertest.Finds(t, url, "clocks", engine.Fine, "")
}
