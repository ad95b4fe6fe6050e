//go:build packages

package sdk

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// testTools uses the package for npm with the bundler, package manager, runtimes, test runner, loggers and clients of testdata/tools.
func testTools(t *testing.T, packages string) {
	dir := filepath.Join(rig.Root(t), "sdk", "testdata", "tools")
	rig.NPM(t, dir)
	p := newProject(t, "node_modules/.bin", dir+"/node_modules/.bin", filepath.Join(rig.Root(t), "sdk/typescript/node_modules/.bin"))
	p.sh("npm i --offline --no-audit --no-fund --cache ../cache " + packages + "/*.tgz && npm pkg set type=module")
	if err := os.Symlink(dir+"/node_modules", filepath.Join(p.dir, "..", "node_modules")); err != nil {
		t.Fatal(err)
	}
	p.copy(dir+"/minified.mjs", dir+"/timers.test.mjs", dir+"/trackers.test.mjs", dir+"/clocks.test.mjs", "typescript/test/races.test.js")
	p.write("hello.mjs", p.firstExample("docs/tour/typescript.md", "// hello.mjs"))
	step := func(name string, test func(p *project)) {
		t.Run(name, func(t *testing.T) { test(&project{t, p.dir, p.env}) })
	}
	const bundle = "esbuild --bundle --platform=node --format=esm --log-level=warning --outfile=out/bundle.mjs "
	step("esbuild", func(p *project) {
		p.prints(bundle+"--minify minified.mjs && node out/bundle.mjs", "a minifier has named a class of failures")
		p.prints(bundle+"--minify --keep-names minified.mjs && node out/bundle.mjs", "another seat after Taken\n")
	})
	step("races", func(p *project) { p.sh("node --test-name-pattern='behind then' races.test.js") })
	step("vitest", func(p *project) { p.sh("vitest run timers.test.mjs") })
	step("trackers", func(p *project) { p.sh("node trackers.test.mjs") })
	step("clocks", func(p *project) {
		p.sh("DATABASE_URL=" + rig.Postgres(p.T, "", "fsync=off").URL() + " node clocks.test.mjs")
	})
	p.write("order.ts", p.firstExample("docs/tour/typescript.md", "// order.ts"))
	step("deno", func(p *project) {
		const deno = "DENO_NO_UPDATE_CHECK=1 DENO_DIR=../deno PAWL_ENGINE=deno deno run -A "
		p.prints(deno+"order.ts", "charged 2500\nshipped\ncharged 2500\nrefunded 2500\nout of stock\n")
		p.prints("PAWL_BIN=./missing "+deno+"hello.mjs 2>&1 | grep -o 'cannot start the engine'", "cannot start the engine")
	})
	step("bun", func(p *project) {
		p.write("subscription.ts", p.firstExample("docs/tour/typescript.md", "// subscription.ts"))
		p.prints("PAWL_ENGINE=bun bun --no-install hello.mjs 2>&1", "1\n")
		p.prints("bun --no-install order.ts", "charged 2500\nshipped\ncharged 2500\nrefunded 2500\nout of stock\n")
		p.prints("bun --no-install subscription.ts", "charged month 1\ncharged month 2\ntoo expensive\n")
	})
	t.Run("pnpm", func(t *testing.T) {
		own := newProject(t, "node_modules/.bin")
		own.env = p.env
		own.write("hello.mjs", p.read(filepath.Join(p.dir, "hello.mjs")))
		own.sh(`engine=$(ls ` + packages + `/pawl-go-*.tgz) && name=@pawl-go/$(node -p 'process.platform + "-" + process.arch') &&
			printf 'overrides:\n  "%s": file:%s\n' $name $engine >pnpm-workspace.yaml &&
			pnpm add --offline --store-dir store --config.update-notifier=false ` + packages + `/pawl-0*.tgz`)
		own.prints(bundle+"hello.mjs && env PATH= $(node -p process.execPath) out/bundle.mjs", "1\n")
	})
}
