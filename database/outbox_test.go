//go:build packages

package database_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// A program with the option outbox does not start beside an engine that would leave its rows in the table.
func TestOutboxThatNobodyRelays(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	for _, driver := range []string{"node pg", "python psycopg plain", "java jdbc"} {
		t.Run(driver, func(t *testing.T) {
			s := newSite(t, server, driver)
			rig.Start(t, "server", nil, rig.Pawl(t), "serve", "--data", s.data, "--listen=").Line("serving")
			for engine, want := range map[string]string{s.data: "relays no outbox", "unix:" + filepath.Join(s.data, "pawl.sock"): "--outbox to pawl serve"} {
				program := rig.Start(t, "program", append([]string{"ENGINE=" + engine, "OUTBOX=" + s.url}, s.env...), s.command[0], s.command[1:]...)
				if program.Line(want); program.Wait() == 0 {
					t.Errorf("with %s the program ends without an error", engine)
				}
			}
		})
	}
}

// Each kind of server relays, also if several share the table. The tell waits for a host of its type.
func TestEachServerRelays(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	for name, commands := range map[string]func(s site) [][]string{
		"dev": func(s site) [][]string {
			return [][]string{{"dev", "--data", s.data, "--listen=127.0.0.1:0", "--watch", s.TempDir(), "--", "true"}}
		},
		"postgres": func(s site) [][]string {
			return [][]string{{"serve", "--engine", s.url, "--listen="}, {"serve", "--engine", s.url, "--listen="}}
		},
		"hosts": func(s site) (all [][]string) {
			hosts, err := ports.Addresses(3)
			s.must(err)
			for _, host := range hosts {
				all = append(all, []string{"serve", "--data", s.TempDir(), "--hosts", strings.Join(hosts, ","), "--host", host})
			}
			return all
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newDatabase(t, server)
			s.exec("INSERT INTO pawl_outbox (type, id, method) VALUES ('Writer', 'a', 'note')")
			var servers []*rig.Process
			for _, args := range commands(s) {
				servers = append(servers, rig.Start(t, "server", []string{"PAWL_OUTBOX=" + s.url}, rig.Pawl(t), args...))
			}
			s.until("NOT EXISTS (TABLE pawl_outbox)")
			servers[0].Apply(system.Terminate)
			if code := servers[0].Wait(); code != 0 {
				t.Errorf("the exit code is %d", code)
			}
		})
	}
}
