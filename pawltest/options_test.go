package pawltest

import (
	"testing"
	"time"
)

func TestOnlyTheCountBoundsOurOwnExplorations(t *testing.T) {
	afterAnHour := func(opts ...Option) int {
		cfg, err := newConfig(append(opts, Schedules(3)), false)
		if err != nil {
			t.Fatal(err)
		}
		e := newExplorer(t, cfg, func(*World) {})
		e.began = e.began.Add(-time.Hour)
		if _, bad := e.layer([]schedule{{seed: 1}, {seed: 2}, {seed: 3}, {seed: 4}}); bad != nil {
			t.Fatal(bad.report())
		}
		return e.total()
	}
	if byDefault, within := afterAnHour(), afterAnHour(Within(time.Minute)); byDefault != 3 || within != 0 {
		t.Errorf("%d schedules have run by default, and %d with Within; want 3 and 0", byDefault, within)
	}
}
