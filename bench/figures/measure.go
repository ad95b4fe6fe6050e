package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// stopPatience is the time in which a benchmark may end its servers after a signal.
const stopPatience = 5 * time.Second

// runner runs the commands of tables.
type runner struct {
	quick   bool              // one short run, whose figures mean nothing
	outputs map[string][]byte // by run and command: tables with the same command show the same runs
}

// measure builds the programs of a table into bin, and runs its command.
func (r runner) measure(ctx context.Context, t *table) (result, error) {
	words := strings.Fields(t.command)
	if err := build(ctx, words); err != nil {
		return result{}, err
	}
	runs, least := max(t.runs, 1), leastRuns
	if r.quick {
		runs, least, words = 1, 1, append(words, strings.Fields(t.quick)...)
	} else {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, t.patience(), fmt.Errorf("no result after %v", t.patience()))
		defer cancel()
	}
	measured := result{origin: origin{Machine: machine()}, Method: "`" + strings.Replace(t.command, " --json", "", 1) + "`"}
	if runs > 1 {
		measured.Method += fmt.Sprintf(", %d times", runs)
	}
	taken, err := r.sample(ctx, words, t.variants, runs)
	if err == nil {
		measured.Figures, err = taken.shownBy(t, least)
	}
	return measured, err
}

// sample runs the variants of a command in turns.
func (r runner) sample(ctx context.Context, words, variants []string, runs int) (_ samples, err error) {
	if variants == nil {
		variants = []string{""}
	}
	taken := samples{}
	for n := range runs {
		for _, variant := range variants {
			command := slices.Concat(words, strings.Fields(variant))
			key := fmt.Sprint(n, command)
			if r.outputs[key] == nil {
				if r.outputs[key], err = run(ctx, command...); err != nil {
					return nil, err
				}
			}
			if err := taken.read(variant, r.outputs[key]); err != nil {
				return nil, err
			}
		}
	}
	return taken, nil
}

// build compiles pawl, and the program below bench that a command begins with. It puts their paths into the command.
func build(ctx context.Context, words []string) error {
	sources := map[string]string{"pawl": "cmd/pawl"}
	if _, err := os.Stat(filepath.Join(words[0], "main.go")); err == nil {
		sources[words[0]] = words[0]
	}
	for i, word := range words {
		if source, ok := sources[word]; ok {
			program, err := filepath.Abs(filepath.Join("bin", "figures", filepath.Base(source)))
			if err == nil {
				_, err = run(ctx, "go", "build", "-C", source, "-buildvcs=false", "-o", program, ".")
			}
			if err != nil {
				return err
			}
			words[i] = program
		}
	}
	return nil
}

func run(ctx context.Context, words ...string) ([]byte, error) {
	var log bytes.Buffer
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Stderr, cmd.WaitDelay = &log, stopPatience
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	out, err := cmd.Output()
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case err != nil:
		return nil, fmt.Errorf("%s: %w\n%s", strings.Join(words, " "), err, &log)
	}
	return out, nil
}
