package ring

import (
	"cmp"
	"slices"
	"time"
)

// Span describes a table of the journal.
type Span struct {
	First, Next int64 // the place of its oldest frame, and the place behind its newest frame; equal if it has no frame
	Size        int64 // bytes on the disk
}

func (s Span) isEmpty() bool { return s.First == s.Next }

// Log plans the ring of the journal. Its zero value is ready.
type Log struct{ graces graces }

// LogPlan is the work of one pass.
type LogPlan struct {
	Open     int   // the table for the next frames
	Truncate []int // in this order, up to the first failure, so that the log never has a hole
	Delete   bool  // the oldest frames alternate between two tables, so they have to be deleted as rows
	Waits    bool  // a table is in its grace, or has yet to be truncated
}

// Plan returns the work for the tables, if the frames before a place are garbage.
func (l *Log) Plan(tables [Tables + 1]Span, open int, before int64, now time.Time) LogPlan {
	plan := LogPlan{Open: open}
	var used []int
	var total int64
	for n, t := range tables {
		if total += t.Size; !t.isEmpty() {
			used = append(used, n)
		} else if l.graces.isOver(n, n != open && t.Size >= leastTruncated, now) { // deleted rows have left their space
			plan.Truncate = append(plan.Truncate, n)
		}
	}
	slices.SortFunc(used, func(a, b int) int { return cmp.Compare(tables[a].First, tables[b].First) })
	isOldest := true
	for i, n := range used {
		t := tables[n]
		alternates := i+1 < len(used) && tables[used[i+1]].First < t.Next
		plan.Delete = plan.Delete || isOldest && alternates
		if isOldest = l.graces.isOver(n, t.Next <= before && !alternates, now) && isOldest; isOldest {
			plan.Truncate = append(plan.Truncate, n)
		}
	}
	plan.Waits = l.graces != graces{}
	if open == Parent || isFull(tables[open].Size, total) {
		plan.Open = cmp.Or(nextEmpty(tables, open), open)
	}
	if plan.Open != open {
		plan.Truncate = slices.DeleteFunc(plan.Truncate, func(n int) bool { return n == plan.Open })
	}
	return plan
}

// nextEmpty returns the next table of the ring that has no frame, or 0. An open table has to begin empty, since a writer
// takes the end of that table for the end of the log.
func nextEmpty(tables [Tables + 1]Span, open int) int {
	for i := range Tables {
		if n := (open+i)%Tables + 1; n != open && tables[n].isEmpty() {
			return n
		}
	}
	return 0
}
