package tape

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAnOutageIsNoSlowCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		l := &Log{cfg: Config{Lease: DefaultLease, Logger: slog.New(slog.NewTextHandler(&log, nil))}}
		commit := func(takes time.Duration, frames int) {
			made := time.Now()
			time.Sleep(takes)
			for range frames {
				l.warnIfSlow(made)
			}
		}
		commit(2*time.Minute, 3)
		commit(time.Millisecond, 1)
		commit(2*time.Minute, 1)
		if log.Len() > 0 {
			t.Errorf("after two outages the log says %s", &log)
		}
		if commit(time.Second, 1); !strings.Contains(log.String(), "lease=4s") {
			t.Errorf("after two slow commits in a row the log says %q", &log)
		}
	})
}
