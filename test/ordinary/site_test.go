//go:build packages

package ordinary_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/testkit/rig"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
	"github.com/pawl-go/pawl/test/ordinary/lives"
)

// rollout is the way in which the releases of lives are deployed.
type rollout struct {
	name     string
	versions [lives.Tour]string
	editions [lives.Tour]int // zero stands for edition 1
	postgres bool
	// sideBySide keeps the first release up until the last one has joined.
	sideBySide bool
	// kills says that a player is killed in an action, under each release but the first.
	kills bool
	// parameters are those of an embedded engine.
	parameters string
}

// forgetful lets the journal drop the outcomes of ended runs at once, so that only a held result answers for a run after its Keep.
const forgetful = "?retain=0s&keys=0s&history=0s&cycle=64KiB&checkpoint=64KiB"

var (
	rising   = [lives.Tour]string{"v1", "v2", "v3", "v4", "v5", "v6"}
	rollBack = [lives.Tour]string{"v1", "v2", "v1", "v3", "v4", "v5"}
	rollouts = []rollout{
		{name: "rising", versions: rising, kills: true},
		{name: "unversioned", editions: always(3), kills: true},
		{name: "back", versions: rollBack, parameters: forgetful},
		{name: "moving", versions: rising, editions: [lives.Tour]int{1, 2, 1, 2, 1, 2}, parameters: forgetful},
		{name: "beside", versions: rollBack, postgres: true, sideBySide: true, kills: true},
		{name: "together", versions: rollBack, editions: always(3), postgres: true, sideBySide: true, kills: true},
		{name: "late", editions: always(2), kills: true},
		{name: "lagging", versions: rollBack, editions: always(2), postgres: true, sideBySide: true, kills: true},
		{name: "returning", versions: rising, editions: [lives.Tour]int{3, 2, 3, 2, 3, 2}},
	}
)

func always(edition int) (editions [lives.Tour]int) {
	for release := range editions {
		editions[release] = edition
	}
	return editions
}

// site is an engine with the players of lives that are deployed on it.
type site struct {
	rollout
	*outside
	t        *testing.T
	engine   string
	commands commands
	players  map[int]*spawn.Process // by release
	api      *client.Client
	killed   int
}

// newSite returns a site without players. An embedded engine has its data in dir, and a player is its keeper.
func newSite(t *testing.T, r rollout, o *outside, dir string, player commands) *site {
	s := &site{rollout: r, outside: o, t: t, engine: localURL(dir) + r.parameters, commands: player, players: map[int]*spawn.Process{}}
	o.editions = r.editions
	if r.postgres {
		url := rig.Postgres(t, "").URL() + "?schema=lives"
		server := rig.Start(t, "the keeper", nil, rig.Pawl(t), "serve", "--app", "lives", "--engine", url, "--listen", "127.0.0.1:0")
		s.engine = url + "&keeper=no"
		s.connect("http://" + server.Line("/ui/ tcp="))
	}
	t.Cleanup(func() {
		for release := range s.players {
			s.kill(release)
		}
	})
	return s
}

func (s *site) connect(address string) {
	var err error
	s.api, err = client.Open(address)
	succeeds(s.t, err)
	s.t.Cleanup(s.api.Close)
}

// deploy replaces the previous release.
func (s *site) deploy(release int) {
	for _, l := range s.lives {
		s.note(l.Name, "OPERATOR deploys release %d as %s", release, s.versions[release])
	}
	for other := range s.players {
		if !s.sideBySide || other != 0 {
			s.stop(other)
		}
	}
	if !s.sideBySide || release == 0 || s.versions[release] != s.versions[0] {
		s.start(release)
	}
	if s.sideBySide && release == lives.Releases-1 {
		s.stop(0)
	}
}

func (s *site) start(release int) {
	command := s.commands[max(1, s.rollout.editions[release])]
	player, err := spawn.Start("the player", []string{
		fmt.Sprint("LIVES=", s.url, "/", release), "PAWL_ENGINE=" + s.engine, "PAWL_APP=lives", "PAWL_APP_VERSION=" + s.versions[release],
		fmt.Sprint("LIVES_EDITION=", s.rollout.editions[release]), "PAWL_SUSPEND_AFTER=" + *suspendAfter, "PAWL_BIN=" + rig.Pawl(s.t), spawn.PythonPath(rig.Root(s.t)),
		fmt.Sprint("LIVES_BOOTH=", slices.ContainsFunc(s.lives, (*lives.Life).Queues)),
	}, command[0], command[1:]...)
	succeeds(s.t, err)
	s.players[release] = player
	if *only != "" {
		s.t.Cleanup(func() { s.t.Logf("the output of release %d begins:\n%.3000s", release, player.Output()) })
	}
	ctx, cancel := patient(s.t)
	defer cancel()
	_, err = player.Line(ctx, "the player is ready")
	succeeds(s.t, err)
	if s.api == nil {
		s.connect(s.engine)
	}
}

// stop ends a player with SIGTERM.
func (s *site) stop(release int) {
	s.players[release].Stop()
	<-s.players[release].Silent()
	delete(s.players, release)
}

// kill ends a player, and an engine that it keeps, as kill -9 does.
func (s *site) kill(release int) {
	s.players[release].KillGroup()
	<-s.players[release].Silent()
	delete(s.players, release)
}

// tend restarts a player whose answer the world withholds, and fails the test if a player has ended by itself.
func (s *site) tend() {
	select {
	case release := <-s.cuts:
		s.kill(release)
		s.start(release)
		s.killed++
	default:
	}
	for _, player := range s.players {
		select {
		case <-player.Done():
			s.t.Fatalf("a player has ended:\n%s", player.Output())
		default:
		}
	}
}
