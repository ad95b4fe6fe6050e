// Package ring decides how a fixed number of tables take turns, so that PostgreSQL frees old data by TRUNCATE (decision 242).
//
// New rows go into the open table of a ring. A row that is no longer needed stays where it is, as garbage. A table is
// truncated when it has only garbage. [Log] plans that for the journal, whose frames end in their order, and [Files] for the
// files of the store, which end in any order. [Snapshots] delays a truncation for the readers of the database.
//
// The package is pure: it gets the sizes of the tables and the time, and returns a plan.
package ring

import "time"

const (
	// Tables is the number of tables in a ring. They are numbered from 1.
	Tables = 8
	// Parent is the number of the table from which the tables of a ring inherit. Releases up to 0.9 write only there.
	Parent = 0

	// Grace is the time for which a table has only garbage before it is truncated. [Snapshots] cannot see a replica,
	// where pg_dump takes its snapshot a moment before it locks the tables.
	Grace = 10 * time.Second

	// leastFull is the size below which a table stays open, so that a quiet application seldom truncates.
	leastFull = 32 << 20
)

// isFull reports whether an open table has its share of all bytes of its ring. Two tables are left over: the next table
// to be opened, and a table in its grace.
func isFull(table, ring int64) bool { return table >= max(leastFull, ring/(Tables-2)) }

// graces has the time since which each table has had only garbage; zero for the other tables.
type graces [Tables + 1]time.Time

// isOver notes whether a table has only garbage, and reports whether that has lasted for Grace.
func (g *graces) isOver(table int, onlyGarbage bool, now time.Time) bool {
	switch {
	case !onlyGarbage:
		g[table] = time.Time{}
	case g[table].IsZero():
		g[table] = now
	}
	return onlyGarbage && now.Sub(g[table]) >= Grace
}
