package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// table says how a table is measured and shown. Its command prints the JSON of a report of package
// internal/devtools/rounds, whose figures have the keys "JOB / SIDE", or objects with numbers, which have their
// name as key. A variant precedes the key: "VARIANT / JOB / SIDE".
type table struct {
	name     string
	command  string   // a program, or a module below bench, with its arguments. The word pawl becomes the path of that command
	variants []string // further arguments; the command runs with each
	runs     int      // of the command; 0 if it has three rounds of its own
	quick    string   // arguments that make the command short
	seconds  int      // about how long all runs take on two processors
	columns  []column // shown with their range
	details  []column // further columns, shown without
	rows     []row
}

type (
	column struct{ title, measure string }
	row    struct{ label, key string }
)

// patience returns the time after which the measurement of a table is given up, so that the others get their turn.
func (t *table) patience() time.Duration {
	return time.Minute + time.Duration(t.seconds)*time.Second*3/2
}

// leastRuns returns the number of runs without which a figure of the table is not published.
func (t *table) leastRuns() int { return cmp.Or(t.runs, leastRuns) }

// method returns the commands of the table and their runs, as its page shows them.
func (t *table) method() string {
	text := "`" + strings.Replace(t.command, " --json", "", 1) + "`"
	if t.variants != nil {
		text += " with `" + strings.Join(t.variants, "` and with `") + "`"
	}
	switch {
	case t.runs == 1:
		text += ", a single run"
	case t.runs > 1:
		text += fmt.Sprintf(", %d times", t.runs)
	}
	return text
}

// tablesNamed returns the tables with the given names; without names, all tables.
func tablesNamed(names []string) (named []*table, _ error) {
	if len(names) == 0 {
		return tables, nil
	}
	for _, name := range names {
		t := tableNamed(name)
		if t == nil {
			return nil, fmt.Errorf("there is no table %q; --list prints the names", name)
		}
		named = append(named, t)
	}
	return named, nil
}

// tableNamed returns a table, or nil.
func tableNamed(name string) *table {
	if i := slices.IndexFunc(tables, func(t *table) bool { return t.name == name }); i >= 0 {
		return tables[i]
	}
	return nil
}
