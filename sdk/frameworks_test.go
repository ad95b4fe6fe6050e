//go:build packages

package sdk

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// terminated is the exit code with which a JVM and Next.js report SIGTERM, after an orderly end.
const terminated = 128 + 15

func testSpring(t *testing.T, packages, version string) {
	p := newJavaProject(t)
	p.copyExample("spring")
	p.mavenPackage(packages, version, 3)
	p.sells("env PAWL_ENGINE=seats java -jar target/tickets-1.jar --server.port=$PORT", terminated)
	p.sh("test -d seats/journal")
}

func testDjango(t *testing.T, packages string) {
	p := newProject(t, "venv/bin")
	p.installWheel(packages)
	p.copyExample("django")
	p.env = append(p.env, rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")), "HOME="+t.TempDir())
	p.sh("python manage.py test && python manage.py migrate --run-syncdb && test ! -e data")
	p.sells("python -m gunicorn tickets.wsgi --bind 127.0.0.1:$PORT --workers 2 --timeout 600", 0)
}

func testNext(t *testing.T, packages string) {
	p := newProject(t, "node_modules/.bin")
	p.copyExample("nextjs")
	p.env = append(p.env, "NEXT_TELEMETRY_DISABLED=1")
	p.sh("npm i --prefer-offline --no-audit --no-fund " + packages + "/*.tgz && next build && test ! -e data")
	p.sells("next start -H 127.0.0.1", terminated, func(base string) {
		if page := p.request("GET", base); !strings.Contains(page, "A1 is paid") {
			t.Errorf("the page is %s", page)
		}
		p.sh("pawl call Show/hamlet pay '\"A1\"'") // the build has kept the name of the type
	})
}

func (p *project) copyExample(name string) {
	p.sh("rm package.json")
	if err := os.CopyFS(p.dir, os.DirFS("../examples/"+name)); err != nil {
		p.Fatal(err)
	}
	p.sh("rm -rf data target db.sqlite3") // of a run by hand
}

// request returns the status and the body of an answer.
func (p *project) request(method, url string) string {
	r, _ := http.NewRequestWithContext(p.Context(), method, url, nil)
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	body, _ := io.ReadAll(answer.Body)
	return fmt.Sprint(answer.StatusCode, string(body))
}

var soldOnce = regexp.MustCompile(`^204\n(409.*"A1 is taken".*\n){9}204\n200\{"A1": ?"paid"\}$`)

// sells tests a web application with tickets, which listens at $PORT. The further checks run before its end.
func (p *project) sells(command string, exit int, further ...func(base string)) {
	var base string
	start := func() *rig.Process {
		port, err := ports.Free(1)
		if err != nil {
			p.Fatal(err)
		}
		p.env, base = append(p.env, fmt.Sprint("PORT=", port)), fmt.Sprint("http://127.0.0.1:", port)
		app := p.start(command)
		app.Listening(strings.TrimPrefix(base, "http://"))
		return app
	}
	ask := func(method, path string) string { return p.request(method, base+"/shows/hamlet"+path) }
	app, got := start(), make([]string, 10)
	var clients sync.WaitGroup
	for i := range got {
		clients.Go(func() { got[i] = ask("PUT", "/A1") })
	}
	clients.Wait()
	slices.Sort(got)
	app.Apply(system.KillGroup)
	app.Wait()
	app = start()
	got = append(got, ask("PUT", "/A1/payment"), ask("GET", ""))
	if !soldOnce.MatchString(strings.Join(got, "\n")) {
		p.Errorf("the answers are %q", got)
	}
	for _, check := range further {
		check(base)
	}
	app.Apply(system.Terminate)
	if code := app.Wait(); code != exit {
		p.Errorf("the exit code after SIGTERM is %d", code)
	}
}
