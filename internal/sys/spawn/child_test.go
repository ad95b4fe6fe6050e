package spawn

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

func TestMain(m *testing.M) {
	Main(Roles{
		"echo": func(args []string) error {
			fmt.Fprintln(os.Stdout, len(args))
			for s := bufio.NewScanner(os.Stdin); s.Scan(); {
				fmt.Fprintln(os.Stdout, s.Text())
			}
			return nil
		},
		"fail": func([]string) error { return errors.New("out of luck") },
		"flood": func([]string) error {
			fmt.Fprint(os.Stdout, "one\ntwo\n")
			for {
				fmt.Fprintln(os.Stdout, strings.Repeat("x", 1000))
			}
		},
	})
	os.Exit(m.Run())
}

func start(t *testing.T, role string, args ...string) (*Child, *strings.Builder) {
	t.Helper()
	var errs strings.Builder
	cmd := Command(t.Context(), role, args...)
	cmd.Stderr = &errs
	p, err := StartChild(cmd)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	return p, &errs
}

func TestLinesBothWays(t *testing.T) {
	p, _ := start(t, "echo", "a b", "")
	fmt.Fprint(p.In, "hello\ncut")
	if err := p.In.Close(); err != nil {
		t.Fatal(err)
	}
	if got := slices.Collect(p.Lines); !slices.Equal(got, []string{"2", "hello", "cut"}) {
		t.Errorf("%q", got)
	}
	if err := p.Wait(); err != nil {
		t.Error(err)
	}
}

func TestFailures(t *testing.T) {
	for role, want := range map[string]string{"fail": "out of luck", "none": `no role "none"`} {
		p, errs := start(t, role)
		if line, ok := p.Next(); ok {
			t.Errorf("%s says %q", role, line)
		}
		if err := p.Wait(); err == nil || !strings.Contains(errs.String(), want) {
			t.Errorf("%s: %v, %q", role, err, errs)
		}
	}
}

// A child whose lines nobody reads can be killed, and the lines that it wrote before can be read.
func TestKill(t *testing.T) {
	p, _ := start(t, "flood")
	if line, _ := p.Next(); line != "one" {
		t.Fatalf("it says %q", line)
	}
	if err := p.Signal(os.Kill); err != nil {
		t.Fatal(err)
	}
	if line, _ := p.Next(); line != "two" {
		t.Errorf("after its death: %q", line)
	}
	p.Kill()
	if err := p.Wait(); err == nil || err.Error() != platform.Killed() {
		t.Error(err)
	}
	if system.Alive(p.PID()) {
		t.Error("it lives")
	}
}
