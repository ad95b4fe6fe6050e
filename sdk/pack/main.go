// Command pack builds the packages for npm, PyPI and Maven, which carry the engine (make packages).
//
// For npm it writes the package pawl and one package for each system, on which pawl depends
// optionally. For PyPI it writes one wheel for each system, and for Maven a repository with one
// jar of the engine for each system. The same sources and compilers give the same bytes.
//
// With --only it builds one package for this machine (make npm, make wheel, make jars); that for npm
// then has the engine inside. pip and npm call it so when they install from a git URL.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// system holds the names of a system at npm, in a wheel and in Maven. The program is static, so the
// wheel for Linux fits glibc and musl.
type system struct{ os, cpu, wheel, maven string }

var systems = map[string]system{
	"linux/amd64":   {"linux", "x64", "manylinux2014_x86_64.musllinux_1_1_x86_64", "<name>linux</name><arch>amd64</arch>"},
	"linux/arm64":   {"linux", "arm64", "manylinux2014_aarch64.musllinux_1_1_aarch64", "<name>linux</name><arch>aarch64</arch>"},
	"darwin/amd64":  {"darwin", "x64", "macosx_12_0_x86_64", "<family>mac</family><arch>x86_64</arch>"},
	"darwin/arm64":  {"darwin", "arm64", "macosx_12_0_arm64", "<family>mac</family><arch>aarch64</arch>"},
	"windows/amd64": {"win32", "x64", "win_amd64", "<family>windows</family><arch>amd64</arch>"},
	"windows/arm64": {"win32", "arm64", "win_arm64", "<family>windows</family><arch>aarch64</arch>"},
}

func (s system) program() string {
	if s.os == "win32" {
		return "pawl.exe"
	}
	return "pawl"
}

// files are the contents of a package, by path.
type files map[string][]byte

func mode(path string) os.FileMode {
	if name := filepath.Base(path); name == "pawl" || name == "pawl.exe" || name == "cli.js" {
		return 0o755
	}
	return 0o644
}

type packer struct{ root, out, version, binary, only, key string }

func main() {
	var p packer
	flag.StringVar(&p.out, "out", "dist/packages", "directory for the packages")
	flag.StringVar(&p.version, "version", "v0.0.0", "version of the packages")
	flag.StringVar(&p.binary, "binary", "", "pack this program, and build none")
	flag.StringVar(&p.only, "only", "", "build one package: npm, wheel or jars; or checkout, which makes sdk/typescript a whole package")
	flag.StringVar(&p.key, "gpg-key", "", "sign the files for Maven with this key of gpg, as Maven Central requires")
	names := flag.String("systems", runtime.GOOS+"/"+runtime.GOARCH, "systems, separated by spaces")
	flag.Parse()
	if err := p.run(context.Background(), strings.Fields(*names)); err != nil {
		fmt.Fprintln(os.Stderr, "pack:", err)
		os.Exit(1)
	}
}

func (p *packer) run(ctx context.Context, names []string) (err error) {
	if p.version = strings.TrimPrefix(p.version, "v"); !regexp.MustCompile(`^\d+\.\d+\.\d+$`).MatchString(p.version) {
		return fmt.Errorf("the version %q does not have the form v1.2.3", p.version)
	}
	if p.root, err = spawn.Root(); err != nil {
		return err
	}
	if i := slices.IndexFunc(names, func(name string) bool { return systems[name].os == "" }); i >= 0 {
		return fmt.Errorf("there are no packages for the system %s", names[i])
	}
	if p.only == "" {
		return p.all(ctx, names)
	}
	one := map[string]func(name string, program []byte) error{
		"npm":      func(name string, program []byte) error { return p.npmWhole(ctx, systems[name], program) },
		"checkout": func(name string, program []byte) error { return p.npmInPlace(ctx, systems[name], program) },
		"wheel":    func(name string, program []byte) error { return p.wheel(systems[name], program) },
		"jars": func(name string, program []byte) error {
			return errors.Join(p.engineJar(ctx, name, program), p.javaSDK(ctx, names))
		},
	}[p.only]
	if one == nil || len(names) != 1 {
		return errors.New("--only takes npm, wheel, jars or checkout, and one system")
	}
	program, err := p.build(ctx, names[0])
	if err != nil {
		return fmt.Errorf("build the engine: %w", err)
	}
	return one(names[0], program)
}

// all writes all packages for the systems.
func (p *packer) all(ctx context.Context, names []string) error {
	engines := map[string]string{}
	for _, name := range names {
		s := systems[name]
		program, err := p.build(ctx, name)
		if err != nil {
			return fmt.Errorf("build for %s: %w", name, err)
		}
		if err := errors.Join(p.npmEngine(s, program), p.wheel(s, program), p.engineJar(ctx, name, program)); err != nil {
			return err
		}
		engines[s.npmName()] = p.version
	}
	return errors.Join(p.npmSDK(ctx, files{}, map[string]any{"optionalDependencies": engines}), p.javaSDK(ctx, names))
}

// step says what begins, and every ten seconds that it continues, until done is called.
func step(what string) (done func()) {
	fmt.Fprintln(os.Stderr, what)
	began, tick, ended := time.Now(), time.NewTicker(10*time.Second), make(chan struct{})
	go func() {
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				fmt.Fprintf(os.Stderr, "  %v so far\n", time.Since(began).Round(time.Second))
			case ended <- struct{}{}:
				return
			}
		}
	}()
	return func() { <-ended }
}

// command runs a program in a directory of the checkout.
func (p *packer) command(ctx context.Context, dir string, env []string, line ...string) error {
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.Env = filepath.Join(p.root, dir), os.Stderr, os.Stderr, append(os.Environ(), env...)
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", line[0], err)
	}
	return nil
}

func (p *packer) build(ctx context.Context, name string) ([]byte, error) {
	if p.binary != "" {
		return os.ReadFile(p.binary)
	}
	goos, goarch, _ := strings.Cut(name, "/")
	file := filepath.Join(p.root, "bin", goos+"-"+goarch, "pawl")
	defer step("building the engine for " + name + "; the first time takes a few minutes")()
	env := []string{"GOOS=" + goos, "GOARCH=" + goarch, "CGO_ENABLED=0"}
	if err := p.command(ctx, "", env, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", file, "./cmd/pawl"); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// add puts the files of the checkout that match patterns into a directory of a package.
func (p *packer) add(to files, dir string, patterns ...string) (err error) {
	for _, pattern := range patterns {
		found, _ := filepath.Glob(filepath.Join(p.root, pattern))
		if found == nil {
			return fmt.Errorf("no file matches %s", pattern)
		}
		for _, file := range found {
			if to[dir+filepath.Base(file)], err = os.ReadFile(file); err != nil {
				return err
			}
		}
	}
	return nil
}

// addTree adds the files below a folder of the checkout that have one of the extensions, with their paths.
func (p *packer) addTree(to files, dir, folder string, extensions ...string) error {
	tree := os.DirFS(filepath.Join(p.root, folder))
	return fs.WalkDir(tree, ".", func(file string, _ fs.DirEntry, err error) error {
		if err == nil && slices.Contains(extensions, filepath.Ext(file)) {
			to[dir+file], err = fs.ReadFile(tree, file)
		}
		return err
	})
}

func (p *packer) write(name string, archive []byte) error {
	name = filepath.Join(p.out, name)
	fmt.Printf("%s (%d kB)\n", name, len(archive)/1000)
	return errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, archive, 0o644))
}
