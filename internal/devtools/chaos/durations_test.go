package chaos

import (
	"testing"
	"time"
)

func TestDurationsOfAPlan(t *testing.T) {
	if p, err := parse(small + "\npause: 2 min\ntimeout: 1d\n"); err != nil || p.Pause != 2*time.Minute || p.Timeout != 24*time.Hour {
		t.Errorf("%+v, %v", p, err)
	}
}
