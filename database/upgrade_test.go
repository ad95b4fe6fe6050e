//go:build packages

package database_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// oldRelease stores the rows and the invocations that this checkout must finish.
const oldRelease = "a6e1fcd9"

// released returns the site with the Python program and package of oldRelease.
func (s site) released() site {
	old, tree, root := *s.installation, s.TempDir(), rig.Root(s)
	s.must(exec.CommandContext(s.Context(), "sh", "-c", `git -C "$0" archive "$1" sdk/python/pawl database/testdata | tar -xC "$2"`, root, oldRelease, tree).Run())
	old.command, old.env = []string{s.command[0], filepath.Join(tree, "database/testdata/writer.py"), "psycopg", "plain"}, nil
	for _, variable := range s.env {
		old.env = append(old.env, strings.Replace(variable, "PYTHONPATH=", "PYTHONPATH="+filepath.Join(tree, "sdk/python")+":", 1))
	}
	old.env = append(old.env, "PAWL_BIN="+rig.Released(s, oldRelease))
	return site{s.T, &old}
}

// An old release commits a transaction, or also its revert, and is killed before the answer. This checkout continues.
func TestTransactionsOfAnOldReleaseContinue(t *testing.T) {
	t.Parallel()
	postgres := startPostgres(t)
	for commitsBefore, name := range []string{"transaction", "revert"} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, postgres, "python psycopg plain")
			server := s.serveWith(rig.Released(t, oldRelease))
			program, lost := s.released().host(), s.proxy.lose(commitAnswer, int32(commitsBefore), true)
			s.begin("a", "write", Job{SQL: insert("x", "true"), Ending: "fail"})
			s.await(lost)
			program.Kill()
			server.Kill()
			s.proxy.fault.Store(nil)
			s.serve()
			s.host()
			s.settle()
			s.expect(runs, "1")
			s.expect(takenBack, "1")
			s.tells()
			s.expect(rows, "2 noted")
		})
	}
}

// tells has the program put a tell into the outbox, and waits for its end.
func (s site) tells() {
	_, err := s.outcome(s.begin("a", "write", Job{SQL: "SELECT 0 AS n", Ending: "tell"}))
	s.must(err)
	s.until("NOT EXISTS (TABLE pawl_outbox)")
	s.settle()
}
