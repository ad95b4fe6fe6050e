package main

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// otherUser returns the environment of a user who has another home directory.
func otherUser(t *testing.T) (home string, env []string) {
	home = t.TempDir()
	return home, []string{"HOME=" + home, "USERPROFILE=" + home}
}

// statusOf sends a request as curl or a browser does, which find no token.
func statusOf(t *testing.T, client *http.Client, method, address, body, token string) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, address, strings.NewReader(body))
	succeeds(t, err)
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	answer, err := client.Do(r)
	succeeds(t, err)
	defer answer.Body.Close()
	_, err = io.Copy(io.Discard, answer.Body)
	succeeds(t, err)
	return answer.StatusCode
}

var consoleLink = regexp.MustCompile(`http://[^\s"]+`)

// commandsWithPorts are the commands that serve /v1 over TCP, each with its arguments for a data directory and an address.
var commandsWithPorts = map[string]func(data, address string) []string{
	"serve": func(data, address string) []string { return []string{"serve", "--data", data, "--listen", address} },
	"dev": func(data, address string) []string {
		return []string{"dev", "--data", data, "--listen", address, "--watch", data, "--", "pawl", "version"}
	},
	"run": func(data, address string) []string {
		_, port, _ := strings.Cut(address, ":")
		return []string{"run", "--app", "main", "--engine", "local:" + data, "--runtime-port", port, "--", "pawl", "serve", "--data", data + "/idle", "--listen="}
	},
}

func TestNoPortWorksWithoutACredential(t *testing.T) {
	for name, arguments := range commandsWithPorts {
		t.Run(name, func(t *testing.T) {
			addrs, err := ports.Addresses(1)
			succeeds(t, err)
			home, env := otherUser(t)
			at := "http://" + addrs[0]
			server := rig.Start(t, name, env, "pawl", arguments(t.TempDir(), addrs[0])...)
			server.Listening(addrs[0])

			jar, _ := cookiejar.New(nil) // it has no errors
			browser := &http.Client{Jar: jar}
			expect := func(want int, method, path, body, token string) {
				t.Helper()
				if got := statusOf(t, browser, method, at+path, body, token); got != want {
					t.Fatalf("%s %s: status %d, want %d", method, path, got, want)
				}
			}
			expect(401, "GET", "/v1/backup", "", "")
			expect(401, "PUT", "/v1/actors/Account/a/state/balance", "5", "")
			expect(200, "GET", "/v1/health/live", "", "")
			prints(t, v1.ExitRefused, "needs a token", "ps", "--engine", at)

			if owner := rig.Start(t, "ps", env, "pawl", "ps", "--engine", strings.Replace(at, "127.0.0.1", "localhost", 1)); owner.Wait() != 0 {
				t.Error("a command of the owner does not find the token")
			}
			file := filepath.Join(home, ".pawl", "token")
			token, err := os.ReadFile(file)
			succeeds(t, err)
			if fi, _ := os.Stat(file); fi.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
				t.Errorf("the token's file has the mode %v", fi.Mode())
			}
			expect(200, "GET", "/v1/backup", "", strings.TrimSpace(string(token)))

			link, err := url.Parse(consoleLink.FindString(server.Line("console")))
			succeeds(t, err)
			code := strings.TrimPrefix(link.Fragment, "login-")
			if link.Host != addrs[0] || code == "" || strings.Contains(string(token), code) {
				t.Fatalf("the link is %v", link)
			}
			expect(200, "GET", link.Path, "", "")
			expect(401, "GET", "/v1/backup", "", code)
			expect(200, "POST", "/v1/session", `{"token": "`+code+`"}`, "")
			expect(200, "GET", "/v1/backup", "", "")
			expect(401, "POST", "/v1/session", `{"token": "`+code+`"}`, "") // a reader of the log comes too late
		})
	}
}

func TestOnlyWorkersOfTheOwnerJoin(t *testing.T) {
	_, owner := otherUser(t)
	_, stranger := otherUser(t)
	address := rig.Start(t, "server", owner, "pawl", "serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0").Line(" tcp=")
	join := func(env []string) *rig.Process {
		return rig.Start(t, "worker", env, "pawl", "serve", "--engine", "pawl://"+address, "--listen", "127.0.0.1:0")
	}
	join(owner).Line("msg=serving")
	if line := join(stranger).Line(""); !strings.Contains(line, "the token is missing or wrong") {
		t.Errorf("the worker of another user prints %q", line)
	}
}
