package ring

import (
	"slices"
	"time"
)

// Usage describes a table with the chunks of files, in bytes.
type Usage struct {
	Live    int64 // of the files that exist
	Garbage int64 // of the files that have ended
	Size    int64 // on the disk, with the space of deleted rows
}

const (
	// leastTruncated is the size below which a table is not worth an exclusive lock.
	leastTruncated = 8 << 20
	// leastAllowance is the space that a ring may waste, on top of a third of its live bytes.
	leastAllowance = 4 * leastFull
)

// IsDead reports whether the table will be truncated unless it gets a file.
func (u Usage) IsDead() bool { return u.Live == 0 && u.Size >= leastTruncated }

func (u Usage) rows() int64 { return u.Live + u.Garbage }

// gainOfMove is 0 if a move of the live files would log more than a deletion of the garbage. A move logs each byte twice,
// as a deletion and as an insert.
func (u Usage) gainOfMove() float64 {
	if u.Live == 0 || u.Garbage < max(2*u.Live, leastTruncated) {
		return 0
	}
	return float64(u.Garbage) / float64(u.Live)
}

// gainOfDeletion prefers a table with many live bytes beside its garbage, since the other tables are truncated sooner.
func (u Usage) gainOfDeletion() float64 { return float64(u.Garbage) * float64(u.Live) }

// isMostlyUnused is the condition for moving the files out of the Parent, whose free space no new file takes.
func (u Usage) isMostlyUnused() bool { return u.Live > 0 && u.Size >= max(3*u.Live, leastTruncated) }

// Files plans a ring with one kind of files. Its zero value is ready.
type Files struct {
	fresh  opening // takes new files
	old    opening // takes moved files, which would otherwise be moved in every turn of the ring
	recent int     // has taken new files last
	graces graces
	last   [Tables + 1]Usage
}

// opening is an open table, with the bytes of the rows that it had when it was opened. Its table is 0 before the first use.
type opening struct {
	table int
	had   int64
}

// FilesPlan is the work of one pass. A table of 0 means none, except in Truncate and Move.
type FilesPlan struct {
	Open     int // the table for new files
	Truncate []int
	Move     []int // the tables whose live files are to move
	MoveTo   int
	Delete   int  // the table whose garbage is to be deleted as rows
	Waits    bool // a later pass has work, even if no file is written or ends
}

// Continue lets new files go into the table that an earlier leader has used last. If each leader opened another table, all
// tables would have files of all ages.
func (f *Files) Continue(table int) { f.fresh = opening{table: table} }

// Plan returns the work for the tables. The Parent belongs to all rings of files, so only one ring is told its usage.
func (f *Files) Plan(tables [Tables + 1]Usage, now time.Time) (plan FilesPlan) {
	isBlocked := false // as by pg_dump: further work would free nothing
	for n, t := range tables {
		if t != f.last[n] { // a file may have lived between two passes
			f.graces[n] = time.Time{}
		}
		if plan.Waits = plan.Waits || t.IsDead(); f.graces.isOver(n, t.IsDead(), now) {
			plan.Truncate = append(plan.Truncate, n)
			isBlocked = isBlocked || now.Sub(f.graces[n]) > 2*Grace
		}
	}
	f.last = tables
	for _, o := range []*opening{&f.fresh, &f.old} { // an open table may have been truncated
		o.had = min(o.had, tables[o.table].rows())
	}
	if next := f.following(f.fresh, false); next.table != f.fresh.table {
		f.fresh, f.recent = next, f.fresh.table
	}
	if plan.Open = f.fresh.table; isBlocked {
		return plan
	}
	if tables[Parent].isMostlyUnused() {
		plan.Move = append(plan.Move, Parent)
	}
	if f.hasTooMuchGarbage() {
		if n := f.best(Usage.gainOfMove); n != 0 {
			plan.Move = append(plan.Move, n)
		} else {
			plan.Delete = f.best(Usage.gainOfDeletion)
		}
	}
	if plan.Waits = plan.Waits || plan.Move != nil || plan.Delete != 0; plan.Move != nil {
		f.old = f.following(f.old, slices.Contains(plan.Move, f.old.table))
		plan.MoveTo = f.old.table
		plan.Move = slices.DeleteFunc(plan.Move, func(n int) bool { return n == plan.MoveTo })
	}
	return plan
}

// following returns the same opening until its table is full or must close, and then the table with the fewest rows. A store that
// grows has no empty table, and so adds to a table with old files. It adds twice as much then, so that few tables mix ages.
func (f *Files) following(o opening, mustClose bool) opening {
	var total int64
	best := 0
	for n := 1; n <= Tables; n++ {
		t := f.last[n]
		total += t.rows()
		isFree := !f.isOpen(n) && !t.IsDead()
		if isFree && (best == 0 || t.rows() < f.last[best].rows()) {
			best = n
		}
	}
	if f.last[best].rows() >= leastTruncated {
		total *= 2
	}
	hasRoom := o.table != 0 && !mustClose && !isFull(f.last[o.table].rows()-o.had, total)
	switch {
	case hasRoom, best == 0 && o.table != 0:
		return o
	case best == 0:
		best = 1
	}
	return opening{best, f.last[best].rows()}
}

func (f *Files) isOpen(n int) bool { return n == f.fresh.table || n == f.old.table }

// isSettled reports whether a table takes no new files, and its short-lived files have had the time to end.
func (f *Files) isSettled(n int) bool { return n != f.fresh.table && n != f.recent }

// hasTooMuchGarbage leaves out the tables that will be truncated without help.
func (f *Files) hasTooMuchGarbage() bool {
	var live, garbage int64
	for n := 1; n <= Tables; n++ {
		t := f.last[n]
		if live += t.Live; f.isSettled(n) && t.Live > 0 {
			garbage += t.Garbage
		}
	}
	return garbage > leastAllowance+live/3
}

// best returns the settled table with the highest gain, or 0 if no table has a gain.
func (f *Files) best(gain func(Usage) float64) (best int) {
	var highest float64
	for n := 1; n <= Tables; n++ {
		if g := gain(f.last[n]); g > highest && f.isSettled(n) {
			best, highest = n, g
		}
	}
	return best
}
