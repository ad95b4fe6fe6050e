package main

import (
	"slices"
	"strings"
)

// excerpt is a row of the README. It repeats two rows of a table: those of one client and of 64.
type excerpt struct{ label, table, one, many string }

// headlines are the tables of the README.
var headlines = []struct {
	title     string
	one, many column
	rows      []excerpt
}{{
	title: "an order with an event, after a million runs: Pawl's rate, against",
	one:   column{"1 client", factor.measure}, many: column{"64 clients", factor.measure},
	rows: []excerpt{
		{"DBOS Transact for Go; both with four workers on PostgreSQL", "aged", "go, clients 1 / DBOS", "go, clients 64 / DBOS"},
		{"the same from Python", "aged", "python, clients 1 / DBOS", "python, clients 64 / DBOS"},
	},
}, {
	title: "a durable counter",
	one:   column{"1 client: p50", p50.measure}, many: column{"64 clients: calls/s", calls.measure},
	rows: []excerpt{
		{"embedded, `durability=process`", "embedded", "--durability process", "--durability process " + many},
		{"embedded, flushed to the disk (the default)", "commit", "--clients 1", many},
		{"one server", "server", "disk, clients 1, keys 1000 / pawl serve", "disk, clients 64, keys 1000 / pawl serve"},
		{"three hosts", "hosts", "--clients 1", many},
		{"Kafka with three brokers, and Redis", "kafka", "brokers 3, 1 client / actor", "brokers 3, 64 clients / counters"},
		{"PostgreSQL", "postgres", "--clients 1 / 1 deep / pawl/postgres", many + " / 1 deep / pawl/postgres"},
		{"DBOS Transact for Go, on the same PostgreSQL", "postgres", "--clients 1 / 1 deep / dbos/postgres", many + " / 1 deep / dbos/postgres"},
	},
}, {
	title: "an order of three actions, in one process on an empty store: Pawl's rate, against",
	one:   column{"1 client", factor.measure}, many: column{"64 clients", factor.measure},
	rows: []excerpt{
		{"DBOS Transact for Go; both on PostgreSQL", "orders", "--clients 1 / order / dbos/postgres", "--clients 64 / order / dbos/postgres"},
		{"Restate; both from Node", "peers", "node, disk, clients 1, order / Restate", "node, disk, clients 64, order / Restate"},
		{"Temporal's development server with local activities; both from Go", "temporal", "--clients 1 / order / temporal, local", "--clients 64 / order / temporal, local"},
	},
}}

// headline returns the tables of the README, and names their commits.
func (all results) headline() string {
	var lines, commits []string
	for _, h := range headlines {
		lines = append(lines, header(h.title, h.one.title, h.many.title))
		for _, e := range h.rows {
			if r, ok := all[e.table]; ok {
				lines = append(lines, line(e.label, r.Figures[e.one].showWithRange(h.one), r.Figures[e.many].showWithRange(h.many)))
				commits = append(commits, r.Commit)
			}
		}
		lines = append(lines, "\n")
	}
	slices.Sort(commits)
	at := "at commit "
	if commits = slices.Compact(commits); len(commits) > 1 {
		at = "at several commits: "
	}
	return strings.Join(lines, "") + "Medians of at least three runs, with their range, " + at + strings.Join(commits, ", ") + ".\n"
}
