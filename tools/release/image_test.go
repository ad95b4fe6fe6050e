//go:build linux && packages

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestImage runs the steps of the Dockerfile without a container engine, and runs the
// command of the image in a root directory with only its files.
func TestImage(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root, to change the root directory")
	}
	text, err := os.ReadFile("../../Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	file, root := string(text), t.TempDir()
	if err := os.Chmod(root, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, step := range regexp.MustCompile(`(?m)^RUN (.*/root-of-image.*)$`).FindAllStringSubmatch(file, -1) {
		s := &shell{t: t, dir: "../.."}
		s.run("sh -c '" + strings.ReplaceAll(step[1], "/root-of-image", root) + "'")
	}
	one := func(pattern string) string {
		m := regexp.MustCompile(`(?m)^` + pattern + `$`).FindStringSubmatch(file)
		if m == nil {
			t.Fatalf("the Dockerfile has no %s", pattern)
		}
		return m[1]
	}
	user, err := strconv.ParseUint(one(`USER (\d+):\d+`), 10, 32)
	if err != nil {
		t.Fatal(err)
	}
	command := func(ctx context.Context, list string) *exec.Cmd {
		var args []string
		if err := json.Unmarshal([]byte(list), &args); err != nil {
			t.Fatal(list, err)
		}
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		cmd.Dir, cmd.Env = "/", []string{"PATH=/usr/bin", one(`ENV (PAWL_ENGINE=.*)`)}
		cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: root, Credential: &syscall.Credential{Uid: uint32(user), Gid: uint32(user)}}
		return cmd
	}
	var out bytes.Buffer
	serve := command(t.Context(), strings.Replace(one(`ENTRYPOINT (.*)\]`)+", "+one(`CMD \[(.*)`), "[[", "[", 1))
	serve.Stdout, serve.Stderr = &out, &out
	if err := serve.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = serve.Process.Kill()
		_ = serve.Wait()
	}()
	healthy := one(`HEALTHCHECK .* CMD (.*)`)
	for end := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		said, err := command(t.Context(), healthy).CombinedOutput()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("the image is not healthy: %v: %s\n%s", err, said, &out)
		}
	}
}
