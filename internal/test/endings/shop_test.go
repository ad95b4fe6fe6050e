//go:build packages

package endings

import (
	"database/sql"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/database"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"player": play})
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

// shop is a server, the player of one language, and their bank.
type shop struct {
	language string
	bank     *bank
	app      *client.Client
	db       *sql.DB
	orders   int
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *shop) exec(t *testing.T, statement string) {
	_, err := s.db.ExecContext(t.Context(), statement)
	must(t, err)
}

func eachShop(t *testing.T, test func(*testing.T, *shop)) {
	url := rig.Postgres(t, "", "fsync=off").URL()
	db, err := sql.Open("pgx", url)
	must(t, err)
	t.Cleanup(func() { db.Close() })
	_, err = db.ExecContext(t.Context(), database.Schema+"; CREATE FUNCTION fail(state text) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RAISE USING ERRCODE = state; END'")
	must(t, err)
	for _, language := range []string{"go", "typescript", "python", "java"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			s := &shop{language: language, bank: newBank(), db: db}
			s.open(t, url)
			test(t, s)
		})
	}
}

func (s *shop) open(t *testing.T, postgres string) {
	s.exec(t, "CREATE ROLE "+s.language+" SUPERUSER NOLOGIN")
	data, bank := t.TempDir(), httptest.NewServer(s.bank)
	t.Cleanup(bank.Close)
	t.Cleanup(func() { close(s.bank.proceed) })
	rig.Start(t, "server", nil, rig.Pawl(t), "serve", "--data", data, "--listen=", "--durability=process", "--heartbeat-timeout=1m").Line("serving")
	command, env := player(t, s.language)
	env = append(env, "PAWL_BIN="+rig.Pawl(t), "PAWL_APP=main", "PAWL_ENGINE=pawl:"+data, "BANK="+bank.URL, "DATABASE="+postgres,
		"LOCKED_OUT="+strings.Replace(postgres, "postgres@", s.language+"@", 1))
	rig.Start(t, "player", env, command[0], command[1:]...).Line("the player is ready")
	var err error
	s.app, err = client.Open(data)
	must(t, err)
	t.Cleanup(s.app.Close)
}

func player(t *testing.T, language string) (command, env []string) {
	switch sdk := filepath.Join(rig.Root(t), "sdk"); language {
	case "typescript":
		rig.NPM(t, "testdata")
		_, err := spawn.TypeScript(t.Context(), "testdata")
		must(t, err)
		return []string{"node", "testdata/player.mjs"}, nil
	case "python":
		path := []string{rig.PIP(t, sdk+"/testdata/agents"), strings.TrimPrefix(rig.PIP(t, sdk+"/python"), "PYTHONPATH="), sdk + "/python"}
		return []string{rig.Python(t), "testdata/player.py"}, []string{strings.Join(path, string(os.PathListSeparator))}
	case "java":
		return append(rig.Java(t, "testdata", rig.Maven(t, "../../../examples/database")), "Player"), nil
	}
	return spawn.Command(t.Context(), "player").Args, nil
}
