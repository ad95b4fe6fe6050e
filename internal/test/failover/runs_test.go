package main

import (
	"slices"
	"testing"
)

// TestCountRuns: only the earlier death of its worker, or a long outage, excuses a repetition.
func TestCountRuns(t *testing.T) {
	c := countRuns("1 once\n1 same\n1 same\n1 early\n2 early\n1 moved\n1 killed\n2 moved\n2 killed\n3 long\n0 outage\n3 long\n3 long\n")
	if c.steps != 5 || c.expired != 1 || c.moved != 1 || !slices.Equal(c.repeated, []string{"same", "early", "long"}) {
		t.Errorf("%+v", c)
	}
}
