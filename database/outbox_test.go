//go:build packages

package database_test

import (
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// A program with the option outbox does not start beside an engine that would leave its rows in the table.
func TestOutboxThatNobodyRelays(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	for _, driver := range []string{"node pg", "python psycopg plain", "java jdbc"} {
		t.Run(driver, func(t *testing.T) {
			s := newSite(t, server, driver)
			rig.Start(t, "server", nil, rig.Pawl(t), "serve", "--data", s.data, "--listen=").Line("serving")
			for engine, want := range map[string]string{s.data: "relays no outbox", "unix:" + filepath.Join(s.data, "pawl.sock"): "give --outbox to pawl serve"} {
				program := rig.Start(t, "program", append([]string{"ENGINE=" + engine, "OUTBOX=" + s.url}, s.env...), s.command[0], s.command[1:]...)
				if program.Line(want); program.Wait() == 0 {
					t.Errorf("with %s the program ends without an error", engine)
				}
			}
		})
	}
}
