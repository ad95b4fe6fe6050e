//go:build systems

package postgres_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// store is the tape and the shelf of one tenure, for a role that owns only its schema.
type store struct {
	*testing.T
	p      *servers.Postgres
	sql    func(string) string
	url    string
	sys    leader.System
	tape   tape.Tape
	shelf  shelf.Shelf
	tenure uint64
	place  int64             // of the newest frame
	files  map[string][]byte // by name, which is also the id
}

func newStore(t *testing.T, settings ...string) *store {
	t.Parallel()
	p := rig.Postgres(t, "", settings...)
	s := &store{T: t, p: p, sql: psql(t, p), url: "postgres://shop@" + p.Addr() + "/postgres?schema=pawl", files: map[string][]byte{}}
	s.sql(`CREATE ROLE shop LOGIN; CREATE SCHEMA pawl AUTHORIZATION shop`)
	t.Cleanup(s.close)
	return s
}

func (s *store) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *store) close() {
	if s.tape != nil {
		s.tape.Close()
		s.shelf.Close()
	}
}

// take begins the next tenure, and checks the files that it finds.
func (s *store) take() *store {
	s.Helper()
	s.close()
	var err error
	s.sys, s.tenure = leadertest.System(s.T, s.url), s.tenure+1
	s.tape, err = s.sys.Tape(s.Context())
	s.must(err)
	s.shelf, err = s.sys.Shelf(s.Context())
	s.must(err)
	s.append([]byte("claim"))
	found, err := s.shelf.Take(s.Context(), s.tenure)
	if s.must(err); len(found) != len(s.files) {
		s.Fatalf("%d files, want %d", len(found), len(s.files))
	}
	for _, f := range found {
		if s.check(f.ID); f.Size != int64(len(s.files[f.Name])) {
			s.Fatalf("%+v has the wrong size", f)
		}
	}
	return s
}

func appendTo(log tape.Tape, frame []byte) (at int64, err error) {
	done := make(chan struct{})
	log.Append(frame, func(place int64, failed error) { at, err = place, failed; close(done) })
	<-done
	return at, err
}

func (s *store) append(frame []byte) {
	var err error
	s.place, err = appendTo(s.tape, frame)
	s.must(err)
}

func random(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}

func (s *store) write(name string, n int) {
	data := random(n)
	s.must(s.shelf.Write(s.Context(), []shelf.Change{{Name: name, ID: name}, {ID: name, Data: data}}))
	s.files[name] = append(s.files[name], data...)
}

func (s *store) end(name string) {
	s.must(s.shelf.Write(s.Context(), []shelf.Change{{Name: name}, {ID: name}}))
	delete(s.files, name)
}

func (s *store) check(name string) {
	s.Helper()
	want := s.files[name]
	got, err := s.shelf.Read(s.Context(), name, int64(len(want)/3), len(want))
	if s.must(err); !bytes.Equal(got, want[len(want)/3:]) {
		s.Fatalf("file %s has other bytes: %d of %d", name, len(got), len(want))
	}
}

func (s *store) number(query string) int {
	s.Helper()
	n, err := strconv.Atoi(strings.Trim(s.sql(query), "[]"))
	s.must(err)
	return n
}

func (s *store) walMiB() int {
	return s.number(`SELECT ((pg_current_wal_lsn() - '0/0') / 1048576)::int`)
}

func (s *store) sizeMiB() int {
	return s.number(`SELECT sum(pg_total_relation_size(oid))::bigint >> 20 FROM pg_class WHERE relkind = 'r' AND relnamespace = 'pawl'::regnamespace`)
}

func (s *store) await(what string, holds func() bool) {
	s.Helper()
	for began := time.Now(); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Since(began) > rig.Patience {
			s.Fatalf("gave up waiting for %s", what)
		}
	}
}

// fill writes 40 MiB each to the journal and to blob files, and returns a function that ends them all.
func (s *store) fill() (expire func()) {
	var names []string
	for i := range 40 {
		names = append(names, fmt.Sprintf("/state/%d.%d.blob", s.place, i))
		s.write(names[i], 1<<20)
		s.append(random(1 << 20))
	}
	return func() {
		for _, name := range names {
			s.end(name)
		}
		s.must(s.tape.Trim(s.Context(), s.place))
	}
}

// awaitFreed continues the journal, as a leader does. Its open table may keep 8 of the 80 MiB.
func (s *store) awaitFreed() {
	s.Helper()
	s.await("the space of old data", func() bool {
		s.append([]byte("lease"))
		s.must(s.tape.Trim(s.Context(), s.place))
		return s.sizeMiB() < 40
	})
}

func TestOldDataAreFreedBesideAnOpenTransaction(t *testing.T) {
	s := newStore(t).take()
	psql(t, s.p)(`BEGIN ISOLATION LEVEL READ COMMITTED; SELECT txid_current()`)
	expire := s.fill()
	s.sql(`CHECKPOINT`) // a deletion now logs each page
	wal, began := s.walMiB(), time.Now()
	expire()
	s.awaitFreed()
	trickled := 2 * 4 * (2 + int(time.Since(began)/(6*time.Second))) // two rings, at the speed of export_test.go
	if wal = s.walMiB() - wal; wal > 4+trickled {
		t.Errorf("freeing 80 MiB has logged %d MiB", wal)
	}
}

// pg_dump blocks with its locks held until the test reads its output.
func TestADumpStopsNoWriteAndHasAllData(t *testing.T) {
	s := newStore(t).take()
	expire := s.fill()
	want := s.sql(digest)
	dump := exec.CommandContext(t.Context(), "pg_dump", "--format=custom", "--compress=0", "--dbname", s.p.URL())
	out, err := dump.StdoutPipe()
	s.must(err)
	s.must(dump.Start())
	s.await("the dump", func() bool {
		return s.sql(`SELECT FROM pg_stat_activity WHERE application_name = 'pg_dump' AND query LIKE 'COPY%' AND wait_event = 'ClientWrite'`) != ""
	})
	expire()
	s.awaitHindrance(`"pg_dump"`)
	saved, err := io.ReadAll(out)
	s.must(err)
	s.must(dump.Wait())
	s.awaitFreed()

	s.close()
	s.tape = nil
	s.sql(`DROP SCHEMA pawl CASCADE`)
	restore := exec.CommandContext(t.Context(), "pg_restore", "--exit-on-error", "--dbname", s.p.URL())
	restore.Stdin = bytes.NewReader(saved)
	if out, err := restore.CombinedOutput(); err != nil || s.sql(digest) != want {
		t.Errorf("the dump has other data: %v\n%s", err, out)
	}
	leadertest.System(t, s.url)
}

func TestWhatPreventsATruncation(t *testing.T) {
	s := newStore(t).take()
	s.write("/state/1.blob", 10)
	s.append([]byte("frame"))
	s.close()
	s.tape = nil
	other := psql(t, s.p)
	ofFile := strings.Trim(s.sql(`SELECT tableoid::regclass FROM pawl.chunks`), "[]")
	ofFrame := strings.Trim(s.sql(`SELECT tableoid::regclass FROM pawl.log WHERE place = 1`), "[]")
	const unused = `truncate_chunks(1, 'pawl.chunks_blob_8')`
	for _, c := range []struct{ cause, begin, call string }{
		{"a file", ``, `truncate_chunks(1, '` + ofFile + `')`},
		{"a later tenure", ``, `truncate_chunks(0, 'pawl.chunks_blob_8')`},
		{"a reader", `SELECT FROM pawl.chunks`, unused},
		{"the newest frame", ``, `truncate_log('` + ofFrame + `', 9, 1)`},
		{"a log that has fallen back", ``, `truncate_log('` + ofFrame + `', 9, 9)`},
	} {
		other(`BEGIN; SELECT; ` + c.begin)
		if s.sql(`SELECT pawl.`+c.call) != "[f]" {
			t.Errorf("the table is truncated in spite of %s", c.cause)
		}
		other(`ROLLBACK`)
	}
	if s.sql(`SELECT pawl.`+unused) != "[t]" {
		t.Error("an unused table is not truncated")
	}
	s.sql(`ALTER TABLE pawl.files DROP CONSTRAINT files_pkey; DELETE FROM pawl.files; SELECT pawl.delete_chunks(1, '/state/1.blob', '` + ofFile + `')`)
	if s.sql(`SELECT pawl.truncate_chunks(1, '`+ofFile+`'), (SELECT count(*) FROM pawl.chunks)`) != "[f 1]" {
		t.Error("chunks count as garbage while pg_restore has yet to fill the table files")
	}
}

// Every table has long-lived files, so those have to move before a table can be truncated. A takeover comes in between.
func TestFilesOutliveTheirTables(t *testing.T) {
	s := newStore(t).take()
	const filesOfTables = `SELECT pg_relation_filenode(oid) FROM pg_class WHERE relname ~ '^chunks_sst_.$' ORDER BY oid`
	untruncated := s.sql(filesOfTables)
	for i := range 320 {
		name := fmt.Sprintf("/state/%d.sst", i)
		if s.write(name, 1<<20); i%16 != 0 {
			s.end(name)
		}
		s.write("/state/MANIFEST", 100)
		if s.check("/state/MANIFEST"); i == 50 {
			s.take()
		}
	}
	s.await("a truncation", func() bool {
		for name := range s.files {
			s.check(name)
		}
		s.write("/state/MANIFEST", 100)
		name := fmt.Sprintf("/state/%d.sst", len(s.files["/state/MANIFEST"]))
		s.write(name, 1<<20)
		s.end(name)
		return s.sql(filesOfTables) != untruncated
	})
	s.take()
}

// No table fills here, so only the trickle can remove the data.
func TestEndedDataLeaveAQuietApplication(t *testing.T) {
	s := newStore(t).take()
	s.write("/history/1", 100)
	s.write("/history/2", 100)
	for range 2 {
		s.append([]byte("frame"))
		s.must(s.tape.Trim(t.Context(), s.place))
	}
	s.end("/history/1")
	s.await("the deletions", func() bool {
		return s.sql(`SELECT (SELECT count(*) FROM pawl.log), (SELECT count(*) FROM pawl.chunks)`) == "[1 1]"
	})
	s.take()
}
