package peer

import (
	"context"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// keptBuild builds a module below bench into the folder bin of the checkout, where a later run need not link it again.
func keptBuild(ctx context.Context, module string) (string, error) {
	bench, err := benchDir()
	if err != nil {
		return "", err
	}
	path := filepath.Join(filepath.Dir(bench), "bin", "peers", strings.ReplaceAll(module, "/", "-"))
	return path, build(ctx, module, path)
}

// Temporal builds Temporal's worker and server, and returns the worker with some flags. The first build takes minutes.
func Temporal(ctx context.Context, flags ...string) (Program, error) {
	server, err := keptBuild(ctx, "temporal/server")
	if err != nil {
		return nil, err
	}
	worker, err := keptBuild(ctx, "temporal")
	return program(ctx, nil, worker, append(flags, server)...), err
}

// Restate installs Restate's server with npm, and builds its worker. Both run in a network namespace with only loopback.
func Restate(ctx context.Context) (Program, error) {
	bench, err := benchDir()
	if err != nil {
		return nil, err
	}
	packages := filepath.Join(bench, "languages")
	if err := spawn.NPM(ctx, packages); err != nil {
		return nil, err
	}
	platform := runtime.GOOS + "-" + strings.Replace(runtime.GOARCH, "amd64", "x64", 1)
	server := filepath.Join(packages, "node_modules", "@restatedev", "restate-server-"+platform, "bin", "restate-server")
	worker, err := keptBuild(ctx, "restate")
	if err != nil {
		return nil, err
	}
	command, err := WithoutNetwork(ctx, worker, server)
	if err != nil {
		return nil, err
	}
	return program(ctx, nil, command[0], command[1:]...), nil
}
