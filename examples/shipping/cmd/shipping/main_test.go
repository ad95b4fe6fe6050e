//go:build systems || packages

package main

import (
	"os"
	"testing"

	"github.com/pawl-go/pawl/examples/shipping/results"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && commands[os.Args[1]] != nil { // a process of a plan
		main()
		return
	}
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

func testSite(t *testing.T, e results.Engine) site {
	s := site{Engine: e, pawl: rig.Pawl(t), dir: t.TempDir()}
	s.self, _ = os.Executable()
	if e.Name != single {
		s.systems = rig.Fleet(t, e.Name)
	}
	return s
}
