package main

import (
	"slices"
	"strings"
)

// excerpt is a row of the README. It repeats one measure of two rows of a table: those of one client and of 64.
type excerpt struct {
	label            string
	measure          column
	table, one, many string
}

// headlines are the rows of the README's second table.
var headlines = []excerpt{
	{"orders with an event, after a million runs: rate against DBOS Transact for Go, both with four workers on PostgreSQL", factor, "aged", "go, clients 1 / DBOS", "go, clients 64 / DBOS"},
	{"the same from Python", factor, "aged", "python, clients 1 / DBOS", "python, clients 64 / DBOS"},
	{"orders of three actions, in one process on an empty store: rate against Restate, both from Node", factor, "peers", "node, disk, clients 1, order / Restate", "node, disk, clients 64, order / Restate"},
	{"calls/s of a durable counter: embedded, flushed to the disk (the default)", calls, "commit", "--clients 1", many},
	{"the same on three hosts", calls, "hosts", "--clients 1", many},
	{"the same on PostgreSQL", calls, "postgres", "--clients 1 / 1 deep / pawl/postgres", many + " / 1 deep / pawl/postgres"},
	{"the same on Kafka with three brokers, and Redis", calls, "kafka", "brokers 3, 1 client / actor", "brokers 3, 64 clients / counters"},
}

// sustained returns the first table of the README, which repeats the table payloads.
func (all results) sustained() string {
	r := all["payloads"]
	lines := []string{header("a run on PostgreSQL, from Go", "runs/s", "rate against DBOS Transact", "WAL for a byte of payload", "the same with DBOS")}
	for _, x := range []row{{"an order: 5 results of 2 KiB, 64 clients", "order"}, {"a document: 4 results of 256 KiB, 8 clients", "document"}} {
		ours, theirs := r.Figures[x.key+" / pawl"], r.Figures[x.key+" / dbos"]
		lines = append(lines, line(x.label, ours.showWithRange(runRate), theirs.showWithRange(factor), ours.show(walPerByte), theirs.show(walPerByte)))
	}
	return strings.Join(lines, "") + "\nMedians of three runs, with their range, at commit " + r.Commit + ".\n"
}

// headline returns the second table of the README, and names its commits.
func (all results) headline() string {
	lines, commits := []string{header("measure", "1 client", "64 clients")}, []string(nil)
	for _, e := range headlines {
		if r, ok := all[e.table]; ok {
			lines = append(lines, line(e.label, r.Figures[e.one].showWithRange(e.measure), r.Figures[e.many].showWithRange(e.measure)))
			commits = append(commits, r.Commit)
		}
	}
	slices.Sort(commits)
	at := "at commit "
	if commits = slices.Compact(commits); len(commits) > 1 {
		at = "at several commits: "
	}
	return strings.Join(lines, "") + "\nMedians of at least three runs, with their range, " + at + strings.Join(commits, ", ") + ".\n"
}
