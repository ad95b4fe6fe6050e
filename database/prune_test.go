//go:build packages

package database_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestPrune(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	s := newSite(t, server, "go sql")
	s.exec(s.pawl("database", "schema")) // the statements may run again
	s.serve()
	s.host()
	prunes := func(want string, flags ...string) {
		t.Helper()
		if got := s.pawl(append([]string{"database", "prune", s.url, "--engine", s.data}, flags...)...); got != want+"\n" {
			t.Errorf("with %v it prints %q, want %q", flags, got, want)
		}
	}
	const names = "SELECT string_agg(name, ', ' ORDER BY name) FROM pawl_transactions JOIN entries ON result LIKE '{\"N\":' || n || ',%'"

	s.writes(Job{SQL: insert("ended", "true")})
	s.exec(rejectUndos)
	_, _ = s.outcome(s.begin("b", "write", Job{SQL: insert("undo", "true"), Ending: "fail"}))
	var undo string
	for undo == "" {
		for in, err := range s.app.Invocations(t.Context(), client.Filter{Status: string(engine.StatusParked)}, 1) {
			s.must(err)
			s.expect("SELECT count(*) FROM pawl_transactions WHERE key = '"+in.Undoes+"'", "1")
			undo = in.ID
		}
	}
	s.begin("c", "write", Job{SQL: insert("pending", "true"), Ending: "hold"})
	s.begin("d", "forward", Job{SQL: insert("callee", "true"), Ending: "hold"})
	s.until("count(*) = 4 FROM entries")

	prunes("deleted 0 key(s); 0 older key(s) are still needed")
	s.exec("UPDATE pawl_transactions SET created = now() - interval '30 days'")
	prunes("deleted 0 key(s); 4 older key(s) are still needed") // the time counts from the end of the invocation
	prunes("would delete 1 key(s); 3 older key(s) are still needed", "--older=1ms", "--dry-run")
	prunes("deleted 1 key(s); 3 older key(s) are still needed", "--older=1ms")
	s.expect(names, "callee, pending, undo")

	s.exec(acceptUndos)
	_, err := s.app.Resume(t.Context(), undo, v1.Resume{})
	s.must(err)
	_, err = s.app.Wait(t.Context(), undo, -1)
	s.must(err)
	s.expect(takenBack, "2")

	// More rows than one page has, of invocations that the engine has forgotten.
	s.exec(`INSERT INTO pawl_transactions SELECT 'z' || lpad(i::text, 24, '0') || '0', '1', 'ff-' || to_hex(i), 'ff-' || to_hex(i), now() - interval '8 days'
		FROM generate_series(1, 1100) AS i`)
	prunes("deleted 2 key(s); 2 older key(s) are still needed\n1100 older key(s) without an owner stay: run pawl database create, so that new keys get one. "+
		"If no other application has used this table, prune these with --unowned", "--older=1ms")
	prunes("deleted 1100 key(s); 2 older key(s) are still needed", "--older=1ms", "--unowned")
	s.expect(names, "callee, pending")

	// Another application with the same name knows nothing of the invocations that need these rows.
	other := newSite(t, server, "go sql")
	other.serve()
	for _, flags := range [][]string{{"--older=1ms"}, {"--older=1ms", "--unowned"}} {
		other.pawl(append([]string{"database", "prune", s.url, "--engine", other.data}, flags...)...)
		s.expect(names, "callee, pending")
	}

	s.expect("SELECT string_agg(quote_literal(owner), ', ') FROM pawl_transactions_pruned", "''") // only --unowned has left a note

	s.exec("ALTER TABLE pawl_transactions DROP COLUMN owner; DROP TRIGGER note_pruned ON pawl_transactions") // as earlier releases have created it
	_, err = s.outcome(s.begin("e", "write", Job{SQL: insert("unowned", "true")}))
	s.must(err)
	other.pawl("database", "prune", s.url, "--engine", other.data, "--older=1ms")
	out, err := exec.CommandContext(t.Context(), rig.Pawl(t), "database", "prune", s.url, "--engine", other.data, "--older=1ms", "--unowned").CombinedOutput()
	if err == nil || !strings.Contains(string(out), "pawl database create") {
		t.Errorf("--unowned without the trigger gives %v: %s", err, out)
	}
	s.expect(names, "callee, pending, unowned")
	if acts := s.pawl("audit", "--action", "prune", "--status", "done", "--engine", s.data); !strings.Contains(acts, "older=1ms") {
		t.Errorf("the audit trail has %q", acts)
	}
}
