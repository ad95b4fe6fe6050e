//go:build packages

package sdk

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestRetriesFollowARollBack: a run, a method and a schedule return to v1, although no process restarts.
func TestRetriesFollowARollBack(t *testing.T) {
	t.Parallel()
	for language, command := range map[string][]string{
		"Node": {"node", "testdata/canary.mjs"}, "Python": {rig.Python(t), "testdata/canary.py"}, "Java": append(rig.Java(t, "testdata"), "Canary"),
	} {
		t.Run(language, func(t *testing.T) { rollBackCanary(t, command) })
	}
}

func rollBackCanary(t *testing.T, command []string) {
	dir := t.TempDir()
	pawl := func(args ...string) string {
		return strings.TrimSpace(run(t, "", nil, append([]string{rig.Pawl(t), "--engine", dir}, args...)...))
	}
	deploy := func(version string) *rig.Process {
		p := rig.Start(t, version, append(sources(t), "PAWL_ENGINE=local:"+dir+"?durability=process", "PAWL_APP_VERSION="+version), command[0], command[1:]...)
		p.Line("hosting")
		return p
	}
	comesToPrint := func(text string, args ...string) {
		ctx, cancel := context.WithTimeout(t.Context(), rig.Patience)
		defer cancel()
		for out := pawl(args...); !strings.Contains(out, text); out = pawl(args...) {
			select {
			case <-time.After(200 * time.Millisecond):
			case <-ctx.Done():
				t.Fatalf("no %q in\n%s", text, out)
			}
		}
	}
	deploy("v1")
	v2 := deploy("v2")
	pawl("releases", "use", "v2")
	pawl("start", "canary/a", `"run"`)
	v2.Line("run pays")
	call := pawl("call", "Till/a", "pay", "--id-only")
	v2.Line("method pays")

	pawl("releases", "use", "v1")
	comesToPrint("v1", "invocations", "wait", call)
	comesToPrint("0 1 1 1 *", "schedules", "ls")
	comesToPrint("v2 can go", "releases")
	pawl("releases", "use", "v2")
	comesToPrint("0 2 1 1 *", "schedules", "ls")
}
