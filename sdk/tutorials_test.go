//go:build packages

package sdk

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// testTutorials follows the tutorials of Go, TypeScript and Python. Their blocks of sh install Pawl from a checkout,
// in place of which the test installs the packages that it has built.
func testTutorials(t *testing.T, packages string) {
	root := rig.Root(t)
	t.Run("go", func(t *testing.T) { newGoReader(t).follow("go") })
	t.Run("typescript", func(t *testing.T) { newTypeScriptReader(t, packages).follow("typescript") })
	t.Run("python", func(t *testing.T) {
		p := newProject(t, "venv/bin")
		p.installWheel(packages)
		agents := strings.TrimPrefix(rig.PIP(t, filepath.Join(root, "sdk", "testdata", "agents")), "PYTHONPATH=")
		p.env = append(p.env, rig.PIP(t, filepath.Join(root, "sdk", "python"))+string(filepath.ListSeparator)+agents)
		newReader(p, " uvicorn app", " python -m uvicorn app").follow("python")
	})
}

func newGoReader(t *testing.T) *reader {
	p := newProject(t, "bin")
	p.sh("mkdir bin && ln -s " + rig.Pawl(t) + " bin/pawl")
	// In a workspace Pawl's packages keep their build ids. With a replace directive they would be compiled again.
	p.sh("go mod init shop && go mod edit -tool github.com/pawl-go/pawl/cmd/pawlvet && go work init . " + rig.Root(t))
	p.sh("go list -deps tool") // or the first run of pawlvet may print its downloads
	return newReader(p, "go mod tidy && ", "", "go build", "go build -ldflags=-s", "go run", "go run -ldflags=-s", "go test", "go test -ldflags=-s -vet=off")
}

func newTypeScriptReader(t *testing.T, packages string) *reader {
	p := newProject(t, "node_modules/.bin", rig.Root(t)+"/sdk/typescript/node_modules/.bin")
	p.sh("npm i --offline --no-audit --no-fund --cache ../cache " + packages + "/*.tgz && npm pkg set type=module")
	p.sh("ln -s " + rig.Root(t) + "/sdk/typescript/node_modules ..") // Express and tsx
	return newReader(p)
}

// testJavaTutorial compiles the tutorial and runs its test. With -long it follows the whole page, which builds four times
// and starts Spring six times.
func testJavaTutorial(t *testing.T, packages, version string) {
	p := newJavaProject(t)
	defer p.sh("rm -rf ~/.m2/repository/io/github/pawl-go/*/" + version)
	p.sh("mkdir bin && ln -s " + rig.Pawl(t) + " bin/pawl")
	r := newReader(p, "/path/to/pawl/dist/packages", packages, "<version>0.0.0<", "<version>"+version+"<")
	if !*long {
		r.only = "mvn -B test"
	}
	r.follow("java")
}

// reader does what a tutorial says: it saves the files, applies the diffs, and runs the commands of the console blocks.
type reader struct {
	*project
	replacements []string
	only         string                  // if set, the one command to run
	files        []string                // those that are saved
	jobs         map[string]*rig.Process // by the variables that have their ids
	ports        []string                // of the two services, and of the stand-in
	stopTraffic  func()                  // is set when the roll-back begins
}

func newReader(p *project, replacements ...string) *reader {
	return &reader{project: p, replacements: replacements, jobs: map[string]*rig.Process{}}
}

var (
	job      = regexp.MustCompile(`^(.*\D(\d{4,5})\b.*) & (\w+)=\$!$`) // its command, its port and its variable
	kill     = regexp.MustCompile(`^kill (-9 )?\$(\w+); wait \$\w+$`)
	onlyRead = regexp.MustCompile(`^(cat|grep|curl \S+$|pawl releases$|pawl runs (ls|show))\b`)
)

func (r *reader) follow(language string) {
	r.sh("ln -s " + rig.Build(r, "./examples/partners") + " stand-in")
	r.followBlocks(r.withFreePorts().Replace(r.read("../docs/" + language + ".md")))
	if r.only == "" && r.stopTraffic == nil {
		r.Error("the page has no roll-back")
	}
}

// withFreePorts chooses the ports, and returns all replacements for a page.
func (r *reader) withFreePorts() *strings.Replacer {
	for _, port := range []string{"8000", "8001", "9000"} {
		free, err := ports.Free(1)
		if err != nil {
			r.Fatal(err)
		}
		r.replacements = append(r.replacements, port, fmt.Sprint(free))
		r.ports = append(r.ports, fmt.Sprint(free))
	}
	return strings.NewReplacer(r.replacements...)
}

func (r *reader) followBlocks(page string) {
	for _, b := range block.FindAllStringSubmatch(page, -1) {
		switch b[1] {
		case "go", "ts", "python", "java", "ini", "xml", "properties":
			file := strings.Fields(b[2])[1]
			r.sh("mkdir -p " + filepath.Dir(file))
			r.write(file, b[2])
			r.files = append(r.files, file)
		case "diff":
			for hunk := range strings.SplitSeq(b[2], "\n\n") {
				r.apply(strings.TrimSuffix(hunk, "\n") + "\n")
			}
		case "console":
			for _, step := range strings.Split("\n"+b[2], "\n$ ")[1:] {
				if command, want, _ := strings.Cut(step, "\n"); r.only == "" || r.only == command {
					r.enter(command, want)
				}
			}
		}
	}
	if r.only == "" && len(r.jobs) > 0 {
		r.Errorf("the page leaves %d processes running", len(r.jobs))
	}
}

// apply changes the file that has the old lines of a hunk.
func (r *reader) apply(hunk string) {
	side := func(without string) string {
		kept := regexp.MustCompile(`(?m)^\`+without+`.*\n`).ReplaceAllString(hunk, "")
		return regexp.MustCompile(`(?m)^.`).ReplaceAllString(kept, "")
	}
	for _, file := range r.files {
		if before, after, ok := strings.Cut(r.read(filepath.Join(r.dir, file)), side("+")); ok {
			r.write(file, before+side("-")+after)
			return
		}
	}
	r.Fatalf("no file has the old lines of\n%s", hunk)
}

// enter runs a command as a shell would. The next command begins when a started service listens, or a stopped one has ended.
func (r *reader) enter(command, want string) {
	if m := job.FindStringSubmatch(command); m != nil {
		r.jobs[m[3]] = r.start("env " + m[1])
		r.jobs[m[3]].Listening("localhost:" + m[2])
	} else if m := kill.FindStringSubmatch(command); m != nil {
		if r.stopTraffic != nil {
			r.stopTraffic()
		}
		r.jobs[m[2]].Apply(map[string]func(int) error{"": system.Terminate, "-9 ": system.Kill}[m[1]])
		r.jobs[m[2]].Wait()
		delete(r.jobs, m[2])
	} else if strings.HasPrefix(command, "pawl releases use ") {
		r.expect(command, want)
		r.stopTraffic = r.startTraffic()
	} else if command == "createdb shop" {
		url := rig.Postgres(r, "", "fsync=off").URL()
		r.replacements = []string{"postgres://localhost/shop", url}
	} else if variables, ok := strings.CutPrefix(command, "export "); ok {
		r.env = append(r.env, strings.Fields(strings.NewReplacer(r.replacements...).Replace(variables))...)
	} else {
		r.expect(command, want)
	}
}

// expect compares what a command prints with the page. A command that only reads is repeated until the runs have arrived there.
func (r *reader) expect(command, want string) {
	pattern := outputPattern(want)
	curl := "curl --silent --show-error "
	if !strings.Contains(command, "%{http_code}") {
		curl += "--fail "
	}
	for patience := time.After(rig.Patience); ; {
		cmd := exec.CommandContext(r.Context(), "sh", "-c", strings.Replace(command, "curl ", curl, 1))
		cmd.Dir, cmd.Env = r.dir, append(cmd.Environ(), r.env...)
		got, err := cmd.CombinedOutput()
		got = regexp.MustCompile(`NOTE: Picked up .*\n|\x1b\[0m`).ReplaceAll(got, nil)      // of the quick JVMs, and of Maven
		if pattern.Match(got) && (err != nil) == strings.Contains(want, "of the runs of") { // a finding of the check
			return
		}
		if onlyRead.MatchString(command) {
			select {
			case <-time.After(200 * time.Millisecond): // the page's commands cannot wait for a change
				continue
			case <-patience:
			}
		}
		log, _ := os.ReadFile(filepath.Join(r.dir, "shop.log"))
		r.Fatalf("%s prints (%v)\n%s\nand the page says\n%s\nshop.log:\n%s", command, err, got, want, log)
	}
}

// outputPattern matches the output of a page, in which "..." stands for any text, and white space for any white space.
func outputPattern(shown string) *regexp.Regexp {
	words := strings.Fields(regexp.QuoteMeta(shown))
	return regexp.MustCompile(`(?s)\A\s*` + strings.ReplaceAll(strings.Join(words, `\s*`), `\.\.\.`, `.*`) + `\s*\z`)
}
