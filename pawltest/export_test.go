package pawltest

import (
	"fmt"
	"testing"
)

// Find is Explore, but returns the report of the first failure instead of failing
// the test, and the number of schedules run.
func Find(t *testing.T, scenario func(*World), opts ...Option) (report, schedule string, tried int) {
	t.Helper()
	cfg, err := newConfig(opts, false)
	if err != nil {
		t.Fatal(err)
	}
	e := newExplorer(t, cfg, scenario)
	w := e.explore()
	t.Log(e.tally())
	if w == nil {
		return "", "", e.total()
	}
	return w.report(), w.plan.String(), e.total()
}

// Replay runs one schedule, and returns its timeline and report.
func Replay(t *testing.T, schedule string, scenario func(*World), opts ...Option) (timeline, report string) {
	t.Helper()
	cfg, err := newConfig(opts, false)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseSchedule(schedule)
	if err != nil {
		t.Fatal(err)
	}
	w := play(t, cfg, s, scenario)
	if w.Failed() {
		report = w.report()
	}
	return w.Timeline(), report
}

// SchedulesOf returns the schedules with one failure more than the given one.
func SchedulesOf(t *testing.T, schedule string, scenario func(*World), opts ...Option) []string {
	t.Helper()
	cfg, err := newConfig(opts, false)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parseSchedule(schedule)
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for _, more := range play(t, cfg, s, scenario).more() {
		list = append(list, more.String())
	}
	return list
}

// CheckOptions returns the error of invalid options.
func CheckOptions(opts ...Option) error {
	_, err := newConfig(opts, false)
	return err
}

// CheckSchedule reads a schedule and writes it again.
func CheckSchedule(text string) error {
	s, err := parseSchedule(text)
	if err == nil && s.String() != text {
		return fmt.Errorf("%q becomes %q", text, s)
	}
	return err
}

// Summary is Explore, but returns what that would print.
func Summary(t *testing.T, scenario func(*World), opts ...Option) (text string, failed bool) {
	cfg, _ := newConfig(opts, false)
	cfg.explores = true
	e := newExplorer(t, cfg, scenario)
	if w := e.explore(); w != nil {
		return w.report(), true
	}
	return e.tally(), false
}
