package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// roles makes this program Pawl's worker in Go.
func roles() spawn.Roles { return spawn.Roles{"worker": work} }

func goWorker(ctx context.Context) program {
	return func(url string) *exec.Cmd { return spawn.Command(ctx, "worker", url) }
}

// programs returns the workers of a language. It builds into dir, and installs DBOS.
func programs(ctx context.Context, language, dir string) (pawl, dbos program, err error) {
	root, err := spawn.Root()
	if err != nil {
		return nil, nil, fmt.Errorf("the benchmark runs in a checkout of Pawl: %w", err)
	}
	command := func(name, argument string, env ...string) program {
		return func(url string) *exec.Cmd {
			cmd := exec.CommandContext(ctx, name, argument, url)
			cmd.Env = append(os.Environ(), env...)
			return cmd
		}
	}
	switch language {
	case "go":
		path := filepath.Join(dir, "dbos")
		if out, err := exec.CommandContext(ctx, "go", "build", "-C", filepath.Join(root, "bench", "dbos"), "-o", path).CombinedOutput(); err != nil {
			return nil, nil, fmt.Errorf("build bench/dbos: %w\n%s", err, out)
		}
		return goWorker(ctx), command(path, "--worker"), nil
	case "python":
		sources := filepath.Join(root, "bench", "languages")
		engine, err := spawn.Pawl(ctx, dir)
		if err != nil {
			return nil, nil, err
		}
		packages, err := spawn.PIP(ctx, sources)
		return command("python3", filepath.Join(sources, "worker_with_pawl.py"), "PAWL_BIN="+engine, spawn.PythonPath(root)),
			command("python3", filepath.Join(sources, "worker_with_dbos.py"), "PYTHONPATH="+packages), err
	}
	return nil, nil, fmt.Errorf("--language %s: must be go or python", language)
}
