//go:build packages

package ordinary_test

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// rollout is the way in which the releases of lives are deployed.
type rollout struct {
	name     string
	versions [lives.Tour]string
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
		{name: "unversioned", kills: true},
		{name: "back", versions: rollBack, parameters: forgetful},
		{name: "together", versions: rollBack, postgres: true, sideBySide: true, kills: true},
	}
)

// site is an engine with the players of lives that are deployed on it.
type site struct {
	rollout
	*outside
	t       *testing.T
	engine  string
	command []string
	players map[int]*spawn.Process // by release
	api     *client.Client
	killed  int
}

// newSite returns a site without players. An embedded engine has its data in dir, and a player is its leader.
func newSite(t *testing.T, r rollout, o *outside, dir string, player []string) *site {
	s := &site{rollout: r, outside: o, t: t, engine: localURL(dir) + r.parameters, command: player, players: map[int]*spawn.Process{}}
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
	player, err := spawn.Start("the player", []string{
		fmt.Sprint("LIVES=", s.url, "/", release), "PAWL_ENGINE=" + s.engine, "PAWL_APP=lives", "PAWL_APP_VERSION=" + s.versions[release],
		"PAWL_SUSPEND_AFTER=" + *suspendAfter, "PAWL_BIN=" + rig.Pawl(s.t), spawn.PythonPath(rig.Root(s.t)),
	}, s.command[0], s.command[1:]...)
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
