//go:build packages

package test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// patience bounds each wait. A test that reaches it has failed.
const patience = 3 * time.Minute

// machine is a systemd in namespaces of its own, with the release in /root/release.
type machine struct {
	t    *testing.T
	pid  int
	home string // its /root
}

// boot starts a machine, which lives until the test ends.
func boot(t *testing.T) *machine {
	t.Helper()
	needs := "test -x /usr/lib/systemd/systemd -a -x /usr/bin/dpkg && unshare --mount --net --pid --fork true"
	if out, err := exec.Command("sh", "-c", needs).CombinedOutput(); err != nil {
		t.Skipf("needs systemd, dpkg, and root to make namespaces: %s", out)
	}
	m := &machine{t: t, home: t.TempDir()}
	cmd := exec.Command("sh", "boot.sh", t.TempDir(), m.home)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWPID | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
		Unshareflags: syscall.CLONE_NEWCGROUP, UseCgroupFD: true, CgroupFD: newCgroup(t), Setsid: true,
	}
	must(t, os.CopyFS(filepath.Join(m.home, "release"), os.DirFS(release(t))))
	var console bytes.Buffer
	cmd.Stdout, cmd.Stderr = &console, &console
	if err := cmd.Start(); err != nil {
		t.Skipf("this host does not allow the namespaces of a machine: %v", err)
	}
	m.pid = cmd.Process.Pid
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(m.try("journalctl -n 150 -o with-unit --no-hostname"))
			defer t.Log(&console)
		}
		cmd.Process.Kill() // and with it all processes of the machine
		cmd.Wait()
	})
	for end := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) { // until then, commands would see the host
		stat := read(t, fmt.Sprintf("/proc/%d/stat", m.pid))
		if strings.Contains(stat, "(sh) Z ") {
			cmd.Wait()
			t.Skipf("this host does not allow the mounts of a machine: %s", &console)
		}
		if strings.Contains(stat, ") Z ") || time.Now().After(end) {
			t.Fatal("the machine does not boot")
		}
		if strings.Contains(stat, "(systemd)") {
			break
		}
	}
	m.until("systemctl is-active multi-user.target", "^active")
	m.run("systemd-run --on-active=30min systemctl --force exit") // in case the test is killed
	return m
}

// newCgroup makes a control group below that of the test, and returns its descriptor.
func newCgroup(t *testing.T) int {
	mount := regexp.MustCompile(`(?m)^\S+ (\S+) cgroup2 rw`).FindStringSubmatch(read(t, "/proc/mounts"))
	_, own, _ := strings.Cut(read(t, "/proc/self/cgroup"), "0::")
	if mount == nil {
		t.Skip("systemd needs a writable cgroup2")
	}
	dir, err := os.MkdirTemp(filepath.Join(mount[1], strings.TrimSpace(own)), "pawl-test")
	if err != nil {
		t.Skipf("systemd needs a control group: %v", err)
	}
	must(t, os.Chmod(dir, 0o755))
	f, err := os.Open(dir)
	must(t, err)
	t.Cleanup(func() {
		f.Close()
		os.RemoveAll(dir) // it complains of the files, which go with their directories
	})
	return int(f.Fd())
}

// try runs a script in the shell of an operator. It ends at the first command that fails.
func (m *machine) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	const login = "test -d /.layers; cd /root/release; if [ -e /etc/pawl/pawl.env ]; then set -a; . /etc/pawl/pawl.env; set +a; fi\n"
	cmd := exec.CommandContext(ctx, "nsenter", "--all", "--target", strconv.Itoa(m.pid), "bash", "-euc", login+script)
	cmd.Env, cmd.WaitDelay = []string{"PATH=/usr/sbin:/usr/bin", "HOME=/root"}, time.Second
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// run runs a script that must succeed.
func (m *machine) run(script string) string {
	m.t.Helper()
	out, err := m.try(script)
	if err != nil {
		m.t.Fatalf("%s\n%v\n%s", script, err, out)
	}
	return out
}

// until repeats a script until its output matches a pattern, and returns the pattern's last group.
func (m *machine) until(script, pattern string) string {
	m.t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(200 * time.Millisecond) {
		out, _ := m.try(script)
		if found := regexp.MustCompile(pattern).FindStringSubmatch(out); found != nil {
			return found[len(found)-1]
		}
		if time.Now().After(end) {
			m.t.Fatalf("%s\nprints no %s:\n%s", script, pattern, out)
		}
	}
}
