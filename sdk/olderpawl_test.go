//go:build packages

package sdk

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// lastOfProtocol1 is Pawl 0.10.
const lastOfProtocol1 = "eccc8fce"

// TestOtherVersionOfTheProtocolIsRefused pairs the real SDKs and engine of 0.10 with those of this checkout.
func TestOtherVersionOfTheProtocolIsRefused(t *testing.T) {
	t.Parallel()
	oldPawl, tree := rig.Released(t, lastOfProtocol1), checkOut(t, lastOfProtocol1)
	oldEngines, engines := eachWayTo(t, oldPawl), eachWayTo(t, rig.Pawl(t))
	for typ := range peers {
		inParallel(t, "old SDK/"+typ, func(t *testing.T) {
			command := oldPeer(t, typ, tree)
			for _, engine := range engines {
				env := append(engine(t), spawn.PythonPath(tree))
				isRefused(t, rig.Start(t, typ, env, command[0], command[1:]...), "Upgrade the SDK to the release of the engine")
			}
		})
		inParallel(t, "old engine/"+typ, func(t *testing.T) {
			for _, engine := range oldEngines {
				isRefused(t, startPeer(t, typ, engine(t)), "and this engine version 1: install the same release of both")
			}
		})
	}
}

// eachWayTo returns the environments in which an SDK starts the command as its child, and in which it connects to a server.
func eachWayTo(t *testing.T, command string) []func(*testing.T) []string {
	const token = "PAWL_TOKEN=0123456789abcdef0123456789abcdef" // an old SDK finds none
	server := rig.Start(t, "serve", []string{token}, command, "serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--durability", "process")
	address := "http://" + strings.Fields(server.Line(" tcp="))[0]
	return []func(*testing.T) []string{
		func(t *testing.T) []string { return []string{"PAWL_BIN=" + command, "PAWL_ENGINE=" + t.TempDir()} },
		func(*testing.T) []string { return []string{"PAWL_ENGINE=" + address, token} },
	}
}

func isRefused(t *testing.T, app *rig.Process, message string) {
	t.Helper()
	if app.Line(message); app.Wait() == 0 {
		t.Errorf("the application succeeds after %q", message)
	}
}

// oldPeer builds an SDK in the tree of a release, and returns the command of that release's peer.
func oldPeer(t *testing.T, typ, tree string) []string {
	dir := filepath.Join(tree, "sdk")
	switch typ {
	case "Python":
		return []string{rig.Python(t), filepath.Join(dir, "testdata", "peer.py")}
	case "Java":
		rig.Java(t, "testdata") // skips the test if Java is to be left out
		classes := t.TempDir()
		run(t, dir, nil, "sh", "-c", `javac -encoding UTF-8 -parameters -d "$0" $(find java/src -name '*.java') testdata/Peer.java`, classes)
		return slices.Concat([]string{"java"}, spawn.QuickJVM, []string{"-cp", classes, "Peer"})
	}
	rig.Node(t)
	today, err := spawn.TypeScript(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	run(t, dir, nil, "sh", "-ec", `ln -s "$0/node_modules" typescript; cp testdata/peer.mjs typescript; cd typescript; npm run build`, today)
	return []string{"node", filepath.Join(dir, "typescript", "peer.mjs")}
}
