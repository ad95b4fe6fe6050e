package main

// peerTables measure the order beside other systems.
var peerTables = []*table{{
	name: "aged", seconds: 900, command: "bench/aged --json --rounds 5 --duration 3s", quick: oneRound + " --ended 100 --waiting 10",
	columns: []column{orders, factor},
	details: []column{p99, cpu, {"of the keeper", "cpu_us_of_keeper"}},
	rows: []row{
		{"**Go, 1 client:** Pawl", "go, clients 1 / pawl"},
		{"DBOS", "go, clients 1 / DBOS"},
		{"**Go, 64 clients:** Pawl", "go, clients 64 / pawl"},
		{"Pawl on an empty database", "go, clients 64 / pawl, empty"},
		{"DBOS", "go, clients 64 / DBOS"},
		{"**Python, 1 client:** Pawl", "python, clients 1 / pawl"},
		{"DBOS", "python, clients 1 / DBOS"},
		{"**Python, 64 clients:** Pawl", "python, clients 64 / pawl"},
		{"DBOS", "python, clients 64 / DBOS"},
	},
}, {
	name: "orders", seconds: 40, command: "bench/dbos --json --beside pawl --job order --rounds 3 --duration 1s", quick: oneRound,
	variants: []string{"--clients 1", "--clients 64"},
	columns:  []column{orders, factor},
	details:  []column{p50},
	rows: []row{
		{"Pawl, 1 client", "--clients 1 / order / pawl/postgres"},
		{"DBOS, 1 client", "--clients 1 / order / dbos/postgres"},
		{"Pawl, 64 clients", "--clients 64 / order / pawl/postgres"},
		{"DBOS, 64 clients", "--clients 64 / order / dbos/postgres"},
	},
}, {
	name: "peers", seconds: 50, command: "pawl bench languages --json --language node --durability disk --rounds 3 --duration 1s", quick: oneRound,
	columns: []column{rate, factor},
	details: []column{p50},
	rows: []row{
		{"**1 client:** Pawl", "node, disk, clients 1, order / pawl"},
		{"Restate", "node, disk, clients 1, order / Restate"},
		{"**64 clients:** Pawl", "node, disk, clients 64, order / pawl"},
		{"Restate", "node, disk, clients 64, order / Restate"},
	},
}, {
	name: "temporal", seconds: 100, command: "bench/temporal --json --beside pawl --job order --rounds 3 --duration 2s", quick: oneRound,
	variants: []string{"--clients 1", "--clients 64"},
	columns:  []column{orders, factor},
	details:  []column{p50},
	rows: []row{
		{"**1 client:** Pawl", "--clients 1 / order / pawl"},
		{"Temporal", "--clients 1 / order / temporal"},
		{"with local activities", "--clients 1 / order / temporal, local"},
		{"**64 clients:** Pawl", "--clients 64 / order / pawl"},
		{"Temporal", "--clients 64 / order / temporal"},
		{"with local activities", "--clients 64 / order / temporal, local"},
	},
}}
