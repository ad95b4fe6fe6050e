//go:build packages

package sdk

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestInstallFromGit installs Pawl from a git URL into empty projects, and runs the first actor
// of each tour. The three builds have the same flags, so that they share Go's build cache.
func TestInstallFromGit(t *testing.T) {
	t.Parallel()
	url, root := "file://"+repository(t), rig.Root(t)
	sameFlags := []string{"CGO_ENABLED=0", "GOFLAGS=-trimpath -modcacherw", "GIT_ALLOW_PROTOCOL=file"}
	t.Run("pip", func(t *testing.T) {
		p := newProject(t, "venv/bin")
		p.env = append(p.env, sameFlags...)
		p.sh("python3 -m venv --without-pip venv")
		p.write("hello.py", p.firstExample("docs/tour/python.md", "# hello.py"))
		for i, from := range []string{url, url + "#subdirectory=sdk/python"} {
			run(t, p.dir, p.env, rig.Python(t), "-m", "pip", "--python", "venv", "install", "--no-index", "--no-cache-dir", "--force-reinstall", "git+"+from)
			p.prints("python hello.py", []string{"1\n", "2\n"}[i])
		}
		p.prints("pawl version", "pawl")
	})
	t.Run("npm", func(t *testing.T) {
		sources(t)
		p := newProject(t, "node_modules/.bin", filepath.Join(root, "sdk/typescript/node_modules/.bin"))
		p.env = append(p.env, sameFlags...)
		p.sh("npm i --prefer-offline --no-audit --no-fund git+" + url)
		p.runsInEveryForm()
	})
	t.Run("go", func(t *testing.T) {
		p := newProject(t, "bin")
		known := strings.Fields(p.sh("go env GOMODCACHE GOPROXY"))
		p.env = append(append(p.env, sameFlags...), "GOPRIVATE=github.com/pawl-go", "GOSUMDB=off", "GOMODCACHE="+t.TempDir(),
			"GOPROXY=file://"+known[0]+"/cache/download,"+known[1],
			"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url."+url+".insteadOf", "GIT_CONFIG_VALUE_0=https://github.com/pawl-go/pawl")
		p.write("main.go", p.firstExample("docs/tour/go.md", "// hello/main.go"))
		p.sh("go mod init hello && go get github.com/pawl-go/pawl && go build -o bin/hello .")
		if first, second := p.sh("hello"), p.sh("hello"); !strings.Contains(first, "1") || second != strings.Replace(first, "1", "2", 1) {
			t.Errorf("the program prints %q, and then %q", first, second)
		}
	})
}

// repository returns a git repository with the files of the checkout, committed or not. The same
// files give the same commit, whose compiled packages Go then has already.
func repository(t *testing.T) string {
	dir, env := t.TempDir(), []string{"GIT_CONFIG_GLOBAL=" + os.DevNull}
	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		env = append(env, "GIT_"+role+"_NAME=Pawl", "GIT_"+role+"_EMAIL=pawl@example.com", "GIT_"+role+"_DATE=2026-01-01T00:00:00Z")
	}
	run(t, dir, env, "git", "init", "--quiet", "--bare", "--initial-branch=main")
	env = append(env, "GIT_DIR="+dir, "GIT_WORK_TREE="+rig.Root(t))
	run(t, rig.Root(t), env, "sh", "-c", "git add --all && git commit --quiet --message=checkout")
	return dir
}

// firstExample returns the first program of a page that contains a line.
func (p *project) firstExample(page, line string) string {
	for _, b := range block.FindAllStringSubmatch(p.read(filepath.Join(rig.Root(p), page)), -1) {
		if strings.Contains(b[2], line+"\n") {
			return b[2]
		}
	}
	p.Fatalf("%s has no program with %q", page, line)
	return ""
}

func (p *project) prints(command, want string) {
	p.Helper()
	if got := p.sh(command); !strings.HasPrefix(got, want) {
		p.Errorf("%s prints %q, want %q", command, got, want)
	}
}

// runsInEveryForm runs the first example as a module, with require, and in bundles.
func (p *project) runsInEveryForm() {
	module := p.firstExample("docs/tour/typescript.md", "// hello.mjs")
	head, body, _ := strings.Cut(module, "from 'pawl'\n")
	p.write("hello.mjs", module)
	p.write("imports.mjs", head+"from 'pawl'\nasync function main() {"+body+"}\nmain()\n")
	p.write("requires.cjs", strings.Replace(head, "import", "const", 1)+"= require('pawl')\nrequire('pawl/testing')\nasync function main() {"+body+"}\nmain()\n")
	p.prints("node hello.mjs", "1\n")
	p.prints("node requires.cjs", "2\n")
	older := `$(node --help | grep -o -m 1 -e --no-experimental-require-module || true)` // as Node before 20.19
	p.prints("node "+older+" requires.cjs", "3\n")
	p.prints("esbuild --bundle --platform=node --log-level=warning --outdir=out imports.mjs requires.cjs 2>&1 && node out/imports.js", "4\n")
	p.prints("node out/requires.js", "5\n")
	p.prints("pawl version", "pawl")
}
