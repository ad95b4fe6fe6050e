//go:build packages

package database_test

import (
	"context"
	"os/exec"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The table has a row of another program, which no test may take.
func TestOutboxUnderTheFixtures(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	const inNode = "--import=pawl/node-test"
	for name, c := range map[string]struct {
		words     []string
		libraries string
		isNamed   bool // PAWL_OUTBOX names the database of the test, and else another one
	}{
		"pytest":            {words: []string{"python", "-m", "pytest", "-q", "-p", "pawl.pytest_plugin", "-p", "no:cacheprovider", "test_routes.py"}},
		"pg and Drizzle":    {words: []string{"node", inNode, "routes.test.mjs"}, libraries: "pg drizzle"},
		"Kysely and Prisma": {words: []string{"node", inNode, "routes.test.mjs"}, libraries: "kysely prisma", isNamed: true},
		"JDBC":              {words: []string{"java", "Routes"}},
	} {
		t.Run(name, func(t *testing.T) {
			s, production := newDatabase(t, server), newDatabase(t, server)
			for _, db := range []site{s, production} {
				db.exec(`INSERT INTO pawl_outbox (type, id, method, input) VALUES ('checkout', 'foreign', '@run', '"foreign"')`)
			}
			command, env := interpreter(t, c.words[0], "testdata")
			if c.words[0] == "node" {
				installORMs(t)
			}
			outbox := production.url
			if c.isNamed {
				outbox = s.url
			}
			ctx, cancel := context.WithTimeout(t.Context(), 3*rig.Patience)
			defer cancel()
			cmd := exec.CommandContext(ctx, command[0], slices.Concat(command[1:], c.words[1:])...)
			cmd.Dir, cmd.WaitDelay = "testdata/fixtures", rig.Patience
			cmd.Env = append(cmd.Environ(), append(env, "DATABASE="+s.url, "PAWL_OUTBOX="+outbox, "LIBRARIES="+c.libraries, "PYTHONDONTWRITEBYTECODE=1")...)
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
			for _, db := range []site{s, production} {
				db.expect("SELECT string_agg(id, ' ') FROM pawl_outbox", "foreign")
			}
		})
	}
}
