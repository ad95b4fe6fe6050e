package main

// engineTables measure the counter on each engine, and from each language.
var engineTables = []*table{{
	name: "embedded", seconds: 10, command: "pawl bench call --json --duration 500ms", runs: 3, quick: "--duration 30ms",
	variants: []string{"--durability process", "--durability process " + many},
	columns:  []column{p50, calls},
	details:  []column{cpu},
	rows: []row{
		{"`process`, 1 client", "--durability process"},
		{"`process`, 64 clients", "--durability process " + many},
	},
}, {
	name: "commit", seconds: 30, command: "pawl bench call --json --durability disk --duration 500ms", runs: 3, quick: "--duration 30ms",
	variants: []string{"--clients 1", "--clients 1 --actions-only", many, many + " --actions-only"},
	columns:  []column{p50, calls},
	details:  []column{cpu},
	rows: []row{
		{"1 client", "--clients 1"},
		{"with `ActionsOnly`", "--clients 1 --actions-only"},
		{"64 clients", many},
		{"with `ActionsOnly`", many + " --actions-only"},
	},
}, {
	name: "server", seconds: 35, command: "pawl bench serve --json --keys 1000 --rounds 3 --duration 500ms", quick: oneRound,
	columns: []column{p50, calls},
	details: []column{{"keeper's CPU each", "cpu_us_of_server"}},
	rows: []row{
		{"1 client", "disk, clients 1, keys 1000 / pawl serve"},
		{"64 clients", "disk, clients 64, keys 1000 / pawl serve"},
		{"1,024 clients", "disk, clients 1024, keys 1000 / pawl serve"},
	},
}, {
	name: "hosts", seconds: 25, command: "bench/hosts.sh pawl --duration 1s", runs: 3, quick: "--duration 100ms",
	variants: []string{"--clients 1", many},
	columns:  []column{p50, calls},
	rows:     []row{{"1 client", "--clients 1"}, {"64 clients", many}},
}, {
	name: "postgres", seconds: 65, command: "bench/dbos --json --beside pawl --rounds 1 --duration 1500ms", runs: 3, quick: oneRound,
	variants: []string{"--clients 1", many},
	columns:  []column{p50, calls},
	details:  []column{{"WAL each", "wal"}},
	rows: []row{
		{"Pawl, 1 client", "--clients 1 / 1 deep / pawl/postgres"},
		{"with `ActionsOnly`", "--clients 1 / 1 deep / the same, one commit"},
		{"DBOS, 1 client", "--clients 1 / 1 deep / dbos/postgres"},
		{"two bare commits, 1 client", "--clients 1 / 1 deep / two bare commits"},
		{"Pawl, 64 clients", many + " / 1 deep / pawl/postgres"},
		{"DBOS, 64 clients", many + " / 1 deep / dbos/postgres"},
	},
}, {
	name: "kafka", seconds: 130, command: "pawl bench kafka --json --brokers 3 --live 30000 --rounds 3 --calls 3000", quick: oneRound + " --calls 20",
	columns: []column{p50, calls},
	rows: []row{
		{"1 client", "brokers 3, 1 client / actor"},
		{"bare Kafka, there and back", "brokers 3, 1 client / bare Kafka"},
		{"64 clients", "brokers 3, 64 clients / counters"},
		{"1,024 clients", "brokers 3, 1024 clients / counters"},
		{"the pause when a keeper with 30,000 live actors is killed", "brokers 3, keeper of 30000 actors / killed"},
		{"when that keeper leaves", "brokers 3, keeper of 30000 actors / leaves"},
	},
}, {
	name: "languages", seconds: 40, command: "pawl bench languages --json --alone --durability disk --rounds 3 --duration 500ms", quick: oneRound,
	columns: []column{p50, calls},
	rows: []row{
		{"Node, 1 client", "node, disk, clients 1 / pawl"},
		{"Node, 64 clients", "node, disk, clients 64 / pawl"},
		{"Python, async, 1 client", "python, disk, clients 1 / pawl async"},
		{"Python, async, 64 clients", "python, disk, clients 64 / pawl async"},
		{"Python, plain, 1 client", "python, disk, clients 1 / pawl plain"},
		{"Python, plain, 64 clients", "python, disk, clients 64 / pawl plain"},
		{"Java, 1 client", "java, disk, clients 1 / pawl"},
		{"Java, 64 clients", "java, disk, clients 64 / pawl"},
	},
}, {
	name: "sidecar", seconds: 25, command: "pawl bench http --json --keys 128 --rounds 3 --duration 200ms", quick: oneRound,
	columns: []column{p50, calls},
	rows: []row{
		{"`pawl run`, 1 client", "counter disk 1 / pawl run"},
		{"bare HTTP", "counter disk 1 / bare HTTP"},
		{"`pawl run`, 64 clients", "counter disk 64 / pawl run"},
		{"bare HTTP", "counter disk 64 / bare HTTP"},
	},
}}
