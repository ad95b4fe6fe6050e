package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// slowSeconds is the time from which the output names a test that has passed.
const slowSeconds = 60

func (s selection) run(ctx context.Context, tier []part) (failures error) {
	packages, err := s.packages(ctx)
	if err != nil {
		return err
	}
	env, err := s.environment(ctx)
	if err != nil {
		return err
	}
	passed, skipped := map[string]bool{}, map[string]bool{}
	for _, b := range s.batches(packages, tier) {
		cmd := s.goCommand(ctx, "test", b.arguments(s.quick)...)
		cmd.Env = append(cmd.Environ(), env...)
		events, err := cmd.StdoutPipe()
		if err := errors.Join(err, cmd.Start()); err != nil {
			return err
		}
		condense(events, os.Stdout, passed, skipped)
		failures = errors.Join(failures, cmd.Wait())
	}
	for name := range strings.FieldsSeq(s.names) {
		switch test, _, _ := strings.Cut(name, "/"); {
		case passed[name]:
		case s.optional && skipped[test]:
			fmt.Printf("%s is skipped on this machine; go test -v says why\n", name)
		default:
			failures = errors.Join(failures, fmt.Errorf("%s has failed, is skipped, or is not in %s", name, s.folders))
		}
	}
	return failures
}

func (s selection) goCommand(ctx context.Context, verb string, args ...string) *exec.Cmd {
	if !s.quick {
		args = slices.Insert(args, 0, "-tags=systems,packages")
	}
	cmd := exec.CommandContext(ctx, "go", slices.Insert(args, 0, verb)...)
	cmd.Dir, cmd.Stderr = s.module, os.Stderr
	return cmd
}

// packages returns the folders of the module that have tests.
func (s selection) packages(ctx context.Context) (folders []string, err error) {
	const format = "{{if or .TestGoFiles .XTestGoFiles .Error}}.{{slice .ImportPath (len .Module.Path)}}{{end}}"
	out, err := s.goCommand(ctx, "list", "-e", "-find", "-f", format, "./...").Output()
	if err != nil {
		return nil, fmt.Errorf("list the packages: %w", err)
	}
	for folder := range strings.FieldsSeq(string(out)) {
		folders = append(folders, path.Clean(folder))
	}
	return folders, nil
}

// environment returns the variables for the tests. It builds the command pawl, which all tests but the quick ones share.
func (s selection) environment(ctx context.Context) ([]string, error) {
	if s.quick {
		return []string{"GOGC=400"}, nil // fewer collections save processor time. The other tests start servers, which keep their settings
	}
	command, err := filepath.Abs("bin/test/pawl")
	if err == nil {
		err = show(exec.CommandContext(ctx, "go", "build", "-ldflags=-w", "-o", command, "./cmd/pawl"))
	}
	if err != nil {
		return nil, fmt.Errorf("build the command pawl: %w", err)
	}
	return []string{"PAWL_TEST_BIN=" + command}, nil
}

func (b batch) arguments(quick bool) []string {
	// Most tests wait for disks and processes, so more of them run than there are processors. make lint vets.
	args := []string{"-json", "-vet=off", "-timeout=45m", "-p=4", "-parallel=4", "-run=" + pattern(b.run), "-skip=" + pattern(b.skip)}
	if quick {
		args = append(args, "-short")
	} else {
		args = append(args, "-count=1") // Go's cache does not see the programs, and the files of other languages, that these tests run
	}
	for _, pkg := range b.packages {
		args = append(args, "./"+pkg)
	}
	return args
}

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// condense prints the result of each package, the slow tests, and the output of each test that has failed or has not ended.
// It adds the names of the tests and subtests that have passed, or were skipped, to two sets.
func condense(events io.Reader, w io.Writer, passed, skipped map[string]bool) {
	open := map[string]map[string][]string{} // the output of the running tests, by package and test
	for lines := bufio.NewReader(events); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return // the exit status of go test reports a stream that is cut off
		}
		var e event
		if json.Unmarshal(line, &e) != nil {
			e = event{Output: string(line)}
		}
		if open[e.Package] == nil {
			open[e.Package] = map[string][]string{}
		}
		switch tests := open[e.Package]; {
		case e.Output == "PASS\n", strings.HasPrefix(e.Output, "=== "):
		case e.Package == "": // the compiler
			fmt.Fprint(w, e.Output)
		case e.Action == "output":
			tests[e.Test] = append(tests[e.Test], e.Output)
		case e.Action != "pass" && e.Action != "fail" && e.Action != "skip":
		case e.Test == "":
			printPackage(w, tests, e.Action == "fail")
		default:
			if e.Action == "fail" {
				fmt.Fprint(w, strings.Join(tests[e.Test], ""))
			} else if e.Elapsed >= slowSeconds {
				fmt.Fprintf(w, "    %4.0fs %s %s\n", e.Elapsed, path.Base(e.Package), e.Test)
			}
			passed[e.Test] = passed[e.Test] || e.Action == "pass"
			skipped[e.Test] = skipped[e.Test] || e.Action == "skip"
			delete(tests, e.Test)
		}
	}
}

// printPackage prints the last line of a package. After a failure it prints all remaining output, such as that of a panic or a time-out.
func printPackage(w io.Writer, tests map[string][]string, failed bool) {
	own := tests[""]
	if !failed {
		own = own[max(0, len(own)-1):]
	}
	for name, output := range tests {
		if failed && name != "" {
			fmt.Fprintf(w, "--- %s has not ended\n%s", name, strings.Join(output, ""))
		}
	}
	fmt.Fprint(w, strings.Join(own, ""))
}
