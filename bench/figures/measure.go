package main

import (
	"bytes"
	"context"
	"encoding/json"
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

// samples holds the values of all runs, by key and measure.
type samples map[string]map[string][]float64

// measure builds the programs of a table into bin, and runs its command.
func (t *table) measure(ctx context.Context, quick bool) (result, error) {
	words := strings.Fields(t.command)
	if err := build(ctx, words); err != nil {
		return result{}, err
	}
	r := result{Machine: machine(), Method: "`" + strings.Replace(t.command, " --json", "", 1) + "`"}
	runs, variants, taken := max(t.runs, 1), t.variants, samples{}
	if quick {
		runs, words = 1, append(words, strings.Fields(t.quick)...)
	}
	if runs > 1 {
		r.Method += fmt.Sprintf(", medians of %d runs", runs)
	}
	if variants == nil {
		variants = []string{""}
	}
	for range runs {
		for _, variant := range variants {
			out, err := run(ctx, slices.Concat(words, strings.Fields(variant))...)
			if err == nil {
				err = taken.read(variant, out)
			}
			if err != nil {
				return r, err
			}
		}
	}
	var err error
	r.Figures, err = t.medians(taken)
	return r, err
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

// read adds the numbers of the JSON objects that a variant of a command has printed.
func (s samples) read(variant string, out []byte) error {
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var report map[string]any
		if err := d.Decode(&report); err != nil {
			return fmt.Errorf("read the report: %w", err)
		}
		s.add(report, variant)
		for name, member := range report {
			s.add(member, variant, name)
		}
		written, _ := report["bytes_per_op"].(map[string]any) // by side
		for list, side := range map[string]string{"figures": "system", "ratios": "against"} {
			entries, _ := report[list].([]any)
			for _, entry := range entries {
				figure, _ := entry.(map[string]any)
				key := []string{variant, fmt.Sprint(figure["job"]), fmt.Sprint(figure[side])}
				s.add(figure, key...)
				if list == "figures" {
					s.add(cpuParts(figure), key...)
					s.add(written[key[2]], key...)
				}
			}
		}
	}
	return nil
}

// cpuParts returns the processor time of each process of a figure, as measures such as "cpu_us_of_server".
func cpuParts(figure map[string]any) map[string]any {
	parts, _ := figure["cpu_us_per_op_of"].(map[string]any)
	measures := map[string]any{}
	for name, part := range parts {
		measures["cpu_us_of_"+name] = part
	}
	return measures
}

// add notes the members of an object that are numbers. It ignores anything else.
func (s samples) add(object any, parts ...string) {
	key := strings.TrimPrefix(strings.Join(parts, " / "), " / ")
	members, _ := object.(map[string]any)
	for measure, member := range members {
		if v, ok := member.(float64); ok {
			if s[key] == nil {
				s[key] = map[string][]float64{}
			}
			s[key][measure] = append(s[key][measure], v)
		}
	}
}

// medians returns the figures that the table shows. Each row must have one.
func (t *table) medians(taken samples) (map[string]figure, error) {
	figures := map[string]figure{}
	for _, r := range t.rows {
		f := figure{}
		for _, c := range t.columns {
			if values := slices.Sorted(slices.Values(taken[r.key][c.measure])); len(values) > 0 {
				f[c.measure] = values[len(values)/2]
			}
		}
		if figures[r.key] = f; len(f) == 0 {
			return nil, fmt.Errorf("the report has no figure for %q", r.key)
		}
	}
	return figures, nil
}
