//go:build packages

package sdk

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// builder follows a Dockerfile without a container engine. Each stage is an overlay on the root of this machine, whose
// programs take the place of every base image. The overlays exist only in a mount namespace of the builder.
type builder struct {
	*testing.T
	dir    string   // has the context and the stages, in the namespace
	enter  []string // runs a command in the namespace
	stages map[string]*stage
}

// stage is the result of the instructions from one FROM to the next.
type stage struct {
	*builder
	root, workdir, user string
	env, args           map[string]string
	command             []string
}

func newBuilder(t *testing.T) *builder {
	b := &builder{T: t, dir: t.TempDir(), stages: map[string]*stage{}}
	const layers = `mount -t tmpfs tmpfs "$0" && cd "$0" && `
	const trial = layers + "mkdir upper work root && mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root"
	if out, err := exec.CommandContext(t.Context(), "unshare", "--mount", "--pid", "--fork", "sh", "-c", trial, b.dir).CombinedOutput(); err != nil {
		t.Skipf("the test needs root, namespaces and overlays: %v: %s", err, out)
	}
	holder := rig.Start(t, "the namespace", nil, "unshare", "--mount", "sh", "-c", layers+"echo mounted && exec sleep infinity", b.dir)
	holder.Line("mounted")
	b.enter = []string{"nsenter", "--mount", "--target", strconv.Itoa(holder.PID())}
	return b
}

// bash runs a script in the builder's directory.
func (b *builder) bash(script string, args ...string) {
	b.Helper()
	run(b.T, "", nil, append(append(b.enter, "bash", "-O", "globstar", "-O", "dotglob", "-ec", `cd "$0"; `+script, b.dir), args...)...)
}

var instruction = regexp.MustCompile(`(?m)^([^#\s]+) *(.*)$`)

// build returns the last stage of a project's Dockerfile, which is read-only.
func (b *builder) build(p *project, buildArgs map[string]string) (s *stage) {
	b.bash(`cp -a "$1" context; cd context; rm -rf $(sed 's|^|./|' .dockerignore)`, p.dir)
	for _, line := range instruction.FindAllStringSubmatch(p.read(p.dir+"/Dockerfile"), -1) {
		switch words := strings.Fields(line[2]); line[1] {
		case "FROM":
			s = b.newStage(words[len(words)-1])
		case "WORKDIR":
			s.workdir = line[2]
			b.bash(`mkdir -p "$1"`, s.root+s.workdir)
		case "ARG":
			name, value, _ := strings.Cut(line[2], "=")
			if given, ok := buildArgs[name]; ok {
				value = given
			}
			s.args[name] = value
		case "ENV":
			s.setVariables(words)
		case "COPY":
			s.copy(words)
		case "RUN":
			s.run(line[2])
		case "USER":
			s.user = line[2]
		case "CMD":
			if err := json.Unmarshal([]byte(line[2]), &s.command); err != nil {
				b.Fatalf("a shell would keep SIGTERM from %s: %v", line[0], err)
			}
		case "EXPOSE":
		default:
			b.Fatalf("the test cannot follow %s", line[0])
		}
	}
	b.bash(`mount -o remount,bind,ro "$1"`, s.root)
	return s
}

// newStage mounts a stage. Its /dev lacks the writable /dev/shm, and its Maven has seen no jar of Pawl.
func (b *builder) newStage(name string) *stage {
	dir := fmt.Sprint(b.dir, "/stage", len(b.stages))
	b.bash(`mkdir -p "$1"/{upper,work,root}; cd "$1"
		mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
		mount --bind -o ro /dev root/dev; mount -t proc proc root/proc
		rm -rf "root$HOME/.m2/repository/io/github/pawl-go"`, dir)
	s := &stage{builder: b, root: dir + "/root", workdir: "/", args: map[string]string{}}
	s.env = map[string]string{"PATH": imagePath()}
	b.stages[name] = s
	return s
}

// imagePath returns the PATH of a stage. It begins with the Python of the tests, since that of the distribution may be too old for the SDK.
// An interpreter in root's home comes last, because it is closed to other users.
func imagePath() string {
	dirs := "/usr/local/bin:/usr/bin:/bin:" + os.Getenv("PATH")
	python, _ := spawn.Python() // without Python, the build of its image fails
	if file, err := filepath.EvalSymlinks(python); err == nil && !strings.HasPrefix(file, os.Getenv("HOME")+"/") {
		return filepath.Dir(file) + ":" + dirs
	}
	return dirs
}

func (s *stage) variables() map[string]string {
	all := maps.Clone(s.args)
	maps.Copy(all, s.env)
	return all
}

func (s *stage) setVariables(assignments []string) {
	before := s.variables()
	for _, assignment := range assignments {
		name, value, _ := strings.Cut(assignment, "=")
		s.env[name] = os.Expand(value, func(name string) string { return before[name] })
	}
}

func (s *stage) copy(words []string) {
	from := s.dir + "/context"
	if name, ok := strings.CutPrefix(words[0], "--from="); ok {
		from, words = s.stages[name].root, words[1:]
	}
	to := words[len(words)-1]
	if !path.IsAbs(to) {
		to = s.workdir + "/" + to
	}
	for _, pattern := range words[:len(words)-1] {
		s.bash(`for file in "$1"/$2; do if [ -d "$file" ]; then mkdir -p "$3"; cp -a "$file/." "$3"; else cp -a "$file" "$3"; fi; done`, from, pattern, s.root+to)
	}
}

// run keeps the test's environment, which names this machine's caches and registries.
func (s *stage) run(line string) {
	command := append(s.enter, "chroot", s.root, "env", "-C", s.workdir, "TMPDIR=/tmp", quickJVMs)
	run(s.T, "", nil, append(append(command, assignments(s.variables())...), "sh", "-c", line)...)
}

func assignments(variables map[string]string) (list []string) {
	for name, value := range variables {
		list = append(list, name+"="+value)
	}
	return list
}

// container returns the command line that runs a command as process 1, with only the image's variables and env.
// As in a container, the end of that process kills all others.
func (s *stage) container(user string, env []string, command ...string) []string {
	line := append(s.enter, "unshare", "--pid", "--fork", "--kill-child", "--mount-proc="+s.root+"/proc", "chroot", "--userspec="+user, s.root, "env", "-i", "-C", s.workdir)
	return append(append(append(line, assignments(s.env)...), env...), command...)
}
