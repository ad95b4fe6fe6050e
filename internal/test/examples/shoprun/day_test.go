//go:build packages

package shoprun

import (
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// example is the folder with the shop's parts in other languages.
const example = "../../../../examples/shop"

func TestMain(m *testing.M) {
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

// TestDay runs a short day, in which each process may be killed.
func TestDay(t *testing.T) {
	rig.Node(t)
	rig.Python(t)
	rig.Java(t, example)
	dir, err := os.MkdirTemp("", "pawl") //nolint:usetesting // a socket's path is short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	d := Day{
		Dir: dir, Pawl: rig.Pawl(t), Order: rig.Build(t, "./examples/shop/cmd/order"),
		Orders: 40, Customers: 4, Kills: 4, Seed: rand.Uint64(), Out: t.Output(),
	}
	t.Logf("seed %d", d.Seed)
	r, err := d.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if r.Orders != d.Orders || r.Kills != d.Kills {
		t.Errorf("%+v", r)
	}
}

// TestFrontTakesNoOrdersOfPages: the front accepts orders only from requests with its
// own name, with or without a browser. The rest of the shop is not running here.
func TestFrontTakesNoOrdersOfPages(t *testing.T) {
	rig.Node(t)
	if _, err := spawn.TypeScript(t.Context(), example); err != nil {
		t.Fatal(err)
	}
	env := []string{"PAWL_BIN=" + rig.Pawl(t), "PAWL_ENGINE=" + t.TempDir(), "PORT=0"}
	front := rig.Start(t, "front", env, "node", example+"/front.mjs").Ready().URL()
	for _, c := range []struct {
		host, origin string
		want         int
	}{
		{"", "", 400},
		{"", front, 400},
		{"", "https://evil.example", 403},
		{"evil.example", "http://evil.example", 403},
		{"evil.example", "", 403},
	} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, front+"/orders/1", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		r.Host = c.host
		if c.origin != "" {
			r.Header.Set("Origin", c.origin)
		}
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		if _ = resp.Body.Close(); resp.StatusCode != c.want {
			t.Errorf("host %q, origin %q: %s, want %d", c.host, c.origin, resp.Status, c.want)
		}
	}
}
