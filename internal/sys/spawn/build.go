package spawn

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/sys/system"
)

// Root is the directory of the module that the working directory is in.
func Root() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
		up := filepath.Dir(dir)
		if up == dir {
			return "", errors.New("the working directory is not inside of the module")
		}
		dir = up
	}
}

// Build builds a command of the module, named from its root such as ./cmd/pawl,
// into dir, and returns its path. Flags are for go build.
func Build(ctx context.Context, dir, pkg string, flags ...string) (string, error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	name := filepath.Join(dir, Program(pkg))
	return name, run(ctx, root, "go", slices.Concat([]string{"build", "-o", name}, flags, []string{pkg})...)
}

// Program returns the name of the file that go build makes of a command.
func Program(pkg string) string {
	if runtime.GOOS == "windows" {
		return filepath.Base(pkg) + ".exe"
	}
	return filepath.Base(pkg)
}

// Pawl builds the command pawl into dir and returns its path.
func Pawl(ctx context.Context, dir string) (string, error) { return Build(ctx, dir, "./cmd/pawl") }

// Node says whether there is a node.
func Node(ctx context.Context) error {
	if err := run(ctx, "", "node", "--version"); err != nil {
		return fmt.Errorf("node 26 or newer is needed: %w", err)
	}
	return nil
}

// NPM makes sure that the packages of dir/package-lock.json are installed in
// dir/node_modules, and that there is a node to run it.
func NPM(ctx context.Context, dir string) error {
	if err := Node(ctx); err != nil {
		return err
	}
	return install(ctx, dir, "package-lock.json", "node_modules", "npm", "ci", "--prefer-offline", "--no-audit", "--no-fund")
}

// PIP makes sure that the packages of dir/requirements.txt are installed, and nothing else.
// It returns the directory for PYTHONPATH, which is one for each version of Python.
func PIP(ctx context.Context, dir string) (string, error) {
	python, err := Python()
	if err != nil {
		return "", err
	}
	version, err := exec.CommandContext(ctx, python, "-c", "import sysconfig; print(sysconfig.get_python_version())").Output()
	if err != nil {
		return "", fmt.Errorf("ask python3 for its version: %w", err)
	}
	into := filepath.Join(".packages", strings.TrimSpace(string(version)))
	return filepath.Join(dir, into), install(ctx, dir, "requirements.txt", into, python, "-m", "pip", "install", "--quiet",
		"--no-deps", "--only-binary", ":all:", "--no-compile", "--target", into, "-r", "requirements.txt")
}

// exclusive waits until no other process or goroutine installs into dir. The lock is a UDP port
// on loopback, since every system frees that when its process ends.
func exclusive(ctx context.Context, dir string) (io.Closer, error) {
	dir, _ = filepath.Abs(dir) // without a working directory the installation fails too
	address := fmt.Sprint("127.0.0.1:", 2048+crc32.ChecksumIEEE([]byte(dir))%2048)
	for {
		lock, err := new(net.ListenConfig).ListenPacket(ctx, "udp", address)
		if !system.InUse(err) || ctx.Err() != nil {
			return lock, err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// installTime bounds an installation, whose registry may not answer.
const installTime = 20 * time.Minute

// install runs a command in dir that makes the directory into from the files of the pattern
// lock, unless it was made from the same ones.
func install(ctx context.Context, dir, lock, into, command string, args ...string) error {
	files, _ := fs.Glob(os.DirFS(dir), lock) // the command reports a missing file
	for i, file := range files {
		files[i] = filepath.Join(dir, file)
	}
	if err := remake(ctx, dir, files, into, command, args...); err != nil {
		return fmt.Errorf("install the packages of %s: %w", lock, err)
	}
	return nil
}

// stampFile holds the contents of the files from which its directory was made.
const stampFile = ".installed-by"

// remake is install for a list of files.
func remake(ctx context.Context, dir string, files []string, into, command string, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, installTime)
	defer cancel()
	held, err := exclusive(ctx, dir)
	if err != nil {
		return err
	}
	defer held.Close()
	var want []byte
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		want = append(want, text...)
	}
	stamp := filepath.Join(dir, into, stampFile)
	if last, err := os.ReadFile(stamp); err == nil && string(last) == string(want) {
		return nil
	}
	if err := os.RemoveAll(filepath.Join(dir, into)); err != nil {
		return err
	}
	if err := run(ctx, dir, command, args...); err != nil {
		return err
	}
	return os.WriteFile(stamp, want, 0o600)
}

// Python is the path of a Python 3: that of the interpreter itself, since a launcher such as pyenv's takes longer than its start.
func Python() (string, error) { return findPython() }

var findPython = sync.OnceValues(func() (string, error) {
	name, err := exec.CommandContext(context.Background(), "python3", "-c", "import sys; print(sys.executable)").Output()
	if err != nil {
		return "", fmt.Errorf("python3 is needed: %w", err)
	}
	return strings.TrimSpace(string(name)), nil
})

// run runs a command to its end; the error contains its output.
func run(ctx context.Context, dir, command string, args ...string) error {
	cmd := exec.CommandContext(ctx, command, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}
