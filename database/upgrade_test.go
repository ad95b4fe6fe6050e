//go:build packages

package database_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
)

const lastRelease = "a6e1fcd9"

// released returns the site with the Python program and package of the last release.
func (s site) released() site {
	old, tree, root := *s.installation, s.TempDir(), rig.Root(s)
	s.must(exec.CommandContext(s.Context(), "sh", "-c", `git -C "$0" archive "$1" sdk/python/pawl database/testdata | tar -xC "$2"`, root, lastRelease, tree).Run())
	old.command, old.env = []string{s.command[0], filepath.Join(tree, "database/testdata/writer.py"), "psycopg", "plain"}, nil
	for _, variable := range s.env {
		old.env = append(old.env, strings.Replace(variable, "PYTHONPATH=", "PYTHONPATH="+filepath.Join(tree, "sdk/python")+":", 1))
	}
	return site{s.T, &old}
}

// One release commits a transaction and the other its revert. Each is killed before the answer, and the other continues.
func TestReleasesShareTheTables(t *testing.T) {
	eachDriver(t, []string{"python psycopg plain"}, func(s site) {
		s.serve()
		old := s.released()
		for _, turn := range [][2]site{{old, s}, {s, old}} {
			s.reset()
			program, lost := turn[0].host(), s.proxy.lose(commitAnswer, 0, true)
			s.begin("a", "write", Job{SQL: insert("x", "true"), Ending: "fail"})
			s.await(lost)
			program.Kill()
			lost = s.proxy.lose(commitAnswer, 1, true)
			program = turn[1].host()
			s.await(lost)
			program.Kill()
			s.proxy.fault.Store(nil)
			program = turn[0].host()
			s.settle()
			s.expect(runs, "1")
			s.expect(takenBack, "1")
			s.tells()
			s.expect(rows, "2 noted")
			program.Kill()
		}
	})
}

// tells has the program put a tell into the outbox, and waits for its end.
func (s site) tells() {
	_, err := s.outcome(s.begin("a", "write", Job{SQL: "SELECT 0 AS n", Ending: "tell"}))
	s.must(err)
	s.until("NOT EXISTS (TABLE pawl_outbox)")
	s.settle()
}
