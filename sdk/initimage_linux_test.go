//go:build packages

package sdk

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestInitImages follows the README of pawl init to an image, and runs that image on PostgreSQL as a user without a name
// or a home, where no directory is writable. It is not parallel, since it packs in the checkout as TestPackages does.
func TestInitImages(t *testing.T) {
	for _, language := range []string{"go", "typescript", "python", "java"} {
		t.Run(language, func(t *testing.T) {
			b, bank := newBuilder(t), newSlowBank(t)
			p, check := vendoredProject(t, language, bank.URL)
			d := &deployment{stage: b.build(p, map[string]string{"PAWL_APP_VERSION": "v7"}), bank: bank}
			if !regexp.MustCompile(`^[1-9]\d*:[1-9]\d*$`).MatchString(d.user) {
				t.Fatalf("runAsNonRoot of Kubernetes rejects the user %q", d.user)
			}
			d.failsWith(nil, "postgres://") // ./data cannot be created
			d.engine = rig.Postgres(t, "", "fsync=off").URL()
			if language == "java" {
				d.failsWith([]string{"PAWL_BIN=", "PAWL_ENGINE=" + d.engine}, "when you build the image")
				// That advice works: another user runs the engine from the cache that root has filled.
				run(t, "", nil, b.stages["build"].container(d.user, []string{"XDG_CACHE_HOME=/cache"}, "java", "-Djava.io.tmpdir=/missing", "-cp", "/app/lib/*", "pawl.Main", "version")...)
			}
			d.finishesItsActionAtSIGTERM()
			run(t, "", nil, d.container(d.user, []string{"PAWL_ENGINE=" + d.engine}, check...)...)
			d.isNotReadyDuringADrain()
			if got := bank.charges.Load(); got != 2 {
				t.Errorf("two orders have sent %d charges", got)
			}
		})
	}
}

// vendoredProject returns a project whose folder vendor is filled, and the README's command for the check in the image.
func vendoredProject(t *testing.T, language, partners string) (p *project, check []string) {
	p = &project{T: t, dir: t.TempDir()}
	checkout := filepath.Join(t.TempDir(), "pawl")
	p.sh("ln -s " + rig.Root(t) + " " + checkout)
	defer os.Remove(checkout) // the build cannot see the checkout
	edits := strings.NewReplacer("http://localhost:9000", partners, "10s", "1h", "10 * time.Second", "time.Hour",
		`config := pawl.Config{App: "shop"}`, `config := pawl.Config{App: "shop", DrainTimeout: time.Hour}`, "=> close())", "=> close('1h'))", "pawl.close()", `pawl.close("1h")`,
		"/path/to/pawl", checkout, "--only", "--binary "+rig.Pawl(t)+" --only")
	for _, wrote := range regexp.MustCompile(`(?m)^wrote (.+)$`).FindAllStringSubmatch(p.sh(rig.Pawl(t)+" init "+language), -1) {
		p.write(wrote[1], edits.Replace(p.read(filepath.Join(p.dir, wrote[1]))))
	}
	if language == "java" {
		p.sh("mkdir -p src/main/resources; echo pawl.shutdown-timeout=1h > src/main/resources/application.properties")
	}
	readme := p.read(filepath.Join(p.dir, "README.md"))
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(readme, -1)
	install, dependencies, vendor := blocks[0][1], blocks[1][1], blocks[2][1]
	if language == "go" {
		p.sh("set -e\n" + install + dependencies)
	}
	p.sh(vendor)
	if language == "typescript" { // TestInstallFromGit has the README's installation. This one, too, names a file that the build lacks.
		elsewhere := t.TempDir()
		p.sh("set -e; cp vendor/*.tgz " + elsewhere + "; npm i " + elsewhere + "/*.tgz\n" + dependencies + "rm " + elsewhere + "/*.tgz")
	}
	return p, strings.Fields(regexp.MustCompile(`docker run --rm .*? shop (.*)`).FindStringSubmatch(readme)[1])
}

// slowBank answers a charge when the test lets it.
type slowBank struct {
	*httptest.Server
	charges        atomic.Int32
	asked, answers chan struct{}
}

func newSlowBank(t *testing.T) *slowBank {
	b := &slowBank{asked: make(chan struct{}, 100), answers: make(chan struct{}, 100)}
	b.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		b.charges.Add(1)
		b.asked <- struct{}{}
		select {
		case <-b.answers:
			fmt.Fprint(w, `{"id": "P1"}`)
		case <-t.Context().Done():
		}
	}))
	t.Cleanup(b.Close)
	return b
}

// deployment runs the containers of an image, one at a time.
type deployment struct {
	*stage
	bank            *slowBank
	engine, address string
}

func (d *deployment) port() string {
	port, err := ports.Free(1)
	if err != nil {
		d.Fatal(err)
	}
	d.address = fmt.Sprint("127.0.0.2:", port) // a service that listens only on localhost refuses this address
	return fmt.Sprint("PORT=", port)
}

// failsWith requires that the container ends with an error that contains advice.
func (d *deployment) failsWith(env []string, advice string) {
	ctx, cancel := context.WithTimeout(d.Context(), rig.Patience)
	defer cancel()
	line := d.container(d.user, append(env, d.port()), d.command...)
	if out, err := exec.CommandContext(ctx, line[0], line[1:]...).CombinedOutput(); err == nil || ctx.Err() != nil || !strings.Contains(string(out), advice) {
		d.Errorf("with %q the container should fail, and say %q. It ends with %v:\n%s", env, advice, err, out)
	}
}

// startCharging starts a container, and returns when the charge of a new order has reached the bank.
func (d *deployment) startCharging(user, order string) *rig.Process {
	line := d.container(user, []string{"PAWL_ENGINE=" + d.engine, d.port()}, d.command...)
	service := rig.Start(d, "the container of "+user, nil, line[0], line[1:]...)
	service.Listening(d.address)
	if got := d.status("GET", "/ready", nil); got != http.StatusOK {
		d.Fatalf("after the start, /ready answers %d", got)
	}
	if got := d.status("POST", "/orders/"+order, strings.NewReader(`{"name": "Ann Lee", "cents": 900}`)); got/100 != 2 {
		d.Fatalf("an order gets %d", got)
	}
	select {
	case <-d.bank.asked:
	case <-time.After(rig.Patience):
		d.Fatal("no charge has reached the bank")
	}
	return service
}

// status returns 0 if no answer arrives.
func (d *deployment) status(method, path string, body io.Reader) int {
	request, err := http.NewRequestWithContext(d.Context(), method, "http://"+d.address+path, body)
	if err != nil {
		d.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	return response.StatusCode
}

// awaitNotReady returns the first answer of /ready other than 200.
func (d *deployment) awaitNotReady() int {
	for patience := time.After(rig.Patience); ; {
		if got := d.status("GET", "/ready", nil); got != http.StatusOK {
			return got
		}
		select {
		case <-time.After(20 * time.Millisecond): // a probe cannot wait for a change
		case <-patience:
			d.Fatal("the container stays ready")
		}
	}
}

func (d *deployment) pawl(args ...string) []string {
	return append([]string{rig.Pawl(d), "--app", "shop", "--engine", d.engine}, args...)
}

func (d *deployment) finishesItsActionAtSIGTERM() {
	service := d.startCharging(d.user, "1")
	if got := run(d.T, "", nil, d.pawl("ps")...); !strings.Contains(got, "v7") {
		d.Errorf("no process has the version of the build:\n%s", got)
	}
	service.Apply(func(unshare int) error {
		children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", unshare))
		first, err := strconv.Atoi(strings.TrimSpace(string(children)))
		if err != nil {
			return err
		}
		return system.Terminate(first)
	})
	d.awaitNotReady()
	d.bank.answers <- struct{}{}
	if code := service.Wait(); code != 0 && code != 143 { // a JVM reports the signal
		d.Errorf("after SIGTERM the exit code is %d", code)
	}
}

func (d *deployment) isNotReadyDuringADrain() {
	service := d.startCharging("54321:54321", "2") // some platforms choose the user
	line := d.pawl("drain", "--grace", "1h")
	drain := rig.Start(d, "pawl drain", nil, line[0], line[1:]...)
	if got := d.awaitNotReady(); got != http.StatusServiceUnavailable {
		d.Errorf("during a drain, /ready answers %d", got)
	}
	d.bank.answers <- struct{}{}
	if codes := [2]int{service.Wait(), drain.Wait()}; codes != [2]int{} {
		d.Errorf("the exit codes of the container and of pawl drain are %v", codes)
	}
}
