//go:build packages

package sdk

import (
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// testTypeScriptToolchains builds a workspace of pnpm in three ways. Its workflow has a package of its own. Each server runs away from the workspace.
func testTypeScriptToolchains(t *testing.T, packages string) {
	tools := filepath.Join(rig.Root(t), "sdk", "testdata", "tools")
	rig.NPM(t, tools)
	p := newProject(t, "server/node_modules/.bin", tools+"/node_modules/.bin")
	p.copyBookings("typescript")
	p.env = append(p.env, "NEXT_TELEMETRY_DISABLED=1", "HOSTNAME=127.0.0.1", "pnpm_config_update_notifier=false", "pnpm_config_store_dir="+t.TempDir())
	p.sh(`printf 'overrides:\n  pawl: file:%s\n  "@pawl-go/%s": file:%s\n' ` + packages + `/pawl-0*.tgz $(node -p 'process.platform + "-" + process.arch') ` +
		packages + `/pawl-go-*.tgz >>pnpm-workspace.yaml && pnpm install --prefer-offline --no-frozen-lockfile`)
	image := t.TempDir() // as deep as the workspace, since pnpm keeps the paths of the packed files relative
	p.sh("pnpm deploy --prefer-offline --filter server --prod " + image)
	step := func(name string, test func(p *project)) {
		t.Run(name, func(t *testing.T) { test(&project{t, p.dir, p.env}) })
	}
	step("pnpm-deploy", func(p *project) {
		p.booksCorrectly("node "+image+"/main.js", "cd server && vitest run && test ! -e data")
	})
	step("tsup", func(p *project) {
		p.sh("cd server && tsup --out-dir " + image + "/dist")
		p.booksCorrectly("node "+image+"/dist/main.js", "")
	})
	step("nextjs", func(p *project) {
		web := p.TempDir()
		p.sh("cd web && pnpm exec next build && mv .next/standalone " + web)
		p.booksCorrectly("node "+web+"/standalone/web/server.js", "")
	})
}
