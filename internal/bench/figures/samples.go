package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// leastRuns is the number of runs of a median with a range.
const leastRuns = 3

// samples holds the figures of all runs, by the keys of the rows.
type samples map[string]figure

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
		rounds, _ := report["round_figures"].([]any)
		for _, entry := range rounds {
			figure, _ := entry.(map[string]any)
			s.add(figure, variant, fmt.Sprint(figure["job"]), fmt.Sprint(figure["system"]))
		}
	}
	return nil
}

// add notes the members of an object that are numbers. It ignores anything else.
func (s samples) add(object any, parts ...string) {
	key := strings.TrimPrefix(strings.Join(parts, " / "), " / ")
	members, _ := object.(map[string]any)
	for measure, member := range members {
		if v, ok := member.(float64); ok {
			if s[key] == nil {
				s[key] = figure{}
			}
			s[key][measure] = append(s[key][measure], v)
		}
	}
}

// shownBy returns the measures that a table shows, if each has the least number of runs. Each row must have such a measure.
func (s samples) shownBy(t *table, least int) (samples, error) {
	shown := samples{}
	for _, r := range t.rows {
		f := figure{}
		for _, c := range slices.Concat(t.columns, t.details) {
			if values := s[r.key][c.measure]; len(values) >= least {
				f[c.measure] = values
			}
		}
		if shown[r.key] = f; len(f) == 0 {
			return nil, fmt.Errorf("the reports have no figure of %d runs for %q", least, r.key)
		}
	}
	return shown, nil
}
