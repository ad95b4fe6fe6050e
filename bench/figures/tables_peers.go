package main

// peerTables measure the order beside other systems.
var peerTables = []*table{{
	name: "aged", seconds: 900, command: "bench/aged --json --rounds 5 --duration 3s", quick: oneRound + " --ended 100 --waiting 10",
	columns: []column{orders, factor},
	details: []column{cpu},
	rows: []row{
		{"**Go, 1 client:** Pawl", "go, clients 1 / pawl"},
		{"Pawl on an empty database", "go, clients 1 / pawl, empty"},
		{"DBOS Transact", "go, clients 1 / DBOS"},
		{"**Go, 64 clients:** Pawl", "go, clients 64 / pawl"},
		{"Pawl on an empty database", "go, clients 64 / pawl, empty"},
		{"DBOS Transact", "go, clients 64 / DBOS"},
		{"**Python, 1 client:** Pawl", "python, clients 1 / pawl"},
		{"Pawl on an empty database", "python, clients 1 / pawl, empty"},
		{"DBOS Transact", "python, clients 1 / DBOS"},
		{"**Python, 64 clients:** Pawl", "python, clients 64 / pawl"},
		{"Pawl on an empty database", "python, clients 64 / pawl, empty"},
		{"DBOS Transact", "python, clients 64 / DBOS"},
	},
}, {
	name: "orders", seconds: 40, command: "bench/dbos --json --beside pawl --job order --rounds 3 --duration 1s", quick: oneRound,
	variants: []string{"--clients 1", "--clients 64"},
	columns:  []column{p50, orders, factor},
	details:  []column{cpu},
	rows: []row{
		{"Pawl, 1 client", "--clients 1 / order / pawl/postgres"},
		{"DBOS Transact, 1 client", "--clients 1 / order / dbos/postgres"},
		{"Pawl, 64 clients", "--clients 64 / order / pawl/postgres"},
		{"DBOS Transact, 64 clients", "--clients 64 / order / dbos/postgres"},
	},
}, {
	name: "python", seconds: 55, command: "pawl bench languages --json --postgres --rounds 3 --duration 1500ms", quick: oneRound,
	columns: []column{p50, orders, factor},
	rows: []row{
		{"**async, 1 client:** Pawl", "python async, postgres, clients 1, order / pawl"},
		{"DBOS Transact", "python async, postgres, clients 1, order / DBOS"},
		{"**64 clients:** Pawl", "python async, postgres, clients 64, order / pawl"},
		{"DBOS Transact", "python async, postgres, clients 64, order / DBOS"},
		{"**plain, 1 client:** Pawl", "python plain, postgres, clients 1, order / pawl"},
		{"DBOS Transact", "python plain, postgres, clients 1, order / DBOS"},
		{"**64 threads:** Pawl", "python plain, postgres, clients 64, order / pawl"},
		{"DBOS Transact", "python plain, postgres, clients 64, order / DBOS"},
	},
}, {
	name: "peers", seconds: 50, command: "pawl bench languages --json --language node --durability disk --rounds 3 --duration 1s", quick: oneRound,
	columns: []column{p50, rate, factor},
	rows: []row{
		{"**an order, 1 client:** Pawl", "node, disk, clients 1, order / pawl"},
		{"Restate", "node, disk, clients 1, order / Restate"},
		{"**64 clients:** Pawl", "node, disk, clients 64, order / pawl"},
		{"Restate", "node, disk, clients 64, order / Restate"},
		{"**the counter, 1 client:** Restate", "node, disk, clients 1 / Restate"},
		{"`kar-sdk` behind `pawl run`", "node, disk, clients 1 / kar-sdk, pawl run"},
		{"**64 clients:** Restate", "node, disk, clients 64 / Restate"},
		{"`kar-sdk` behind `pawl run`", "node, disk, clients 64 / kar-sdk, pawl run"},
	},
}, {
	name: "temporal", seconds: 100, command: "bench/temporal --json --beside pawl --job order --rounds 3 --duration 2s", quick: oneRound,
	variants: []string{"--clients 1", "--clients 64"},
	columns:  []column{p50, orders, factor},
	details:  []column{cpu},
	rows: []row{
		{"**1 client:** Pawl", "--clients 1 / order / pawl"},
		{"Temporal", "--clients 1 / order / temporal"},
		{"Temporal, with local activities", "--clients 1 / order / temporal, local"},
		{"**64 clients:** Pawl", "--clients 64 / order / pawl"},
		{"Temporal", "--clients 64 / order / temporal"},
		{"Temporal, with local activities", "--clients 64 / order / temporal, local"},
	},
}}
