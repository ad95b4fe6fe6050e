package ring

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

const fileBytes = 4 << 20

// site is a ring of files on virtual time. A move logs a byte twice, and a deletion once.
type site struct {
	ring  Files
	ends  [Tables + 1][]time.Time // of the files in each table
	sizes [Tables + 1]int64       // only TRUNCATE lowers them
	now   time.Time

	written, upkeep, peakLive, peakSize int64
}

func (s *site) add(table int, end time.Time) {
	s.ends[table] = append(s.ends[table], end)
	s.sizes[table] = max(s.sizes[table], int64(len(s.ends[table]))*fileBytes)
}

func (s *site) usage() (tables [Tables + 1]Usage) {
	var live, size int64
	for n, ends := range s.ends {
		tables[n].Size = s.sizes[n]
		for _, end := range ends {
			if end.After(s.now) {
				tables[n].Live += fileBytes
			} else {
				tables[n].Garbage += fileBytes
			}
		}
		live, size = live+tables[n].Live, size+s.sizes[n]
	}
	s.peakLive, s.peakSize = max(s.peakLive, live), max(s.peakSize, size)
	return tables
}

func (s *site) pass(t *testing.T, isLocked bool) (open int) {
	tables := s.usage()
	plan := s.ring.Plan(tables, s.now)
	for _, n := range plan.Truncate {
		if slices.ContainsFunc(s.ends[n], func(end time.Time) bool { return s.now.Sub(end) < Grace }) {
			t.Fatalf("table %d is truncated within the grace of a file", n)
		}
		if !isLocked {
			s.ends[n], s.sizes[n] = nil, 0
		}
	}
	for _, n := range plan.Move {
		ends := s.ends[n]
		s.ends[n] = nil
		for _, end := range ends {
			if end.After(s.now) {
				s.add(plan.MoveTo, end)
				s.upkeep += 2 * fileBytes
			} else {
				s.ends[n] = append(s.ends[n], end)
			}
		}
	}
	if n := plan.Delete; n != 0 {
		s.ends[n] = slices.DeleteFunc(s.ends[n], func(end time.Time) bool { return !end.After(s.now) })
		s.upkeep += tables[n].Garbage
	}
	return plan.Open
}

// Deleting every file as rows would log 1.0 of the written bytes.
func TestTheCostOfFreeingFiles(t *testing.T) {
	const keep, passes = 2000 * time.Second, 6000
	r := rand.New(rand.NewPCG(1, 2))
	mostly := func(share float64, usual, other time.Duration) func() time.Duration {
		return func() time.Duration {
			if r.Float64() < share {
				return time.Duration(r.Float64() * 2 * float64(usual))
			}
			return time.Duration(r.Float64() * 2 * float64(other))
		}
	}
	for _, c := range []struct {
		name             string
		life             func() time.Duration
		inParent         int  // files of an earlier release
		dumps            bool // the tables are locked for a tenth of the time, and the leader changes every minute
		mostWAL, mostUse float64
	}{
		{"one Keep", func() time.Duration { return keep }, 0, false, 0, 1.4},
		{"a store that only grows", func() time.Duration { return 100 * keep }, 0, false, 0, 1},
		{"compactions", mostly(0.9, keep/100, keep), 0, false, 0.3, 2.4},
		{"any lifetime", mostly(1, keep, 0), 0, false, 0.75, 2.1},
		{"after an upgrade", func() time.Duration { return keep }, 1000, false, 0.15, 2.1},
		{"dumps and takeovers", func() time.Duration { return keep }, 0, true, 0, 1.4},
	} {
		s := &site{now: time.Unix(0, 0)}
		for i := range c.inParent {
			s.add(Parent, s.now.Add(time.Duration(i)*2*time.Second))
		}
		for i := range passes {
			open := s.pass(t, c.dumps && i%2000 >= 1800)
			if s.add(open, s.now.Add(c.life())); c.dumps && i%30 == 0 {
				s.ring = Files{}
				s.ring.Continue(open)
			}
			s.now, s.written = s.now.Add(2*time.Second), s.written+fileBytes
		}
		wal, use := float64(s.upkeep)/float64(s.written), float64(s.peakSize)/float64(s.peakLive)
		t.Logf("%s: freeing logs %.2f of the written bytes, and the tables take up to %.2f times the live bytes", c.name, wal, use)
		if wal > c.mostWAL || use > c.mostUse || s.sizes[Parent] > 0 {
			t.Errorf("%s: want at most %.2f and %.2f, and an empty parent; it has %d bytes", c.name, c.mostWAL, c.mostUse, s.sizes[Parent])
		}
	}
}
