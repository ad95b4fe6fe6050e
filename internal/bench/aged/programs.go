package main

import (
	"context"
	"fmt"
	"os/exec"

	"github.com/pawl-go/pawl/internal/bench/internal/peer"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// roles makes this program Pawl's worker in Go.
func roles() spawn.Roles { return spawn.Roles{"worker": work} }

func goWorker(ctx context.Context) program {
	return func(url string) *exec.Cmd { return spawn.Command(ctx, "worker", url) }
}

// programs returns the workers of a language. It builds into dir, and installs DBOS.
func programs(ctx context.Context, language, dir string) (pawl, dbos program, err error) {
	switch language {
	case "go":
		dbos, err = peer.Go(ctx, dir, "--worker")
		return goWorker(ctx), dbos, err
	case "python":
		return peer.Python(ctx, dir, "worker")
	}
	return nil, nil, fmt.Errorf("--language %s: must be go or python", language)
}
