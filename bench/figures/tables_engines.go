package main

const serveCommand = "pawl bench serve --json --keys 1000 --rounds 3 --duration 500ms"

// engineTables measure the counter on each engine, and from each language.
var engineTables = []*table{{
	name: "embedded", seconds: 10, command: "pawl bench call --json --duration 500ms", runs: 3, quick: "--duration 30ms",
	variants: []string{"--durability process", "--durability process " + many},
	columns:  []column{p50, calls},
	details:  []column{p99, cpu, {"bare probe: p50", "probe_p50_us"}, {"its calls/s", "probe_ops_per_s"}},
	rows: []row{
		{"`process`, 1 client", "--durability process"},
		{"`process`, 64 clients", "--durability process " + many},
	},
}, {
	name: "released", seconds: 15, command: "bench/released --json --beside pawl --rounds 11 --duration 400ms", quick: oneRound,
	columns: []column{{"p50", "p50_ratio"}, {"CPU each", "cpu_ratio"}},
	rows:    []row{{"this commit, as a multiple of the release `7d67aab`", "call / 7d67aab"}},
}, {
	name: "commit", seconds: 30, command: "pawl bench call --json --durability disk --duration 500ms", runs: 3, quick: "--duration 30ms",
	variants: []string{"--clients 1", "--clients 1 --actions-only", many, many + " --actions-only", most, most + " --actions-only"},
	columns:  []column{p50, calls},
	details:  []column{p99, cpu, {"p50 in bare flushes", "p50_to_fdatasync"}, {"rate of the probe's", "ops_to_probe"}},
	rows: []row{
		{"1 client", "--clients 1"},
		{"with `ActionsOnly`", "--clients 1 --actions-only"},
		{"64 clients", many},
		{"with `ActionsOnly`", many + " --actions-only"},
		{"1,024 clients", most},
		{"with `ActionsOnly`", most + " --actions-only"},
	},
}, {
	name: "server", seconds: 35, command: serveCommand, quick: oneRound,
	columns: []column{p50, calls},
	details: []column{p99, cpu},
	rows: []row{
		{"`process`, 1 client", "process, clients 1, keys 1000 / pawl serve"},
		{"`process`, 64 clients", "process, clients 64, keys 1000 / pawl serve"},
		{"`disk`, 1 client", "disk, clients 1, keys 1000 / pawl serve"},
		{"`disk`, 64 clients", "disk, clients 64, keys 1000 / pawl serve"},
		{"`disk`, 1,024 clients", "disk, clients 1024, keys 1000 / pawl serve"},
		{"`disk`, tells to one actor", "disk, tells / pawl serve"},
	},
}, {
	name: "keeper", seconds: 1, command: serveCommand, quick: oneRound,
	columns: []column{{"CPU each: keeper", "cpu_us_of_server"}, {"host", "cpu_us_of_host"}, {"client", "cpu_us_of_client"}},
	rows: []row{
		{"`process`", "process, clients 1024, keys 1000 / pawl serve"},
		{"`disk`", "disk, clients 1024, keys 1000 / pawl serve"},
	},
}, {
	name: "hosts", seconds: 25, command: "bench/hosts.sh pawl --duration 1s", runs: 3, quick: "--duration 100ms",
	variants: []string{"--clients 1", many},
	columns:  []column{p50, calls},
	details:  []column{p99, {"memory of a host", "host_mib"}},
	rows:     []row{{"1 client", "--clients 1"}, {"64 clients", many}},
}, {
	name: "postgres", seconds: 65, command: "bench/dbos --json --beside pawl --rounds 1 --duration 1500ms", runs: 3, quick: oneRound,
	variants: []string{"--clients 1", many},
	columns:  []column{p50, calls},
	details:  []column{cpu, {"WAL each", "wal"}, {"tables each", "tables"}},
	rows: []row{
		{"Pawl, 1 client", "--clients 1 / 1 deep / pawl/postgres"},
		{"with `ActionsOnly`", "--clients 1 / 1 deep / the same, one commit"},
		{"DBOS Transact, 1 client", "--clients 1 / 1 deep / dbos/postgres"},
		{"two bare commits, 1 client", "--clients 1 / 1 deep / two bare commits"},
		{"Pawl, 64 clients", many + " / 1 deep / pawl/postgres"},
		{"DBOS Transact, 64 clients", many + " / 1 deep / dbos/postgres"},
	},
}, {
	name: "kafka", seconds: 130, command: "pawl bench kafka --json --brokers 3 --live 30000 --rounds 3 --calls 3000", quick: oneRound + " --calls 20",
	columns: []column{p50, calls},
	details: []column{cpu},
	rows: []row{
		{"1 client", "brokers 3, 1 client / actor"},
		{"the same, to an actor that is not in memory", "brokers 3, 1 client / actor asleep"},
		{"a bare request and response over Kafka", "brokers 3, 1 client / bare Kafka"},
		{"two acknowledged appends", "brokers 3, 1 client / two appends"},
		{"direct HTTP", "brokers 3, 1 client / direct HTTP"},
		{"64 clients", "brokers 3, 64 clients / counters"},
		{"1,024 clients", "brokers 3, 1024 clients / counters"},
		{"the pause when a component is killed", "brokers 3, component / killed"},
		{"when a keeper with 30,000 live actors is killed", "brokers 3, keeper of 30000 actors / killed"},
		{"when that keeper leaves", "brokers 3, keeper of 30000 actors / leaves"},
	},
}, {
	name: "languages", seconds: 40, command: "pawl bench languages --json --alone --durability disk --rounds 3 --duration 500ms", quick: oneRound,
	columns: []column{p50, calls},
	rows: []row{
		{"Node, 1 client", "node, disk, clients 1 / pawl"},
		{"with `actionsOnly`", "node, disk, clients 1 / pawl, one commit"},
		{"Node, 64 clients", "node, disk, clients 64 / pawl"},
		{"Python, async methods, 1 client", "python, disk, clients 1 / pawl async"},
		{"Python, async methods, 64 clients", "python, disk, clients 64 / pawl async"},
		{"Python, plain methods, 1 client", "python, disk, clients 1 / pawl plain"},
		{"Python, plain methods, 64 clients", "python, disk, clients 64 / pawl plain"},
		{"Java, 1 client", "java, disk, clients 1 / pawl"},
		{"Java, 64 clients", "java, disk, clients 64 / pawl"},
	},
}, {
	name: "sidecar", seconds: 25, command: "pawl bench http --json --keys 128 --rounds 3 --duration 200ms", quick: oneRound,
	columns: []column{p50, calls},
	details: []column{cpu},
	rows: []row{
		{"`pawl run`, 1 client", "counter disk 1 / pawl run"},
		{"with `pawl serve`", "counter disk 1 / run with serve"},
		{"bare HTTP", "counter disk 1 / bare HTTP"},
		{"`pawl run`, 64 clients", "counter disk 64 / pawl run"},
		{"with `pawl serve`", "counter disk 64 / run with serve"},
		{"bare HTTP", "counter disk 64 / bare HTTP"},
	},
}}
