package tape

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

// DefaultLease is that of a Config without one.
const DefaultLease = 700 * time.Millisecond

// SlowAdvice returns the remedy for commits that take so long. A lease runs from the sending of a frame, so it has
// to outlast that commit and the next one.
func SlowAdvice(commit time.Duration) string {
	return fmt.Sprintf("check the disk, the replicas and the network of the servers, or add lease=%v to the URL of all processes", (3*commit).Truncate(time.Second)+time.Second)
}

// warnIfSlow logs, once a minute, that two commits in a row have outlasted the lease. One slow commit is an outage, against which no
// lease helps. Made is when the frame was handed to the tape. mu is held.
func (l *Log) warnIfSlow(made time.Time) {
	if made.Before(l.lastCommit.ended) { // the frame has waited together with the one before
		return
	}
	before := l.lastCommit.took
	l.lastCommit.ended, l.lastCommit.took = time.Now(), time.Since(made)
	l.commits.note(l.lastCommit.took)
	took := min(before, l.lastCommit.took)
	if took < l.cfg.Lease || time.Since(l.warnedSlow) < time.Minute {
		return
	}
	l.warnedSlow = time.Now()
	l.cfg.Logger.Warn("a commit took longer than the leader's lease, and callers get no answers while commits are so slow",
		"commit", took.Round(time.Millisecond), "lease", l.cfg.Lease, "remedy", SlowAdvice(took))
}

// commitTimes has the durations of the newest commits.
type commitTimes struct {
	took     [8]time.Duration
	n        int
	shortest atomic.Int64
}

func (c *commitTimes) note(took time.Duration) {
	c.took[c.n%len(c.took)] = took
	c.n++
	c.shortest.Store(int64(slices.Min(c.took[:min(c.n, len(c.took))])))
}

// CommitTime returns the shortest duration of the newest commits of this process, which a busy processor has delayed least. It takes no lock.
func (l *Log) CommitTime() time.Duration { return time.Duration(l.commits.shortest.Load()) }

// rhythm has the times between the newest frames, by the clock of their leader. An idle leader sends a frame every
// Config.Sign, or when the last one is committed, so a longer time is that of a commit.
type rhythm struct {
	tenure core.Tenure
	made   time.Time
	gaps   [9]time.Duration
	n      int
}

func (r *rhythm) note(f frame) {
	if f.Tenure == r.tenure {
		r.gaps[r.n%len(r.gaps)] = f.made.Sub(r.made)
		r.n++
	}
	r.tenure, r.made = f.Tenure, f.made
}

// Interval returns the median time between the newest frames that were read, which bounds the time of a commit; 0
// if too few were read.
func (l *Log) Interval() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := min(l.rhythm.n, len(l.rhythm.gaps))
	if n == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(l.rhythm.gaps[:n]))[(n-1)/2]
}
