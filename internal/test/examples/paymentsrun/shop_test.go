//go:build packages

package paymentsrun

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const run = "order/ann"

// shop is the example with one order, its own engine and its own stand-in.
type shop struct {
	*standIn
	t         *testing.T
	env, args []string
	worker    *rig.Process
}

func newShop(t *testing.T, c scenario, env []string) *shop {
	s := &shop{t: t, standIn: &standIn{
		faults: c.faults, always: c.always,
		keys: map[string]*stored{}, status: map[string]string{}, repaid: map[string]bool{}, counts: map[string]int{},
	}}
	server := httptest.NewServer(s.standIn)
	t.Cleanup(server.Close)
	s.env = append([]string{
		"STRIPE_API_BASE=" + server.URL, "STRIPE_API_KEY=sk_test_standin", "no_proxy=*", "XDG_CONFIG_HOME=" + t.TempDir(),
		"PAWL_BIN=" + rig.Pawl(t), "PAWL_ENGINE=" + t.TempDir(), "MAX_WAIT=100ms",
	}, env...)
	if c.keyLife != "" {
		s.env = append(s.env, "KEY_LIFE="+c.keyLife)
	}
	s.args = append([]string{filepath.Join(rig.Root(t), "examples/payments/payments.py"), "ann", "cus_ann"}, strings.Fields(c.args)...)
	s.start()
	return s
}

func (s *shop) start() {
	s.worker = rig.Start(s.t, "payments.py", s.env, rig.Python(s.t), s.args...)
	s.worker.Line("started")
}

func (s *shop) try(args ...string) (string, error) {
	cmd := exec.CommandContext(s.t.Context(), rig.Pawl(s.t), args...)
	cmd.Env = append(os.Environ(), s.env...)
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (s *shop) pawl(args ...string) string {
	s.t.Helper()
	out, err := s.try(args...)
	if s.t.Logf("pawl %s\n%s", strings.Join(args, " "), out); err != nil {
		s.t.Fatal(err)
	}
	return out
}

func (s *shop) until(what string, holds func() bool) {
	s.t.Helper()
	tick, end := time.Tick(100*time.Millisecond), time.After(rig.Patience)
	for !holds() {
		select {
		case <-tick:
		case <-end:
			s.pawl("runs", "show", run)
			s.t.Fatalf("waited in vain for %s", what)
		}
	}
}

func (s *shop) saw(what string, times int) {
	s.t.Helper()
	s.until(what, func() bool { return s.count(what) >= times })
}

// reaches waits until the order or an undo has a status, and returns the id of its invocation.
func (s *shop) reaches(kind, status string) (id string) {
	s.t.Helper()
	s.until(kind+" "+status, func() bool {
		var err error
		id, err = s.try("invocations", "ls", "--type", kind, "--status", status, "-o", "id")
		return err == nil && id != ""
	})
	return id
}

// doubt parks an invocation, and returns the step in doubt with its mark.
func (s *shop) doubt(group, id string) (step, seen string) {
	s.t.Helper()
	var out string
	s.until("the end of the try", func() bool {
		out, _ = s.try(group, "settle", id) // an error prints no command
		return !strings.Contains(out, "not parked yet")
	})
	m := regexp.MustCompile(`'?([^ ']+)'? --seen (\S+)`).FindStringSubmatch(out)
	if m == nil {
		s.t.Fatalf("no command was printed: %s", out)
	}
	return m[1], m[2]
}

// settle runs the guide's command that has a flag.
func (s *shop) settle(flag string) {
	s.t.Helper()
	guide, err := os.ReadFile(filepath.Join(rig.Root(s.t), "docs/guides/payments.md"))
	m := regexp.MustCompile("`pawl (runs settle [^`]*" + flag + "[^`]*)`").FindSubmatch(guide)
	if m == nil {
		s.t.Fatalf("the guide has no command with %s: %v", flag, err)
	}
	step, seen := s.doubt("runs", run)
	s.pawl(strings.Fields(strings.NewReplacer("charge", step, "MARK", seen, "'", "").Replace(string(m[1])))...)
}

func (s *shop) cancel() { s.pawl("runs", "cancel", run) }
