//go:build packages

package ordinary_test

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/ordinary"
	lifeplayers "github.com/pawl-go/pawl/internal/test/ordinary/lives/players"
	"github.com/pawl-go/pawl/internal/test/ordinary/players"
)

// The folders of the players, which also name the roles of those for Go.
const programPlayers, lifePlayers = "players", "lives/players"

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{
		programPlayers: func([]string) error { return players.Serve() },
		lifePlayers:    func([]string) error { return lifeplayers.Serve() },
	})
	defer rig.Clean()
	m.Run()
}

// eachLanguage runs a parallel subtest with each player in a folder.
func eachLanguage(t *testing.T, folder string, test func(t *testing.T, language string, player []string)) {
	for language, player := range map[string]func(t *testing.T) []string{
		"go":     func(t *testing.T) []string { return spawn.Command(t.Context(), folder).Args },
		"python": func(t *testing.T) []string { return []string{rig.Python(t), folder + "/player.py"} },
		"java": func(t *testing.T) []string {
			return append(rig.Java(t, folder, rig.Maven(t, "../../../sdk/java")), "Player")
		},
		"typescript": func(t *testing.T) []string {
			rig.Node(t)
			_, err := spawn.TypeScript(t.Context(), folder)
			succeeds(t, err)
			return []string{"node", folder + "/player.mjs"}
		},
	} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			test(t, language, player(t))
		})
	}
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// stage is a player with its engine and its ledger.
type stage struct {
	t       *testing.T
	dir     string
	engine  string
	command []string
	player  *spawn.Process
	api     *client.Client

	ledger  *os.File
	unread  string // a line that is not complete yet
	entries []ordinary.Entry
	paid    map[string]bool // by undecided debt
}

// newStage returns a stage with an embedded engine in dir, which may hold the data and the ledger of an earlier stage.
func newStage(t *testing.T, dir string, player []string) *stage {
	ledger, err := os.OpenFile(filepath.Join(dir, "ledger"), os.O_CREATE|os.O_RDONLY, 0o600)
	succeeds(t, err)
	t.Cleanup(func() { ledger.Close() })
	s := &stage{t: t, dir: dir, engine: localURL(dir), command: player, ledger: ledger, paid: map[string]bool{}}
	s.readLedger()
	return s
}

// start starts the player with the code of these programs. The player is the leader of the engine.
func (s *stage) start(programs []ordinary.Program) {
	code := map[string][]ordinary.Step{}
	for _, p := range programs {
		code[p.Name] = p.Steps
	}
	writeJSON(s.t, filepath.Join(s.dir, "programs.json"), code)
	player, err := spawn.Start("the player", []string{
		"ORDINARY=" + s.dir, "PAWL_ENGINE=" + s.engine, "PAWL_APP=ordinary", "PAWL_SUSPEND_AFTER=" + *suspendAfter,
		"PAWL_BIN=" + rig.Pawl(s.t), spawn.PythonPath(rig.Root(s.t)),
	}, s.command[0], s.command[1:]...)
	succeeds(s.t, err)
	s.player = player
	s.t.Cleanup(func() {
		if s.player == player {
			s.kill()
		}
		if s.t.Failed() {
			s.t.Logf("the player's output begins:\n%.3000s", player.Output())
		}
	})
	ctx, cancel := patient(s.t)
	defer cancel()
	_, err = player.Line(ctx, "the player is ready")
	succeeds(s.t, err)
	if s.api == nil {
		s.connect()
	}
}

// connect opens /v1. An engine without a directory has no socket, so a further process serves it.
func (s *stage) connect() {
	address := s.engine
	if !strings.HasPrefix(address, "local:") {
		server := rig.Start(s.t, "the server of /v1", nil, rig.Pawl(s.t), "serve", "--app", "ordinary", "--engine", s.engine+"&keeper=no", "--listen", "127.0.0.1:0")
		address = "http://" + server.Line("/ui/ tcp=")
	}
	var err error
	s.api, err = client.Open(address)
	succeeds(s.t, err)
	s.t.Cleanup(s.api.Close)
}

// kill ends the player and its engine as kill -9 does.
func (s *stage) kill() {
	s.player.KillGroup()
	<-s.player.Silent()
}

func (s *stage) readLedger() {
	text, err := io.ReadAll(s.ledger)
	succeeds(s.t, err)
	lines := strings.Split(s.unread+string(text), "\n")
	s.unread = lines[len(lines)-1]
	for _, line := range lines[:len(lines)-1] {
		f := strings.Fields(line)
		if len(f) != 3 {
			s.t.Fatalf("the ledger has the line %q", line)
		}
		s.entries = append(s.entries, ordinary.Entry{Kind: f[0], Debt: f[1], Key: f[2]})
		if f[0] == "pay" {
			s.paid[ordinary.Undecided(f[1])] = true
		}
	}
}

func writeJSON(t *testing.T, file string, v any) {
	text, err := json.Marshal(v)
	succeeds(t, err)
	succeeds(t, os.WriteFile(file, text, 0o600))
}

// localURL names the engine in a test's directory. The directory of a repeated subtest has a # in its name.
func localURL(dir string) string { return "local:" + strings.ReplaceAll(dir, "#", "%23") + "/data" }
