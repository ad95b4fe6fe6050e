package main

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"chat": func(args []string) error {
		os.Args = append(os.Args[:1], args...)
		main()
		return nil
	}})
	os.Exit(m.Run())
}

// terminal is a person at a terminal.
type terminal struct {
	*rig.Child
	t    *testing.T
	name string
}

func open(t *testing.T, name string, port int) *terminal {
	t.Helper()
	term := &terminal{rig.Again(t, "chat", "--port", strconv.Itoa(port), "--silence", "30s", name), t, name}
	term.sees("You are " + name)
	return term
}

func (term *terminal) types(text string) { fmt.Fprintln(term.In, text) }

// sees waits for a line that begins with the wanted text, or for one of each in any
// order.
func (term *terminal) sees(wanted ...string) {
	term.t.Helper()
	for len(wanted) > 0 {
		line, ok := term.Next()
		if !ok {
			term.t.Fatalf("%s has ended without seeing %q", term.name, wanted)
		}
		if i := slices.IndexFunc(wanted, func(w string) bool { return strings.HasPrefix(line, w) }); i >= 0 {
			wanted = slices.Delete(wanted, i, i+1)
		}
	}
}

// TestChat: three people chat; one is killed and returns; one leaves.
func TestChat(t *testing.T) {
	port, err := ports.Free(places)
	if err != nil {
		t.Fatal(err)
	}
	ann, bob, carl := open(t, "ann", port), open(t, "bob", port), open(t, "carl", port)
	ann.sees("* bob is here", "* carl is here")
	bob.sees("* ann is here", "* carl is here")
	carl.sees("* ann is here", "* bob is here")
	bob.types("hello")
	ann.sees("bob: hello")
	carl.sees("bob: hello")
	ann.types("/ping bob")
	ann.sees("* bob answers after")

	bob.Kill()
	ann.sees("* bob is gone")
	carl.sees("* bob is gone")
	ann.types("poor bob")
	carl.sees("ann: poor bob")

	bob = open(t, "bob", port)
	bob.sees("* ann is here", "* carl is here")
	ann.sees("* bob is here")
	carl.sees("* bob is here")
	bob.types("I am back")
	ann.sees("bob: I am back")
	carl.sees("bob: I am back")

	carl.types("/quit")
	ann.sees("* carl has left")
	bob.sees("* carl has left")
	if err := carl.Wait(); err != nil {
		t.Error(err)
	}
	ann.types("/who")
	ann.sees("* ann at", "* bob at")
}
