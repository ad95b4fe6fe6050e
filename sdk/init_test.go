//go:build packages

package sdk

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// testInit runs pawl init where a package was just installed, and follows the new project's README. The dependencies
// of the checkout take the place of the README's blocks of sh, which need registries.
func testInit(t *testing.T, packages string) {
	t.Run("go", func(t *testing.T) { newGoReader(t).followInit("pawl init go") })
	t.Run("typescript", func(t *testing.T) {
		newTypeScriptReader(t, packages).followInit("pawl init typescript && grep '^npm pkg set' README.md | sh")
	})
	t.Run("python", func(t *testing.T) {
		p := newProject(t, "venv/bin")
		p.installWheel(packages)
		// mypy reports errors in the libraries of PYTHONPATH, but not in those of the environment.
		libraries := strings.TrimPrefix(rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")), "PYTHONPATH=")
		p.sh("cd venv/lib/*/site-packages && echo " + libraries + " >libraries.pth")
		newReader(p).followInit("pawl init python")
	})
}

func testJavaInit(t *testing.T, packages, version string) {
	p := newJavaProject(t)
	defer p.sh("rm -rf ~/.m2/repository/io/github/pawl-go/*/" + version)
	p.sh("mkdir lib bin && cp " + packages + "/maven/io/github/pawl-go/*/*/*.jar lib")
	configure := "grep maven.config README.md | sed 's|=0.0.0|=" + version + "|; s|/path/to/pawl/dist/packages|" + packages + "|' | sh"
	newReader(p).followInit(`java -cp 'lib/*' pawl.Main init java && ln -s "$XDG_CACHE_HOME"/pawl/*/pawl bin && ` + configure)
}

// followInit runs a command that writes a project, moves the project to free ports, and enters the commands of its README.
func (r *reader) followInit(command string) {
	edits := r.withFreePorts()
	for _, wrote := range regexp.MustCompile(`(?m)^wrote (.+)$`).FindAllStringSubmatch(r.sh(command), -1) {
		r.write(wrote[1], edits.Replace(r.read(filepath.Join(r.dir, wrote[1]))))
	}
	readme := r.read(filepath.Join(r.dir, "README.md"))
	r.followBlocks(readme)
	r.prints("grep -c /bank/charges partners.log", "4\n")
	r.jobTakesNoRun(readme)
}

// jobTakesNoRun runs the README's job as a newer build, where nothing else could take its runs.
func (r *reader) jobTakesNoRun(readme string) {
	command := regexp.MustCompile(`(?m)^\$ (.*\bjob\b.*)$`).FindStringSubmatch(readme)
	if command == nil {
		r.Fatal("the README runs no job")
	}
	r.env = append(r.env, "PAWL_APP=shop", "PAWL_APP_VERSION=newer", "PAWL_ENGINE=unix:jobs/pawl.sock")
	server := r.start(rig.Pawl(r) + " serve --app shop --data jobs --listen localhost:" + r.ports[1])
	server.Listening("localhost:" + r.ports[1])
	for range 2 { // a repeated job finds its runs
		r.expect(command[1], "...")
	}
	r.prints("pawl runs ls -o id | wc -l | tr -d ' '", "2\n")
	r.prints("pawl runs ls --status queued --release none -o id | wc -l | tr -d ' '", "2\n")
	if releases := r.sh("pawl releases"); strings.Contains(releases, "newer") {
		r.Errorf("the job has hosted something:\n%s", releases)
	}
}
