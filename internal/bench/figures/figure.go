package main

import (
	"slices"
	"strconv"
	"strings"
)

// figure holds the value of each run, by measure.
type figure map[string][]float64

// show returns the median of a measure, or "" if the figure lacks the measure.
func (f figure) show(c column) string {
	if len(f[c.measure]) == 0 {
		return ""
	}
	v := median(f[c.measure])
	size, name := unit(c.measure, v)
	return digits(v/size) + name
}

// showWithRange adds the lowest and the highest run to show, in the unit of the median.
func (f figure) showWithRange(c column) string {
	values := f[c.measure]
	if len(values) < leastRuns {
		return f.show(c)
	}
	size, _ := unit(c.measure, median(values))
	return f.show(c) + " (" + digits(slices.Min(values)/size) + "–" + digits(slices.Max(values)/size) + ")"
}

func median(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

// unit returns the unit in which a value is shown. The name of the measure has the unit of the value.
func unit(measure string, v float64) (size float64, name string) {
	words := strings.Split(measure, "_")
	has := func(word string) bool { return slices.Contains(words, word) }
	switch {
	case has("us") && v < 1:
		return 1e-3, " ns"
	case has("us") && v < 1e3:
		return 1, " us"
	case has("us") && v < 1e6:
		return 1e3, " ms"
	case has("us"):
		return 1e6, " s"
	case has("mib"):
		return 1, " MiB"
	case has("ratio"), has("to"):
		return 1, " x"
	case has("bytes"):
		return 1, " B"
	case v >= 1e6:
		return 1e6, " million"
	}
	return 1, ""
}

// digits rounds to three digits, and puts commas between thousands.
func digits(v float64) string {
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'e', 2, 64), 64) // it is a number
	s := strconv.FormatFloat(v, 'f', -1, 64)
	for i := len(s) - 3; i > 0 && v >= 1000; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}
