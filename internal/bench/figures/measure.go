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

// measure builds the programs of a table into bin, and runs its command. A quick measurement is one short run, whose figures mean nothing.
func measure(ctx context.Context, t *table, quick bool) (result, error) {
	words := strings.Fields(t.command)
	if err := build(ctx, words); err != nil {
		return result{}, err
	}
	runs, least := max(t.runs, 1), t.leastRuns()
	if quick {
		runs, least, words = 1, 1, append(words, strings.Fields(t.quick)...)
	} else {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, t.patience(), fmt.Errorf("no result after %v", t.patience()))
		defer cancel()
	}
	measured := result{origin: origin{Machine: machine()}, Method: t.method()}
	taken, err := sample(ctx, words, t.variants, runs)
	if err == nil {
		measured.Figures, err = taken.shownBy(t, least)
	}
	return measured, err
}

// sample runs the variants of a command in turns.
func sample(ctx context.Context, words, variants []string, runs int) (samples, error) {
	if variants == nil {
		variants = []string{""}
	}
	taken := samples{}
	for range runs {
		for _, variant := range variants {
			out, err := run(ctx, slices.Concat(words, strings.Fields(variant))...)
			if err != nil {
				return nil, err
			}
			if err := taken.read(variant, out); err != nil {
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
