package spawn

import (
	"context"
	"fmt"
	"os"
	"os/exec"
)

// mark is the first argument of a child.
const mark = "child-process"

// Roles are the functions that a program can run as a child, by name.
type Roles map[string]func(args []string) error

// Main runs a role and exits, if this process was started by a [Command]. Otherwise it
// returns. A program calls it first of all.
func Main(roles Roles) {
	if len(os.Args) < 3 || os.Args[1] != mark {
		return
	}
	role, err := roles[os.Args[2]], error(nil)
	if role == nil {
		err = fmt.Errorf("this program has no role %q", os.Args[2])
	} else {
		err = role(os.Args[3:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "child:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// Command returns the command that runs this program again, in a role. The process is killed
// when ctx ends.
func Command(ctx context.Context, role string, args ...string) *exec.Cmd {
	self, err := os.Executable()
	if err != nil {
		self = os.Args[0]
	}
	return exec.CommandContext(ctx, self, Arguments(role, args...)...)
}

// Arguments returns the arguments with which a program that calls [Main] runs in a role, for
// one that is started by others.
func Arguments(role string, args ...string) []string {
	return append([]string{mark, role}, args...)
}
