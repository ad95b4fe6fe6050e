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
	"github.com/pawl-go/pawl/internal/test/kit/rig"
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
	s := newShop(newProject(t, "venv/bin"))
	s.installWheel(packages)
	s.copyExample("django")
	host, port, _ := strings.Cut(s.server.Addr(), ":")
	s.env = append(s.env, rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")), "HOME="+t.TempDir(),
		"PGHOST="+host, "PGPORT="+port, "PGUSER=postgres", "PGDATABASE=postgres")
	s.sh("python manage.py test && python manage.py migrate --run-syncdb && python manage.py loaddata shop && test ! -e data")
	const server = "python -m gunicorn tickets.wsgi --bind 127.0.0.1:$PORT --workers 2 --timeout 600"
	s.sells(server, 0)

	worker := s.start("python manage.py pawl_worker")
	worker.Line("ready")
	s.prints("pawl call Show/hamlet list | tr -d ' \n'", `{"A1":"paid"}`)
	worker.Apply(system.Terminate)
	if code := worker.Wait(); code != 0 {
		t.Errorf("the exit code of the worker is %d", code)
	}
	s.keepsBooks(server)
}

// testPythonTools uses the wheel beside FastAPI, SQLAlchemy, Sentry and the usual HTTP clients.
func testPythonTools(t *testing.T, packages string) {
	p := newProject(t, "venv/bin")
	p.installWheel(packages)
	p.copy("testdata/tools/test_tools.py", "testdata/tools/programs.py")
	p.env = append(p.env, rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")), "DATABASE_URL="+rig.Postgres(t, "", "fsync=off").URL())
	p.sh("pawl database create $DATABASE_URL && python test_tools.py")
}

// testNext runs the standalone output, away from the project's node_modules and without pawl on the PATH.
func testNext(t *testing.T, packages string) {
	s, image := newShop(newProject(t, "bin")), t.TempDir()
	s.copyExample("nextjs")
	s.exec(s.read("../examples/nextjs/db/schema.sql"))
	s.env = append(s.env, "NEXT_TELEMETRY_DISABLED=1", "HOSTNAME=127.0.0.1", "DATABASE_URL="+s.server.URL(), "PAWL_OUTBOX="+s.server.URL())
	s.sh("npm i --prefer-offline --no-audit --no-fund " + packages + "/*.tgz && npm run build && test ! -e data && mv .next " + image)
	s.sh("node_modules/.bin/pawl database create $DATABASE_URL")
	standalone := image + "/.next/standalone/server.js"
	server := "env PAWL_ENGINE=$PWD/data node " + standalone
	s.sells(server, terminated, func(base string) {
		if page := s.request("GET", base); !strings.Contains(page, "A1 is paid") {
			t.Errorf("the page is %s", page)
		}
		s.sh("node_modules/.bin/pawl call Show/hamlet pay '\"A1\"'") // the build has kept the name of the type
	})
	s.keepsBooks(server)

	s.choosePort()
	s.start("node " + standalone).Line("the next build would delete the data")
	s.sh("find " + image + " -type f -name pawl -delete")
	s.choosePort()
	s.start("env PATH= PAWL_ENGINE=$PWD/data $(node -p process.execPath) " + standalone).Line("wrap the configuration in withPawl")
}

func (p *project) copyExample(name string) {
	p.sh("rm package.json")
	if err := os.CopyFS(p.dir, os.DirFS("../examples/"+name)); err != nil {
		p.Fatal(err)
	}
	p.sh("rm -rf data target") // of a run by hand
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

// choosePort sets $PORT to a free port, and returns its address.
func (p *project) choosePort() string {
	port, err := ports.Free(1)
	if err != nil {
		p.Fatal(err)
	}
	p.env = append(p.env, fmt.Sprint("PORT=", port))
	return fmt.Sprint("127.0.0.1:", port)
}

// listen starts a web application, and waits until it listens at $PORT.
func (p *project) listen(command string) (app *rig.Process, base string) {
	address := p.choosePort()
	app = p.start(command)
	app.Listening(address)
	return app, "http://" + address
}

var soldOnce = regexp.MustCompile(`^204\n(409.*"A1 is taken".*\n){9}204\n200\{"A1": ?"paid"\}$`)

// sells tests a web application with tickets, which listens at $PORT. The further checks run before its end.
func (p *project) sells(command string, exit int, further ...func(base string)) {
	app, base := p.listen(command)
	ask := func(method, path string) string { return p.request(method, base+"/shows/hamlet"+path) }
	got := make([]string, 10)
	var clients sync.WaitGroup
	for i := range got {
		clients.Go(func() { got[i] = ask("PUT", "/A1") })
	}
	clients.Wait()
	slices.Sort(got)
	app.Apply(system.KillGroup)
	app.Wait()
	app, base = p.listen(command)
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
