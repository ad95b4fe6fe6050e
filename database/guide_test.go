//go:build packages

package database_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestGuide runs the programs of the guide. Each must print what the guide says.
func TestGuide(t *testing.T) {
	t.Parallel()
	server, examples := startPostgres(t), filepath.Join(rig.Root(t), "examples", "database")
	guide, err := os.ReadFile("../docs/guides/database.md")
	if err != nil {
		t.Fatal(err)
	}
	block := func(language string) string {
		_, rest, _ := strings.Cut(string(guide), "```"+language+"\n")
		text, _, _ := strings.Cut(rest, "```")
		return text
	}
	want := block("text")
	for language, program := range map[string]string{"go": "", "node": examples + "/shop.mjs", "python": examples + "/shop.py", "java": "Shop"} {
		t.Run(language, func(t *testing.T) {
			s := newDatabase(t, server)
			s.exec(block("sql"))
			command, env := interpreter(t, language, examples)
			if language == "go" {
				program = rig.Build(t, "./examples/database")
			}
			command = append(command, program)
			cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
			jdbc := strings.Replace(s.url, "postgres://postgres@", "jdbc:postgresql://", 1) + "&user=postgres"
			cmd.Dir, cmd.Stderr = s.data, t.Output()
			cmd.Env = append(cmd.Environ(), append(env, "DATABASE_URL="+s.url, "JDBC_URL="+jdbc)...)
			if got, err := cmd.Output(); err != nil || string(got) != want {
				t.Errorf("it ends with %v, and prints\n%s\nThe guide says\n%s", err, got, want)
			}
			s.exec(`DO $$ BEGIN ASSERT (SELECT count(*) FROM pawl_outbox) = 1, 'the order is not in the outbox'; END $$`)
		})
	}
}

// TestGuideToORMs runs the program for SQLAlchemy. Package sdk runs those for Drizzle and JPA, which are whole applications.
func TestGuideToORMs(t *testing.T) {
	t.Parallel()
	s, examples := newDatabase(t, startPostgres(t)), filepath.Join(rig.Root(t), "examples")
	schema, err := os.ReadFile(examples + "/nextjs/db/schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	s.exec(string(schema))
	command, env := interpreter(t, "python", examples)
	cmd := exec.CommandContext(t.Context(), command[0], examples+"/database/checkout.py")
	cmd.Dir, cmd.Stderr = s.data, t.Output()
	cmd.Env = append(cmd.Environ(), append(env, "DATABASE_URL="+s.url)...)
	if got, err := cmd.Output(); err != nil || string(got) != "ann: paid\nbob: declined\n" {
		t.Errorf("it ends with %v, and prints\n%s", err, got)
	}
	s.exec(`DO $$ BEGIN ASSERT ((SELECT count(*) FROM pawl_outbox), (SELECT count(*) FROM payment)) = (2, 1), 'the rows are wrong'; END $$`)
}
