// Package peer finds and builds the worker programs of the benchmarks that compare Pawl with other systems. It needs a checkout of Pawl.
package peer

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Program returns the command of a worker with its last argument.
type Program func(argument string) *exec.Cmd

func program(ctx context.Context, env []string, name string, args ...string) Program {
	return func(argument string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, name, args...)
		cmd.Args, cmd.Env = append(cmd.Args, argument), append(os.Environ(), env...)
		return cmd
	}
}

func benchDir() (string, error) {
	root, err := spawn.Root()
	if err != nil {
		return "", fmt.Errorf("the benchmark runs in a checkout of Pawl: %w", err)
	}
	return filepath.Join(root, "internal", "bench"), nil
}

// build compiles the program of a module below bench.
func build(ctx context.Context, module, path string) error {
	bench, err := benchDir()
	if err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, "go", "build", "-C", filepath.Join(bench, module), "-buildvcs=false", "-o", path).CombinedOutput(); err != nil {
		return fmt.Errorf("build internal/bench/%s: %w\n%s", module, err, out)
	}
	return nil
}

// Go builds internal/bench/dbos into dir, and returns that program with its first arguments.
func Go(ctx context.Context, dir string, args ...string) (Program, error) {
	path := filepath.Join(dir, "dbos")
	return program(ctx, nil, path, args...), build(ctx, "dbos", path)
}

// Python returns the programs NAME_with_pawl.py and NAME_with_dbos.py of internal/bench/languages. It builds the engine into dir, and installs DBOS.
func Python(ctx context.Context, dir, name string) (pawl, dbos Program, err error) {
	bench, err := benchDir()
	if err != nil {
		return nil, nil, err
	}
	sources := filepath.Join(bench, "languages")
	engine, err := spawn.Pawl(ctx, dir)
	if err != nil {
		return nil, nil, err
	}
	packages, err := spawn.PIP(ctx, sources)
	return program(ctx, []string{"PAWL_BIN=" + engine, spawn.PythonPath(filepath.Join(bench, "..", ".."))}, "python3", filepath.Join(sources, name+"_with_pawl.py")),
		program(ctx, []string{"PYTHONPATH=" + packages}, "python3", filepath.Join(sources, name+"_with_dbos.py")), err
}
