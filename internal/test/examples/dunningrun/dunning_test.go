//go:build packages

package dunningrun

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const (
	example   = "../../../../examples/dunning"
	mostLines = 40

	kills     = 20
	invoices  = 2 * kills
	reminders = 4
	term      = 2500 * time.Millisecond // a run goes to disk only if its wait lasts for more than 2 s
)

// A language has the file with the workflow, and prepares the command of the server with its environment.
type language struct {
	name, workflow string
	server         func(t *testing.T) (env, command []string)
}

var languages = []language{
	{"python", "dunning.py", func(t *testing.T) (env, command []string) {
		return []string{spawn.PythonPath(rig.Root(t))}, []string{rig.Python(t), example + "/server.py"}
	}},
	{"typescript", "dunning.ts", typeScriptServer},
}

func TestMain(m *testing.M) {
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

func TestWorkflowIsShort(t *testing.T) {
	for _, l := range languages {
		text, err := os.ReadFile(filepath.Join(example, l.workflow))
		if lines := strings.Count(string(text), "\n"); err != nil || lines > mostLines {
			t.Errorf("%s has %d lines, and may have %d: %v", l.workflow, lines, mostLines, err)
		}
	}
}

// TestBooksAreExact mostly waits, so its subtests run side by side whatever the flag -parallel says.
func TestBooksAreExact(t *testing.T) {
	var all sync.WaitGroup
	defer all.Wait()
	for _, l := range languages {
		env, command := l.server(t)
		for _, engine := range []string{"embedded", "postgres"} {
			all.Go(func() {
				t.Run(l.name+"/"+engine, func(t *testing.T) {
					at := t.TempDir()
					if engine == "postgres" {
						at = rig.Postgres(t, "").URL()
					}
					collect(t, append(slices.Clone(env), "PAWL_BIN="+rig.Pawl(t), "PAWL_ENGINE="+at, "PAWL_SUSPEND_AFTER=1s", "PORT=0"), command)
				})
			})
		}
	}
}

// collect runs all invoices while it kills the server. Two invoices begin in each life that ends by a kill.
func collect(t *testing.T, env, command []string) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	o := &office{t: t, partners: newPartners(t), restarted: make(chan struct{})}
	var customers sync.WaitGroup
	defer customers.Wait()
	defer cancel()
	begin := func(n int) {
		c := newCustomer(n, random)
		customers.Go(func() { c.live(ctx, o) })
	}
	for life := range kills {
		server := o.start(ctx, life, env, command)
		begin(2 * life)
		lasts := time.Duration(random.Int64N(int64(300 * time.Millisecond)))
		if life%5 == 4 {
			lasts += 1200 * time.Millisecond // the runs of this life go to disk
		}
		time.Sleep(lasts) //nolint:forbidigo // the kill comes at a random time
		begin(2*life + 1)
		if life%2 == 0 { // the kill hits an action that has happened
			select {
			case <-o.partners.trap:
			case <-time.After(term):
			}
		}
		if life%3 == 0 {
			server.Kill() // its engine has to notice that
		} else {
			server.KillGroup()
		}
	}
	o.start(ctx, kills, env, command)
	customers.Wait()
	booked, bookings, requests := o.partners.counts()
	t.Logf("%d kills, %d invoices, %d bookings by %d requests", kills, booked, bookings, requests)
	if booked != invoices || requests == bookings {
		t.Errorf("want %d invoices, and requests that were repeated after a kill", invoices)
	}
}

// office is the server, over all its lives.
type office struct {
	t        *testing.T
	partners *partners

	mu        sync.Mutex
	url       string
	restarted chan struct{} // is closed and replaced when url changes
}

func (o *office) start(ctx context.Context, life int, env, command []string) *spawn.Process {
	server, err := spawn.Start("the server", append(slices.Clone(env), "PARTNERS="+o.partners.urlFor(life)), command[0], command[1:]...)
	if err != nil {
		o.t.Fatal(err)
	}
	o.t.Cleanup(func() {
		if server.KillGroup(); o.t.Failed() {
			o.t.Logf("life %d:\n%s", life, server.Output())
		}
	})
	app, err := server.Ready(ctx)
	if err != nil {
		o.t.Fatal(err)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	close(o.restarted)
	o.url, o.restarted = app.URL(), make(chan struct{})
	return server
}

// put sends a request to each life of the server until one answers it, and returns the answer.
func (o *office) put(ctx context.Context, path, body string) string {
	for {
		o.mu.Lock()
		url, restarted := o.url, o.restarted
		o.mu.Unlock()
		answer, err := putOnce(ctx, url+path, body)
		if err == nil {
			return answer
		}
		select {
		case <-restarted:
		case <-ctx.Done():
			o.t.Errorf("PUT %s: %v", path, err)
			return ""
		}
	}
}

func putOnce(ctx context.Context, url, body string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPut, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	r.Close = true
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err == nil && (resp.StatusCode != http.StatusOK || len(text) == 0) {
		err = fmt.Errorf("%s: %s", resp.Status, text)
	}
	return strings.TrimSpace(string(text)), err
}
