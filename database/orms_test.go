//go:build packages

package database_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const ormsDir = "testdata/orms"

var generatePrismaClient = sync.OnceValues(func() ([]byte, error) {
	return exec.CommandContext(context.Background(), "npm", "--prefix", ormsDir, "run", "generate").CombinedOutput()
})

// installORMs installs Drizzle, Kysely and Prisma.
func installORMs(t *testing.T) {
	rig.NPM(t, ormsDir)
	if out, err := generatePrismaClient(); err != nil {
		t.Fatalf("generate the client of Prisma: %v\n%s", err, out)
	}
}

// TestORMs runs the tests that use each ORM in its own language, each on a database of its own.
func TestORMs(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	tsc := filepath.Join(rig.Root(t), "sdk/typescript/node_modules/.bin/tsc")
	for name, words := range map[string][]string{
		"django":     {"python", "-m", "unittest", "-v", "test_django"},
		"sqlalchemy": {"python", "-m", "unittest", "-v", "test_sqlalchemy"},
		"rejections": {"python", "-m", "unittest", "-v", "test_rejections"},
		"jdbc":       {"java", "Rejections"},
		"node":       {"node", "orms.test.mjs"},
		"tries":      {"node", "tries.test.mjs"},
		"types":      {"node", tsc, "--strict", "--noEmit", "--skipLibCheck", "--module", "nodenext", "types.ts"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newDatabase(t, server)
			s.exec(tables)
			command, env := interpreter(t, words[0], "testdata")
			if words[0] == "node" {
				installORMs(t)
			}
			ctx, cancel := context.WithTimeout(t.Context(), rig.Patience)
			defer cancel()
			cmd := exec.CommandContext(ctx, command[0], slices.Concat(command[1:], words[1:])...)
			cmd.Dir, cmd.WaitDelay = ormsDir, rig.Patience
			cmd.Env = append(cmd.Environ(), append(env, "DATABASE="+s.url, "PAWL_ENGINE=local:"+s.data+"?durability=process")...)
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
