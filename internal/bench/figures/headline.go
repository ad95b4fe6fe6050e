package main

import (
	"slices"
	"strings"
)

// excerpt is a row of the README, which repeats a row of a table.
type excerpt struct{ label, table, key string }

var headlines = []excerpt{
	{"**Orders on PostgreSQL:** Pawl", "payloads", "order / pawl"},
	{"DBOS Transact", "payloads", "order / dbos"},
	{"**Documents on PostgreSQL:** Pawl", "payloads", "document / pawl"},
	{"DBOS Transact", "payloads", "document / dbos"},
	{"**100 orders and 10 documents a second:** Pawl", "mixed", "mixed / pawl"},
	{"DBOS Transact", "mixed", "mixed / dbos"},
	{"**Orders on PostgreSQL, none deleted:** Pawl", "temporal", "order / pawl"},
	{"Temporal", "temporal", "order / temporal"},
	{"Temporal with local activities", "temporal", "order / temporal-local"},
	{"**Orders on a local disk, none deleted:** Pawl", "restate", "order / embedded"},
	{"Restate", "restate", "order / restate"},
}

// headline returns the table of the README, and names its commits. It leaves out the rows that have no figures on record.
func (all results) headline() string {
	lines, commits := []string{header("", rate.title, p99.title, peak.title, walPerByte.title)}, []string(nil)
	for _, e := range headlines {
		if r, ok := all[e.table]; ok {
			f := r.Figures[e.key]
			lines = append(lines, line(e.label, f.showWithRange(rate), f.show(p99), f.show(peak), f.show(walPerByte)))
			commits = append(commits, r.Commit)
		}
	}
	slices.Sort(commits)
	at := "at commit "
	if commits = slices.Compact(commits); len(commits) > 1 {
		at = "at several commits: "
	}
	return strings.Join(lines, "") + "\nMedians of three runs, with the range of the rate, " + at + strings.Join(commits, ", ") + ".\n"
}
