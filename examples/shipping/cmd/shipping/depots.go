package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/examples/shipping"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// foreignDepots returns the command of a replica of depots that is not in Go.
type foreignDepots func(name string) []string

// languages are those of the depots besides Go, by their directory.
var languages = map[string]struct {
	title   string
	compile func(ctx context.Context, dir string) (foreignDepots, error)
}{"typescript": {"TypeScript", compileTypeScript}, "java": {"Java", compileJava}}

// world holds the constants that the depots need.
var world = map[string]any{
	"ports": shipping.Ports, "ships": shipping.Ships, "containers": shipping.Containers,
	"capacity": shipping.Capacity, "usualLoad": shipping.UsualLoad, "maintenanceDays": shipping.MaintenanceDays,
}

func compileDepots(ctx context.Context, language string) (foreignDepots, error) {
	l, known := languages[language]
	if !known {
		return nil, fmt.Errorf("--depots: %q is not one of go, typescript, java", language)
	}
	root, err := spawn.Root()
	if err != nil {
		return nil, err
	}
	return l.compile(ctx, filepath.Join(root, "examples", "shipping", language))
}

func compileTypeScript(ctx context.Context, dir string) (foreignDepots, error) {
	sdk, err := spawn.TypeScript(ctx, dir)
	if err != nil {
		return nil, err
	}
	if out, err := exec.CommandContext(ctx, "node", filepath.Join(sdk, "node_modules", "typescript", "bin", "tsc"), "-p", dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("compile %s: %w\n%s", dir, err, out)
	}
	constants, err := json.Marshal(world)
	return func(name string) []string {
		return []string{"node", filepath.Join(dir, "node_modules", ".built", "depots.mjs"), name, string(constants)}
	}, err
}

func compileJava(ctx context.Context, dir string) (foreignDepots, error) {
	java, err := spawn.JavaCommand(ctx, dir)
	for property, value := range world {
		if names, ok := value.([]string); ok {
			value = strings.Join(names, ",")
		}
		java = append(java, fmt.Sprintf("-D%s=%v", property, value))
	}
	return func(name string) []string { return slices.Concat(java, []string{"-Dhost=" + name, "Depots"}) }, err
}
