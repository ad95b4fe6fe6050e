package main

import "slices"

// table says how a table is measured and shown. Its command prints the JSON of a report of package
// bench/rounds, whose figures have the keys "JOB / SIDE", or objects with numbers, which have the
// key of their variant.
type table struct {
	name     string
	command  string   // a program, or a module below bench, with its arguments
	variants []string // further arguments; the command runs with each
	runs     int      // the figures are the medians of so many runs; 0 if the command has its own rounds
	quick    string   // arguments that make the command short
	byName   bool     // it takes minutes or downloads other systems, and is measured only on request
	columns  []column
	rows     []row // a row without a label is measured, and not shown
	// against has the key of a row of Pawl for the key of another system's row. That row shows the ratio of their rates.
	against map[string]string
}

type (
	column struct{ title, measure string }
	row    struct{ label, key string }
)

var (
	p50     = column{"p50", "p50_us"}
	p99     = column{"p99", "p99_us"}
	longest = column{"longest", "max_us"}
	calls   = column{"calls/s", "ops_per_s"}
	rate    = column{"per second", "ops_per_s"}
	orders  = column{"orders/s", "ops_per_s"}
	cpu     = column{"CPU each", "cpu_us_per_op"}
	factor  = column{"Pawl's rate in the same rounds", "against_ratio"} // see table.against
)

const (
	many     = "--clients 64 --keys 1000"
	most     = "--clients 1024 --keys 1000"
	order    = "--job order"
	oneRound = "--rounds 1 --duration 30ms"
)

var tables = []*table{{
	name: "embedded", command: "pawl bench call --json --duration 500ms", runs: 3, quick: "--duration 30ms",
	variants: []string{"--durability process", "--durability process " + many},
	columns:  []column{p50, p99, calls, cpu, {"bare probe: p50", "probe_p50_us"}, {"its calls/s", "probe_ops_per_s"}},
	rows: []row{
		{"`process`, 1 client", "--durability process"},
		{"`process`, 64 clients", "--durability process " + many},
	},
}, {
	name: "released", command: "bench/released --json --beside pawl --rounds 21 --duration 400ms", byName: true, quick: oneRound,
	columns: []column{p50, cpu, {"today's CPU in the same rounds", "cpu_ratio"}},
	rows:    []row{{"today", "call / pawl"}, {"the release `7d67aab`", "call / 7d67aab"}},
}, {
	name: "commit", command: "pawl bench call --json --durability disk --duration 500ms", runs: 3, quick: "--duration 30ms",
	variants: []string{"--clients 1", "--clients 1 --actions-only", many, many + " --actions-only", most, most + " --actions-only"},
	columns:  []column{p50, p99, {"of a bare flush", "p50_to_fdatasync"}, calls, {"of the probe's", "ops_to_probe"}, cpu},
	rows: []row{
		{"1 client", "--clients 1"},
		{"with `ActionsOnly`", "--clients 1 --actions-only"},
		{"64 clients", many},
		{"with `ActionsOnly`", many + " --actions-only"},
		{"1,024 clients", most},
		{"with `ActionsOnly`", most + " --actions-only"},
	},
}, {
	name: "keeper", command: "pawl bench serve --json --clients 1024 --keys 1000 --rounds 3 --duration 1s", quick: oneRound,
	columns: []column{{"CPU each: keeper", "cpu_us_of_server"}, {"host", "cpu_us_of_host"}, {"client", "cpu_us_of_client"}},
	rows: []row{
		{"`process`", "process, clients 1024, keys 1000 / pawl serve"},
		{"`disk`", "disk, clients 1024, keys 1000 / pawl serve"},
	},
}, {
	name: "server", command: "pawl bench serve --json --keys 1000 --rounds 3 --duration 400ms", quick: oneRound,
	columns: []column{p50, p99, calls, cpu},
	rows: []row{
		{"`process`, 1 client", "process, clients 1, keys 1000 / pawl serve"},
		{"`process`, 64 clients", "process, clients 64, keys 1000 / pawl serve"},
		{"`disk`, 1 client", "disk, clients 1, keys 1000 / pawl serve"},
		{"`disk`, 64 clients", "disk, clients 64, keys 1000 / pawl serve"},
		{"`disk`, 1,024 clients", "disk, clients 1024, keys 1000 / pawl serve"},
		{"`disk`, tells to one actor", "disk, tells / pawl serve"},
	},
}, {
	name: "hosts", command: "bench/hosts.sh pawl --duration 1s", runs: 3, quick: "--duration 100ms",
	variants: []string{"--clients 1", many},
	columns:  []column{p50, p99, calls, {"memory of a host", "host_mib"}},
	rows:     []row{{"1 client", "--clients 1"}, {"64 clients", many}},
}, {
	name: "postgres", command: "bench/dbos --json --beside pawl --rounds 3 --duration 1500ms", quick: oneRound,
	variants: []string{"--clients 1", many},
	columns:  []column{p50, calls, cpu, {"WAL each", "wal"}, {"tables each", "tables"}},
	rows: []row{
		{"Pawl, 1 client", "--clients 1 / 1 deep / pawl/postgres"},
		{"with `ActionsOnly`", "--clients 1 / 1 deep / the same, one commit"},
		{"DBOS Transact, 1 client", "--clients 1 / 1 deep / dbos/postgres"},
		{"two bare commits, 1 client", "--clients 1 / 1 deep / two bare commits"},
		{"Pawl, 64 clients", many + " / 1 deep / pawl/postgres"},
		{"DBOS Transact, 64 clients", many + " / 1 deep / dbos/postgres"},
	},
}, {
	name: "orders", command: "bench/dbos --json --beside pawl --job order --rounds 3 --duration 1s", byName: true, quick: oneRound,
	variants: []string{"--clients 1", "--clients 64"},
	columns:  []column{p50, orders, cpu, factor},
	against: map[string]string{
		"--clients 1 / order / dbos/postgres":  "--clients 1 / order / pawl/postgres",
		"--clients 64 / order / dbos/postgres": "--clients 64 / order / pawl/postgres",
	},
	rows: []row{
		{"Pawl, 1 client", "--clients 1 / order / pawl/postgres"},
		{"DBOS Transact, 1 client", "--clients 1 / order / dbos/postgres"},
		{"Pawl, 64 clients", "--clients 64 / order / pawl/postgres"},
		{"DBOS Transact, 64 clients", "--clients 64 / order / dbos/postgres"},
	},
}, {
	name: "python", command: "pawl bench languages --json --postgres --rounds 3 --duration 2s", byName: true, quick: oneRound,
	columns: []column{p50, orders, {factor.title, "ops_ratio"}},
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
	name: "temporal", command: "bench/temporal --json --beside pawl --rounds 3 --duration 2s", byName: true, quick: oneRound,
	variants: []string{"--clients 1", many, order + " --clients 1", order + " --clients 64"},
	columns:  []column{p50, rate, cpu, factor},
	against: map[string]string{
		"--clients 1 / counter / temporal": "--clients 1 / counter / pawl",
		many + " / counter / temporal":     many + " / counter / pawl",
	},
	rows: []row{
		{"", "--clients 1 / counter / pawl"},
		{"**the counter, 1 client:** Temporal", "--clients 1 / counter / temporal"},
		{"", many + " / counter / pawl"},
		{"**64 clients:** Temporal", many + " / counter / temporal"},
		{"**an order, 1 client:** Pawl", order + " --clients 1 / order / pawl"},
		{"Temporal", order + " --clients 1 / order / temporal"},
		{"Temporal, with local activities", order + " --clients 1 / order / temporal, local"},
		{"**64 clients:** Pawl", order + " --clients 64 / order / pawl"},
		{"Temporal", order + " --clients 64 / order / temporal"},
		{"Temporal, with local activities", order + " --clients 64 / order / temporal, local"},
	},
}, {
	name: "kafka", command: "pawl bench kafka --json --rounds 3 --calls 3000", byName: true, quick: oneRound + " --calls 20",
	columns: []column{p50, calls, cpu},
	rows: []row{
		{"one broker: 1 client", "brokers 1, 1 client / actor"},
		{"the same, to an actor that is not in memory", "brokers 1, 1 client / actor asleep"},
		{"a bare request and response over Kafka", "brokers 1, 1 client / bare Kafka"},
		{"two acknowledged appends", "brokers 1, 1 client / two appends"},
		{"direct HTTP", "brokers 1, 1 client / direct HTTP"},
		{"64 clients", "brokers 1, 64 clients / counters"},
		{"1,024 clients", "brokers 1, 1024 clients / counters"},
		{"three brokers: 1 client", "brokers 3, 1 client / actor"},
		{"a bare request and response over Kafka", "brokers 3, 1 client / bare Kafka"},
		{"two acknowledged appends", "brokers 3, 1 client / two appends"},
		{"64 clients", "brokers 3, 64 clients / counters"},
		{"1,024 clients", "brokers 3, 1024 clients / counters"},
		{"the pause when a component is killed", "brokers 3, component / killed"},
		{"when a keeper with 100,000 live actors is killed", "brokers 3, keeper of 100000 actors / killed"},
		{"when that keeper leaves", "brokers 3, keeper of 100000 actors / leaves"},
	},
}, {
	name: "languages", command: "pawl bench languages --json --alone --durability disk --rounds 3 --duration 500ms", quick: oneRound,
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
	name: "lone", command: "pawl bench languages --json --alone --language node,python --durability disk --rounds 5 --duration 300ms", quick: oneRound,
	columns: []column{p50, {"the package's p50 in the same rounds", "p50_ratio"}},
	rows: []row{
		{"Go behind `pawl serve`, beside Node", "node, disk, clients 1 / Go, pawl serve"},
		{"the same, beside Python's async methods", "python, disk, clients 1 / Go, pawl serve"},
	},
}, {
	name: "peers", command: "pawl bench languages --json --language node,python --durability disk --rounds 3", byName: true, quick: oneRound,
	columns: []column{p50, calls, {"Pawl's package in the same rounds, calls/s", "ops_ratio"}},
	rows: []row{
		{"Node on Restate, 1 client", "node, disk, clients 1 / Restate"},
		{"Node on Restate, 64 clients", "node, disk, clients 64 / Restate"},
		{"an order of three actions on Restate, 1 client", "node, disk, clients 1, order / Restate"},
		{"the same, 64 clients", "node, disk, clients 64, order / Restate"},
		{"`kar-sdk` behind `pawl run`, 1 client", "node, disk, clients 1 / kar-sdk, pawl run"},
		{"`kar-sdk` behind `pawl run`, 64 clients", "node, disk, clients 64 / kar-sdk, pawl run"},
		{"Python's `kar` behind `pawl run`, 1 client", "python, disk, clients 1 / kar, pawl run"},
		{"Python's `kar` behind `pawl run`, 64 clients", "python, disk, clients 64 / kar, pawl run"},
	},
}, {
	name: "mesh", command: "bench/protoactor --json --rounds 3 --duration 200ms", quick: oneRound,
	columns: []column{p50, p99, rate, cpu},
	rows: []row{
		{"**tell on the same node**", "local-tell / pawl mesh"},
		{"protoactor-go", "local-tell / protoactor-go"},
		{"**ask on the same node**", "local-ask / pawl mesh"},
		{"protoactor-go", "local-ask / protoactor-go"},
		{"**tell to another node**", "remote-tell / pawl mesh"},
		{"protoactor-go", "remote-tell / protoactor-go"},
		{"bare TCP", "remote-tell / bare TCP"},
		{"**ask another node**", "remote-ask / pawl mesh"},
		{"protoactor-go", "remote-ask / protoactor-go"},
		{"bare TCP", "remote-ask / bare TCP"},
		{"**the same with 64 callers**", "remote-ask-64 / pawl mesh"},
		{"protoactor-go", "remote-ask-64 / protoactor-go"},
		{"**ask behind 3 MiB to another actor**", "behind-large / pawl mesh"},
		{"protoactor-go", "behind-large / protoactor-go"},
	},
}, {
	name: "queue", command: "pawl bench overhead --json --rounds 3 --duration 250ms", quick: oneRound,
	columns: []column{p50, rate},
	rows: []row{
		{"**append 128 B**", "append-128 / pawl queue"},
		{"a bare mapped log", "append-128 / bare mapped log"},
		{"**append 1 KiB**", "append-1024 / pawl queue"},
		{"a bare mapped log", "append-1024 / bare mapped log"},
		{"**read**", "read / pawl queue"},
		{"a bare mapped log", "read / bare mapped log"},
		{"**append, acknowledged by a second host**", "ack-128 / pawl replica"},
		{"bare TCP", "ack-128 / bare TCP"},
		{"**the same with a window of 1,024**", "window-128 / pawl replica"},
		{"bare TCP", "window-128 / bare TCP"},
		{"**a copy catches up**", "catch-up / pawl replica"},
		{"bare reading, and TCP", "catch-up / bare reading, TCP"},
	},
}, {
	name: "restart", command: "pawl bench reopen --json --rounds 3 --calls 300000", quick: "--rounds 1",
	columns: []column{p50, longest},
	rows: []row{
		{"no data", "first answer / no journal"},
		{"after 1,000 calls to 10 actors", "first answer / 1000 calls, 10 actors"},
		{"after 300,000 calls to 100,000 actors", "first answer / 300000 calls, 100000 actors"},
	},
}, {
	name: "recovery", command: "pawl bench recovery --json --rounds 3 --failures 1 --duration 100ms", quick: oneRound,
	columns: []column{p50, longest},
	rows: []row{
		{"a sidecar is killed", "work moved / runtime killed"},
		{"its application is killed", "work moved / application killed"},
		{"both hang, with a heartbeat time-out of 3 s", "work moved / pair stopped (3s)"},
		{"the server is killed, and started again", "server killed / and started again"},
	},
}, {
	name: "neighbours", command: "pawl bench neighbours --json --rounds 3 --load list-all,purge,cancel-tree,write-large,garbage",
	quick:   "--rounds 1 --duration 150ms --size 1000",
	columns: []column{p50, p99},
	rows: []row{
		{"nothing else", "list-all / idle"},
		{"listing all invocations", "list-all / busy"},
		{"purging an actor", "purge / busy"},
		{"canceling a tree of calls", "cancel-tree / busy"},
		{"writing values of 64 KiB, as fast as the journal takes them", "write-large / busy"},
		{"allocating memory, without using the engine", "garbage / busy"},
	},
}, {
	name: "sidecar", command: "pawl bench http --json --keys 128 --rounds 3 --duration 200ms", quick: oneRound,
	columns: []column{p50, calls, cpu},
	rows: []row{
		{"`pawl run`, 1 client", "counter disk 1 / pawl run"},
		{"with `pawl serve`", "counter disk 1 / run with serve"},
		{"bare HTTP", "counter disk 1 / bare HTTP"},
		{"`pawl run`, 64 clients", "counter disk 64 / pawl run"},
		{"with `pawl serve`", "counter disk 64 / run with serve"},
		{"bare HTTP", "counter disk 64 / bare HTTP"},
	},
}, {
	name: "backlog", command: "bench/backlog --json --timers 0", byName: true, quick: "--tells 100",
	variants: []string{"--compare", "--times 10"},
	columns:  []column{{"peak memory", "peak_mib"}, {"take-over", "take_over_us"}, {"tells/s", "ops_per_s"}, {"other calls: p99", "p99_us"}, longest},
	rows: []row{
		{"990,000 tells for 101 actors", "--compare / lines"},
		{"the same, all in memory", "--compare / lines_in_memory"},
		{"ten times as many", "--times 10 / lines"},
		{"990,000 tells for as many actors", "--compare / actors"},
		{"the same, all in memory", "--compare / actors_in_memory"},
		{"ten times as many", "--times 10 / actors"},
	},
}, {
	name: "timers", command: "bench/backlog --json --tells 0", byName: true, quick: "--timers 100",
	variants: []string{"--compare", "--times 10"},
	columns:  []column{{"peak memory", "peak_mib"}, {"take-over", "take_over_us"}},
	rows: []row{
		{"300,000 reminders for tomorrow", "--compare / timers"},
		{"the same, all in memory", "--compare / timers_in_memory"},
		{"ten times as many", "--times 10 / timers"},
	},
}, {
	name: "waiting", command: "bench/backlog --json --tells 0 --timers 0 --sleeping 100000 --retrying 10000", byName: true, quick: "--sleeping 10 --retrying 10",
	variants: []string{"--times 1", "--times 10"},
	columns:  []column{{"peak memory", "peak_mib"}, {"take-over", "take_over_us"}, {"other calls: p99", "p99_us"}, {"before the outage", "calm_p99_us"}},
	rows: []row{
		{"100,000 workflows that sleep", "--times 1 / sleeping"},
		{"ten times as many", "--times 10 / sleeping"},
		{"10,000 workflows that retry", "--times 1 / retrying"},
		{"ten times as many", "--times 10 / retrying"},
		{"10,000 methods that retry", "--times 1 / methods"},
		{"ten times as many", "--times 10 / methods"},
	},
}, {
	name: "memory", command: "pawl bench size --json", byName: true, quick: "--few 100 --many 1000 --actors 1000 --live 100",
	columns: []column{{"resident", "rss_mib"}, {"Go heap", "heap_mib"}},
	rows: []row{
		{"after the start", "after_start"},
		{"after 100,000 calls to 1,000 actors", "after_few_calls"},
		{"after ten million", "after_many_calls"},
		{"a million actors, 100,000 of them live", "some_actors_live"},
		{"a million live actors", "all_actors_live"},
	},
}}

// headline compares the engines by figures of the tables above: the p50 of one client, and the rate of 64.
var headline = []struct{ label, table, one, many string }{
	{"embedded, `durability=process`", "embedded", "--durability process", "--durability process " + many},
	{"embedded, flushed to the disk (the default)", "commit", "--clients 1", many},
	{"one server", "server", "disk, clients 1, keys 1000 / pawl serve", "disk, clients 64, keys 1000 / pawl serve"},
	{"three hosts", "hosts", "--clients 1", many},
	{"Kafka with three brokers, and Redis", "kafka", "brokers 3, 1 client / actor", "brokers 3, 64 clients / counters"},
	{"PostgreSQL", "postgres", "--clients 1 / 1 deep / pawl/postgres", many + " / 1 deep / pawl/postgres"},
	{"DBOS Transact for Go, on the same PostgreSQL", "postgres", "--clients 1 / 1 deep / dbos/postgres", many + " / 1 deep / dbos/postgres"},
}

// peers compares the order with other systems: the rows of one client and of 64. A row of Restate has its ratio on record.
var peers = []struct {
	label, table string
	theirs, ours [2]string
}{{
	label: "DBOS Transact for Go; both on PostgreSQL", table: "orders",
	theirs: [2]string{"--clients 1 / order / dbos/postgres", "--clients 64 / order / dbos/postgres"},
	ours:   [2]string{"--clients 1 / order / pawl/postgres", "--clients 64 / order / pawl/postgres"},
}, {
	label: "Restate; both from Node", table: "peers",
	theirs: [2]string{"node, disk, clients 1, order / Restate", "node, disk, clients 64, order / Restate"},
}, {
	label: "Temporal's development server with local activities; both from Go", table: "temporal",
	theirs: [2]string{order + " --clients 1 / order / temporal, local", order + " --clients 64 / order / temporal, local"},
	ours:   [2]string{order + " --clients 1 / order / pawl", order + " --clients 64 / order / pawl"},
}}

// tableNamed returns a table, or nil.
func tableNamed(name string) *table {
	if i := slices.IndexFunc(tables, func(t *table) bool { return t.name == name }); i >= 0 {
		return tables[i]
	}
	return nil
}
