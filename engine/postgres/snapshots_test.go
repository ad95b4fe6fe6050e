//go:build systems

package postgres_test

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/leader"
)

// digest sums up all that an engine needs to open the data.
const digest = `SELECT (SELECT md5(string_agg(md5(frame), '' ORDER BY place)) FROM pawl.log),
	(SELECT md5(string_agg(name || md5(data), '' ORDER BY name, start)) FROM pawl.files JOIN pawl.chunks USING (id))`

// awaitHindrance continues the journal until the tables have waited long for a session, or have been truncated in spite of it.
func (s *store) awaitHindrance(session string) {
	s.Helper()
	s.await("a long wait for "+session, func() bool {
		s.append([]byte("lease"))
		s.must(s.tape.Trim(s.Context(), s.place))
		err := s.sys.(leader.Hindered).Hindrance()
		return s.sizeMiB() < 40 || err != nil && strings.Contains(err.Error(), session)
	})
}

// A tool for migrations exports a snapshot, and its workers read the tables much later, also after the exporter has left.
func TestAnExportedSnapshotKeepsAllData(t *testing.T) {
	s := newStore(t).take()
	expire := s.fill()
	exporter, importer := psql(t, s.p), psql(t, s.p)
	want := s.sql(digest)
	snapshot := strings.Trim(exporter(`SET application_name = 'exporter'; BEGIN; SELECT pg_export_snapshot()`), "[]")
	expire()
	s.awaitHindrance(`"exporter"`)
	importer(`SET application_name = 'importer'`)
	importer(`BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '` + snapshot + `'`)
	exporter(`COMMIT`)
	s.awaitHindrance(`"importer"`)
	if got := importer(digest); got != want {
		t.Errorf("the copy has %s, want %s", got, want)
	}
	importer(`COMMIT`)
	s.awaitFreed()
	s.await("the end of the fault", func() bool { return s.sys.(leader.Hindered).Hindrance() == nil })
}
