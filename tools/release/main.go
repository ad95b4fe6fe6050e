// Command release builds the files of a release from the last commit: the module as a
// directory for GOPROXY, archives with a static binary for each system, packages for
// Debian and Red Hat, a list of the components of the binary, the changes, and signed
// checksums. The same commit produces the same files.
//
//	make release VERSION=v0.1.0
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const modulePath = "github.com/pawl-go/pawl"

// release is the release to build.
type release struct {
	version string    // v0.1.0
	root    string    // the checkout
	out     string    // directory for the files
	key     string    // file of the signing key
	targets []target  // systems for which binaries are built
	date    time.Time // time of the commit, and of all files
	work    string    // temporary directory
}

// target is a system for which a binary is built.
type target struct{ os, arch string }

func (t target) String() string { return t.os + "/" + t.arch }

func main() {
	r := release{}
	flag.StringVar(&r.version, "version", "", "the version, for example v0.1.0")
	flag.StringVar(&r.root, "root", "../..", "directory of the checkout")
	flag.StringVar(&r.out, "out", "", "directory for the files (default dist/VERSION in the checkout)")
	flag.StringVar(&r.key, "key", "", "PEM file of the ed25519 signing key; created if it is missing (default pawl/release.pem in the user's configuration directory)")
	systems := flag.String("targets", "linux/amd64,linux/arm64,darwin/amd64,darwin/arm64,windows/amd64,windows/arm64", "systems to build for")
	flag.Parse()
	for t := range strings.SplitSeq(*systems, ",") {
		system, arch, _ := strings.Cut(t, "/")
		r.targets = append(r.targets, target{system, arch})
	}
	if err := r.make(); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

var versions = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$`)

func (r *release) make() (err error) {
	if !versions.MatchString(r.version) {
		return fmt.Errorf("VERSION is %q; it must have the form v0.1.0", r.version)
	}
	if r.root, err = filepath.Abs(r.root); err != nil {
		return err
	}
	if r.out == "" {
		r.out = filepath.Join(r.root, "dist", r.version)
	}
	if r.out, err = filepath.Abs(r.out); err != nil {
		return err
	}
	if r.work, err = os.MkdirTemp("", "pawl-release-"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(r.work) }()
	if err := r.begin(); err != nil {
		return err
	}
	for _, step := range []struct {
		name string
		do   func() error
	}{
		{"the module, for GOPROXY", r.module}, {"binaries, archives and packages", r.binaries},
		{"the changes", r.changes}, {"signed checksums", r.sign},
	} {
		fmt.Println("==>", step.name)
		if err := step.do(); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	fmt.Println("created", r.out)
	return nil
}

// begin reads the date of the commit, and creates an empty directory for the files.
func (r *release) begin() error {
	changed, err := r.git("status", "--porcelain")
	if err != nil {
		return err
	}
	if changed != "" {
		fmt.Printf("not in the release, because they are not committed:\n%s\n", changed)
	}
	seconds, err := r.git("log", "-1", "--format=%ct")
	if err != nil {
		return err
	}
	unix, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return err
	}
	r.date = time.Unix(unix, 0).UTC()
	if err := os.RemoveAll(r.out); err != nil {
		return err
	}
	return os.MkdirAll(r.out, 0o755)
}

func (r *release) git(args ...string) (string, error) {
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Stderr = r.root, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w", args[0], err)
	}
	return strings.TrimSpace(string(out)), nil
}
