package crash

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// memberVariable is set in the environment of the members of these tests.
const memberVariable = "CRASH_TEST_MEMBER"

// memberRoles has a member that runs until it is asked to end. Its argument selects a fault.
var memberRoles = spawn.Roles{"member": Role(func(ctx context.Context, args []string) error {
	fmt.Fprintln(os.Stdout, "started as", args[0])
	switch args[0] {
	case "dies":
		return errors.New("out of luck")
	case "garbled":
		fmt.Fprintln(os.Stdout, "ready or not")
	case "racy":
		fmt.Fprintf(os.Stdout, "%s\nready {\"pid\":%d}\n", raceReport, os.Getpid())
	case "silent":
	default:
		fmt.Fprintf(os.Stdout, "ready {\"pid\":%d}\n", os.Getpid())
	}
	<-ctx.Done()
	if args[0] == "unclean" {
		return errors.New("cannot close")
	}
	return nil
})}

func member(name, fault string) *Member {
	return &Member{Name: name, Command: Self("member", fault), Env: []string{memberVariable + "=1"}}
}

func assertEnded(t *testing.T, c *Cast) {
	t.Helper()
	for _, m := range c.Members {
		if m.latest != nil && system.Alive(m.latest.PID()) {
			t.Errorf("%s is still running", m.Name)
		}
	}
}

// The work takes no time, and still each kill happens within its own part. The seed
// decides the victims, and each kill is followed by a new process.
func TestCastPacesKills(t *testing.T) {
	run := func() (victims []string) {
		var out strings.Builder
		a, b := member("a", "sound"), member("b", "sound")
		c := &Cast{Members: []*Member{a, b}, Kills: 5, Seed: 7, Unit: "jobs", Units: 100, Out: &out}
		c.Fixed = map[int]Victim{3: {"the application of a", a.KillApp}}
		var first, last spawn.App
		c.Work = func(ctx context.Context) error {
			return c.Submit(ctx, 1, func(ctx context.Context, unit int) (err error) {
				if unit == 30 {
					first, err = a.Wait(ctx)
				}
				return err
			})
		}
		c.Audit = func(ctx context.Context) (err error) {
			last, err = a.Wait(ctx)
			return err
		}
		result, err := c.Run(t.Context())
		if err != nil || result.Answered != 100 || len(result.Kills) != 5 {
			t.Fatalf("%+v, %v", result, err)
		}
		for i, kill := range result.Kills {
			if kill.Answered < 19*i || kill.Answered > 19*(i+1)+1 {
				t.Errorf("kill %d happened after %d units", i+1, kill.Answered)
			}
			victims = append(victims, kill.Host)
		}
		if first.PID == last.PID || last.PID == 0 {
			t.Errorf("a had process %d before its kill, and %d in the audit", first.PID, last.PID)
		}
		if want := fmt.Sprintf("kill 3 of 5, after %d jobs: the application of a\n", result.Kills[2].Answered); !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
		assertEnded(t, c)
		return victims
	}
	if first, second := run(), run(); !slices.Equal(first, second) {
		t.Errorf("one seed chose the victims %v and %v", first, second)
	}
}

func TestCastFails(t *testing.T) {
	for _, test := range []struct {
		name, fault string
		change      func(c *Cast, interrupt func())
		want        []string
	}{
		{"exit at the start", "dies", nil, []string{"a has ended unexpectedly, with exit status 1", "out of luck"}},
		{"bad ready line", "garbled", nil, []string{"a does not become ready", "or not"}},
		{"race in the last process", "racy", nil, []string{"the race detector found something in a"}},
		{"stall", "silent", func(c *Cast, _ func()) { c.Patience = 100 * time.Millisecond }, []string{"no progress for 100ms, after 0 of 1 jobs", "--- a "}},
		{"exit during the work", "sound", func(c *Cast, _ func()) {
			c.Work = func(ctx context.Context) error {
				err := killBehindTheCast(ctx, c.Members[0])
				<-ctx.Done()
				return err
			}
		}, []string{"a has ended unexpectedly"}},
		{"unclean end", "unclean", func(c *Cast, _ func()) {
			c.Work = func(ctx context.Context) error { return c.Members[0].Replace(ctx, Self("member", "sound")) }
		}, []string{"cannot close"}},
		{"work", "sound", func(c *Cast, _ func()) {
			c.Work = func(ctx context.Context) error {
				return c.Submit(ctx, 2, func(context.Context, int) error { return errors.New("refused") })
			}
		}, []string{"refused"}},
		{"audit", "sound", func(c *Cast, _ func()) {
			c.Audit = func(context.Context) error { return errors.New("paid twice") }
		}, []string{"paid twice"}},
		{"interrupt", "sound", func(c *Cast, interrupt func()) {
			c.Work = func(context.Context) error { interrupt(); return nil }
		}, []string{"context canceled"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			c := &Cast{Members: []*Member{member("a", test.fault)}, Unit: "jobs", Units: 1, Work: func(context.Context) error { return nil }}
			if test.change != nil {
				test.change(c, interrupt)
			}
			_, err := c.Run(ctx)
			for _, want := range test.want {
				if !strings.Contains(fmt.Sprint(err), want) {
					t.Errorf("%v, want %q", err, want)
				}
			}
			assertEnded(t, c)
		})
	}
}

// killBehindTheCast ends a member in a way that the cast has not planned.
func killBehindTheCast(ctx context.Context, m *Member) error {
	p, err := m.running(ctx)
	if err == nil {
		p.Kill()
	}
	return err
}

// A member is started again if it may end, or if the cast has killed a member that it needs.
func TestCastPermitsExits(t *testing.T) {
	server, client, fragile := member("server", "sound"), member("client", "sound"), member("fragile", "sound")
	client.Needs, fragile.MayEnd = server, true
	c := &Cast{Members: []*Member{server, client, fragile}}
	c.Work = func(ctx context.Context) error {
		err := server.Kill(ctx)
		for _, m := range []*Member{client, fragile} {
			old, _ := m.running(ctx)
			err = errors.Join(err, killBehindTheCast(ctx, m), m.state.await(ctx, func() bool { return m.ready && m.latest != old }))
		}
		return err
	}
	if _, err := c.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
}
