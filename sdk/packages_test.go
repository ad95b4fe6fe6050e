//go:build packages

package sdk

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestPackages builds the packages for this system, installs each into an empty project, and
// uses it there as its guide says. The projects know no engine but the one in the package.
func TestPackages(t *testing.T) {
	t.Parallel()
	packages, version := buildPackages(t)
	tools := filepath.Join(rig.Root(t), "sdk", "typescript", "node_modules")
	inParallel(t, "npm", func(t *testing.T) {
		p := newProject(t, "node_modules/.bin", tools+"/.bin")
		p.sh("npm i --offline --no-audit --no-fund --cache ../cache " + packages + "/*.tgz && npm pkg set type=module")
		if err := os.Symlink(tools, filepath.Join(p.dir, "..", "node_modules")); err != nil { // Express, and the types of Node
			t.Fatal(err)
		}
		p.follow("typescript")
		p.survives("node", "hello.mjs", "await close()", "")
		p.copy("../examples/express/app.ts", "typescript/test/types.ts", "typescript/test/database-types.ts")
		p.sh("tsc --strict --skipLibCheck --module nodenext --target es2026 --types node --outDir out *.ts")
		p.sh("tsc --strict --noEmit --module nodenext --target es2022 types.ts") // with the package's declarations, which must not need a newer target
		p.sells("node out/app.js", 0)
		p.sh(`node -e 'import("pawl/vercel-ai")'`) // it needs no framework
	})
	inParallel(t, "tools", func(t *testing.T) { testTools(t, packages) })
	inParallel(t, "pip", func(t *testing.T) {
		p := newProject(t, "venv/bin", tools+"/.bin")
		p.installWheel(packages)
		p.follow("python")
		p.survives("python -u", "hello.py", ".add(1))", ".add(1)); import pawl; pawl.wait()")
		p.env = append(p.env, rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")))
		p.copy("../examples/fastapi/app.py", "../examples/python/bank.py", "python/tests/mistakes.py", "python/pyproject.toml")
		p.sells("python -m uvicorn app:app --port $PORT --workers 2 --timeout-worker-healthcheck 600", 0)
		p.sh("mv venv/lib/*/site-packages/pawl . && python -c 'import pawl.agents'")
		p.sh("rm -r pawl/django pawl/agents/*openai* pawl/agents/*pydantic*") // they import their frameworks, with which sdk/lint checks them
		p.sh("python -m mypy pawl *.py && pyright pawl *.py")
	})
	inParallel(t, "jars", func(t *testing.T) { testJars(t, packages) })
	inParallel(t, "maven", func(t *testing.T) { // one after the other, since Maven does not lock its local repository
		t.Run("spring", func(t *testing.T) { testSpring(t, packages, version) })
		t.Run("spring-data", func(t *testing.T) { testSpringData(t, packages, version) })
		t.Run("tutorial", func(t *testing.T) { testJavaTutorial(t, packages, version) })
		t.Run("init", func(t *testing.T) { testJavaInit(t, packages, version) })
	})
	inParallel(t, "init", func(t *testing.T) { testInit(t, packages) })
	inParallel(t, "tutorial", func(t *testing.T) { testTutorials(t, packages) })
	inParallel(t, "python-tools", func(t *testing.T) { testPythonTools(t, packages) })
	inParallel(t, "django", func(t *testing.T) { testDjango(t, packages) })
	inParallel(t, "nextjs", func(t *testing.T) { testNext(t, packages) })
}

// project is the directory of a user.
type project struct {
	*testing.T
	dir string
	env []string
}

func newProject(t *testing.T, bin string, tools ...string) *project {
	p := &project{T: t, dir: t.TempDir()}
	p.env = []string{"PAWL_BIN=", "PAWL_ENGINE=", "PYTHONPATH=", "PATH=" + filepath.Join(p.dir, bin) + ":" + strings.Join(append(tools, os.Getenv("PATH")), ":")}
	p.write("package.json", "{}") // or npm would look for a project above
	return p
}

func (p *project) installWheel(packages string) {
	p.sh(rig.Python(p) + " -m venv --without-pip venv")
	run(p.T, p.dir, nil, rig.Python(p), "-m", "pip", "--python", "venv", "install", "--no-index", "--find-links", packages, "pawl-sdk")
}

func (p *project) sh(line string) string {
	p.Helper()
	return run(p.T, p.dir, p.env, "sh", "-c", line)
}

func (p *project) start(line string) *rig.Process {
	return rig.Start(p.T, line, p.env, "sh", "-c", `cd "$0" && exec `+line, p.dir)
}

func (p *project) read(file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		p.Fatal(err)
	}
	return string(text)
}

func (p *project) write(name, text string) {
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600); err != nil {
		p.Fatal(err)
	}
}

func (p *project) copy(files ...string) {
	for _, file := range files {
		p.write(filepath.Base(file), p.read(file))
	}
}

var block = regexp.MustCompile("(?s)```(\\w+)\n(.*?)```")

// followPage saves the programs of a page, and compares the output of its commands. It returns the number of programs.
func (p *project) followPage(file string) (programs int) {
	for _, b := range block.FindAllStringSubmatch(p.read(file), -1) {
		switch b[1] {
		case "js", "ts", "python", "java":
			programs++
			p.write(strings.Fields(b[2])[1], b[2])
		case "console":
			for _, step := range strings.Split(b[2], "$ ")[1:] {
				command, want, _ := strings.Cut(step, "\n")
				if got := p.sh(strings.TrimPrefix(command, "npx ")); got != want {
					p.Errorf("%s prints\n%s\nand the guide says\n%s", command, got, want)
				}
			}
		}
	}
	return programs
}

// follow follows the tour of a language. The README of the package may show only parts of the tour.
func (p *project) follow(language string) {
	file := "../docs/tour/" + language + ".md"
	guide, programs := p.read(file), p.followPage(file)
	if programs != 9 {
		p.Errorf("the guide has %d programs", programs)
	}
	for _, b := range block.FindAllStringSubmatch(p.read(language+"/README.md"), -1) {
		if !strings.Contains(guide, b[2]) {
			p.Errorf("the README has a text that the guide lacks:\n%s", b[2])
		}
	}
}

// survives changes the first actor of the tour so that it stays, and kills it, with and
// without its engine. The tour has counted to 2.
func (p *project) survives(interpreter, file, end, stay string) {
	p.write("staying_"+file, strings.Replace(p.read(filepath.Join(p.dir, file)), end, stay, 1))
	for i, kill := range []func(int) error{system.Kill, system.KillGroup, system.KillGroup} {
		app := p.start(interpreter + " staying_" + file + " 2>/dev/null")
		if got := app.Line("") + " " + p.sh("pawl call Counter/visits add 1"); got != fmt.Sprintln(3+2*i, 4+2*i) {
			p.Errorf("after %d kills the counts are %s", i, got)
		}
		app.Apply(kill)
		app.Wait()
	}
}

// TestDev edits a program under pawl dev.
func TestDev(t *testing.T) {
	t.Parallel()
	p := &project{T: t, dir: t.TempDir(), env: sources(t)}
	save := func(version int, field, method, options string) {
		p.write("new", fmt.Sprintf(`import pawl
class Cart(pawl.Actor, %[4]s):
    %[2]s: int = 0
    def %[3]s(self, n):
        self.%[2]s += n
        pawl.later(3600, self.%[3]s, 0)
        return self.%[2]s
pawl.serve(Cart)
if %[1]d != 2: print("version %[1]d:", Cart.ref("a").%[3]s(1), flush=True)
pawl.wait()
`, version, field, method, options))
		p.sh("mv new cart.py")
	}
	save(1, "sum", "add", "")
	dev := p.start(`"$PAWL_BIN" dev --listen 127.0.0.1:0 -- python3 cart.py`)
	console, _, _ := strings.Cut(dev.Line("console at "), "#")
	dev.Line("version 1: 1")
	p.sh(`node -e 'fetch(process.argv[1]).then(page => process.exit(page.ok ? 0 : 1))' ` + console)
	save(2, "total", "grow", "")
	dev.Line(`the field Cart.sum is gone, but is named in the state of Cart/a. If you have renamed it, declare: was = {"total": "sum"}`)
	dev.Line(`the method Cart.add is gone, but is named in a request for Cart/a. If you have renamed it, declare: was = {"grow": "add"}`)
	p.write("cart.py", "(")
	dev.Line("it starts again when a file changes")
	save(3, "total", "grow", `was = {"total": "sum", "grow": "add"}`)
	dev.Line("version 3: 2")
	if got := p.sh(`"$PAWL_BIN" call Cart/a add 1 --engine ` + strings.TrimSuffix(console, "/ui/")); got != "3\n" {
		t.Errorf("the former name of the method gives %s", got)
	}
	dev.Apply(system.Terminate)
	if code := dev.Wait(); code != 0 {
		t.Errorf("the exit code is %d", code)
	}
}
