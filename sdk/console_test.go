//go:build packages

package sdk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestMountedConsole runs the programs of the guide, each with a login of its own.
func TestMountedConsole(t *testing.T) {
	t.Parallel()
	env := sources(t)
	start := func(t *testing.T, env []string, command ...string) string {
		port, err := ports.Free(1)
		if err != nil {
			t.Fatal(err)
		}
		env = append(env, fmt.Sprint("PORT=", port), "PAWL_ENGINE=local:"+t.TempDir()+"?durability=process")
		rig.Start(t, t.Name(), env, command[0], command[1:]...).Listening(fmt.Sprint("127.0.0.1:", port))
		return fmt.Sprint("http://127.0.0.1:", port)
	}
	t.Run("go", func(t *testing.T) {
		inGuide(t, "go", "console_test.go")
		base := goShop(t)
		usesConsole(t, base, "Add", "no refunds", true)
		followsBehindNginx(t, base, "Say", "Go", "console_test.go")
	})
	t.Run("express", func(t *testing.T) {
		inGuide(t, "js", "testdata/console/express.mjs")
		base := start(t, env, "node", "testdata/console/express.mjs")
		usesConsole(t, base, "add", "RangeError: no refunds", false)
		followsBehindNginx(t, base, "say", "Express", "testdata/console/express.mjs")
	})
	t.Run("asgi", func(t *testing.T) {
		inGuide(t, "python", "testdata/console/asgi.py")
		path := rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")) + ":python"
		for _, root := range []string{"", "/api/v2"} { // a proxy has removed the second one from the path
			base := start(t, append(env, path, "ROOT_PATH="+root), rig.Python(t), "testdata/console/asgi.py")
			usesConsole(t, base, "add", "ValueError: no refunds", true)
			followsBehindNginx(t, base, "say", "FastAPI", "testdata/console/asgi.py")
		}
	})
	t.Run("spring", func(t *testing.T) {
		inGuide(t, "java", "java/spring/test/Shop.java")
		libraries := rig.Maven(t, "java/spring")
		rig.Java(t, "java/spring/src", libraries)
		jvm := rig.Java(t, "java/spring/test", libraries, filepath.Join(rig.Root(t), "sdk/java/spring/src", spawn.Classes))
		base := start(t, env, append(jvm, "shop.Shop")...)
		usesConsole(t, base, "add", "java.lang.IllegalArgumentException: no refunds", true)
		followsBehindNginx(t, base, "say", "Java", "java/spring/test/Shop.java")
	})
}

// inGuide checks that a program has the guide's block of a language, but for its indentation.
func inGuide(t *testing.T, language, program string) {
	guide, err := os.ReadFile("../docs/operate/console-in-an-application.md")
	code, other := os.ReadFile(program)
	if err = errors.Join(err, other); err != nil {
		t.Fatal(err)
	}
	words := func(b []byte) string { return strings.Join(strings.Fields(string(b)), " ") }
	if block := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindSubmatch(guide)[1]; !strings.Contains(words(code), words(block)) {
		t.Errorf("%s lacks\n%s", program, block)
	}
}

type Till struct{}

func (*Till) Add(_ context.Context, sale struct {
	Cents int `json:"cents"`
},
) (int, error) {
	if sale.Cents < 0 {
		return 0, errors.New("no refunds")
	}
	return sale.Cents, nil
}

func goShop(t *testing.T) string {
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { app.Close() })
	pawl.Register[Till](app)
	pawl.Register[Chat](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	userOf := func(r *http.Request) struct{ Name, Role string } {
		name := strings.TrimPrefix(r.Header.Get("Cookie"), "user=")
		return struct{ Name, Role string }{name, map[string]string{"alice": "operator", "bo": "viewer"}[name]}
	}
	mux := http.NewServeMux()
	mux.Handle("/pawl/", http.StripPrefix("/pawl", app.Console(pawl.WithLogin(func(r *http.Request) (name, role string) {
		user := userOf(r)
		return user.Name, user.Role
	}))))
	chat := pawl.Actor[*Chat]("ann")
	mux.Handle("/events", app.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = pawl.FollowSSE[string](w, r, chat, "messages", r.FormValue("after"))
	})))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// usesConsole acts as the operator alice, the viewer bo, and a stranger.
func usesConsole(t *testing.T, base, method, failure string, typed bool) {
	expect := func(user, verb, path, body string, status int, part string, headers ...string) {
		t.Helper()
		r, _ := http.NewRequestWithContext(t.Context(), verb, base+"/pawl"+path, strings.NewReader(body))
		if user != "" {
			r.Header.Set("Cookie", "user="+user)
		}
		for i := 0; i < len(headers); i += 2 {
			r.Header.Set(headers[i], headers[i+1])
		}
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		if text, _ := io.ReadAll(answer.Body); answer.StatusCode != status || !strings.Contains(string(text), part) {
			t.Errorf("%s %s as %q: %s %.300s, want %d with %s", verb, path, user, answer.Status, text, status, part)
		}
	}
	call := "/v1/actors/Till/caf%C3%A9%201/call/" + method
	for _, path := range []string{"/ui/", "/v1/waits", "/metrics"} {
		expect("", "GET", path, "", 403, "log in")
	}
	expect("bo", "GET", "", "", 200, `src="./app.js"`)
	expect("bo", "GET", "/ui/app.js", "", 200, "preact")
	expect("bo", "GET", "/ui/lib/inter-latin-wght-normal.woff2", "", 200, "wOF2")
	expect("bo", "GET", "/v1/session", "", 200, `"name":"bo","role":"viewer"`)
	expect("bo", "POST", call, `{"cents": 5}`, 403, "read_only")
	expect("alice", "POST", call, `{"cents": 5}`, 403, "another origin", "Sec-Fetch-Site", "cross-site")
	expect("alice", "POST", call, `{"cents": 5}`, 200, "5", "Origin", base)
	expect("bo", "GET", "/v1/actors/Till/caf%C3%A9%201/story", "", 200, `"person":"alice"`)
	expect("alice", "POST", call, `{"cents": -5}`, 422, "no refunds")
	expect("bo", "GET", "/v1/invocations?status=failed", "", 200, `"last_error":"`+failure)
	if typed {
		expect("bo", "GET", "/v1/types/Till", "", 200, `"cents":{`)
	}
	if method != "Add" {
		expect("alice", "GET", "/v1/events", "", 501, "command line")
	}
}
