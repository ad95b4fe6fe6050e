//go:build systems

package main

import (
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// serveWith starts the server of a program, and returns it with its URL.
func serveWith(t *testing.T, program string, flags ...string) (*rig.Process, string) {
	p := rig.Start(t, program, nil, program, slices.Concat([]string{"serve", "--app", "orders", "--listen", "127.0.0.1:0"}, flags)...)
	return p, "pawl://" + p.Line("/ui/ tcp=")
}

// endings are the ways in which a canary is taken back, by the data that its successor reads.
var endings = map[string]func(*rig.Process){"checkpoint": terminate, "journal": (*rig.Process).Kill}

var listedRun = regexp.MustCompile(`(?m)^\w+/\S+`)

// listsRuns waits until the command line of a program lists exactly these runs with a status.
func listsRuns(t *testing.T, program, url, status string, want []string) {
	t.Helper()
	eventually(t, func() error {
		out, err := exec.CommandContext(t.Context(), program, "runs", "ls", "--status", status, "--limit", "0", "--app", "orders", "--engine", url).Output()
		if got := slices.Sorted(slices.Values(listedRun.FindAllString(string(out), -1))); err != nil || !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			return errors.Join(fmt.Errorf("the runs with the status %s are %v, want %v", status, got, want), err)
		}
		return nil
	})
}
