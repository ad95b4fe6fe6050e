package engine

import (
	"strings"
	"testing"
	"time"
)

func TestLossWarnsForAWeekAndStaysListed(t *testing.T) {
	at := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	for days, want := range map[int]Level{6: Warning, 8: Fine} {
		if f := ExamineLosses([]Loss{{at, "the cause"}}, at.AddDate(0, 0, days)); f.Level != want || !strings.Contains(f.Says, "the cause") {
			t.Errorf("after %d days: %+v", days, f)
		}
	}
}
