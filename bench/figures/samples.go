package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// leastRuns is the number of runs without which a figure is not published.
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
		written, _ := report["bytes_per_op"].(map[string]any) // by side
		for list, side := range map[string]string{"round_figures": "system", "round_ratios": "against"} {
			entries, _ := report[list].([]any)
			for _, entry := range entries {
				figure, _ := entry.(map[string]any)
				key := []string{variant, fmt.Sprint(figure["job"]), fmt.Sprint(figure[side])}
				s.add(figure, key...)
				if list == "round_figures" {
					s.add(cpuParts(figure), key...)
					s.add(written[key[2]], key...)
					delete(written, key[2]) // a report has one value, however many rounds it has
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
