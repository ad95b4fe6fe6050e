package main

var (
	rate       = column{"per second", "ops_per_s"}
	lead       = column{"Pawl's lead", "ops_ratio"} // Pawl is the first side of a command
	p50        = column{"p50", "p50_us"}
	p99        = column{"p99", "p99_us"}
	slowest    = column{"slowest", "max_us"}
	peak       = column{"peak memory", "peak_mib"}
	walPerByte = column{"WAL for a byte", "ratio_of_wal"}
	cpu        = column{"CPU each", "cpu_us_per_op"}

	costs = []column{p99, slowest, peak, walPerByte, cpu}
)

const (
	shapes = "internal/bench/shapes --json "
	// The load runs for longer than its runs are kept, so they are deleted during the whole period.
	deleting = " --keep 10s --warm 15s --period 15s"
	// Temporal keeps a run for at least an hour, so no side deletes.
	keeping = " --keep 1h --warm 3s --period 10s"
	briefly = "--warm 0s --period 30ms"

	inGo     = "--shape agent,large"
	inPython = "--shape order,document --language python"
	many     = "--clients 64 --keys 1000"
)

// tables are measured in this order, the most important first.
var tables = []*table{{
	name: "payloads", seconds: 400, runs: 3, command: shapes + "--shape order,document --side pawl,dbos" + deleting, quick: briefly,
	columns: []column{rate, lead}, details: costs,
	rows: []row{
		{"**Orders:** Pawl", "order / pawl"},
		{"DBOS", "order / dbos"},
		{"**Documents:** Pawl", "document / pawl"},
		{"DBOS", "document / dbos"},
	},
}, {
	name: "mixed", seconds: 200, runs: 3, command: shapes + "--shape mixed --side pawl,dbos" + deleting, quick: briefly,
	columns: []column{peak, walPerByte, {"p99 of orders", "p99_us"}, slowest},
	details: []column{{"p99 of documents", "p99_us_of_second"}, cpu, rate},
	rows:    []row{{"Pawl", "mixed / pawl"}, {"DBOS", "mixed / dbos"}},
}, {
	name: "long", seconds: 370, runs: 1, command: shapes + "--shape order --side=pawl --keep 1h --warm 0s --period 1m --periods 6", quick: briefly,
	columns: []column{rate, {"of the first minute", "ratio_to_first"}}, details: append([]column{{"database", "size_mib"}}, costs...),
	rows: []row{
		{"minute 1", "order / pawl, period 1"},
		{"2", "order / pawl, period 2"},
		{"3", "order / pawl, period 3"},
		{"4", "order / pawl, period 4"},
		{"5", "order / pawl, period 5"},
		{"6", "order / pawl, period 6"},
	},
}, {
	name: "temporal", seconds: 330, runs: 3, command: shapes + "--shape order,document --side pawl,temporal,temporal-local" + keeping, quick: briefly,
	columns: []column{rate, lead}, details: costs,
	rows: []row{
		{"**Orders:** Pawl", "order / pawl"},
		{"Temporal", "order / temporal"},
		{"with local activities", "order / temporal-local"},
		{"**Documents:** Pawl", "document / pawl"},
		{"Temporal", "document / temporal"},
		{"with local activities", "document / temporal-local"},
	},
}, {
	name: "restate", seconds: 190, runs: 3, command: shapes + "--shape order,document --side embedded,restate" + keeping, quick: briefly,
	columns: []column{rate, lead}, details: costs,
	rows: []row{
		{"**Orders:** Pawl, embedded", "order / embedded"},
		{"Restate", "order / restate"},
		{"**Documents:** Pawl, embedded", "document / embedded"},
		{"Restate", "document / restate"},
	},
}, {
	name: "further", seconds: 200, runs: 1, command: shapes + "--side pawl,dbos --keep 7s --warm 10s --period 10s", quick: briefly,
	variants: []string{inGo, inPython},
	columns:  []column{rate, lead}, details: costs,
	rows: []row{
		{"**Agents:** Pawl", inGo + " / agent / pawl"},
		{"DBOS", inGo + " / agent / dbos"},
		{"**Large results:** Pawl", inGo + " / large / pawl"},
		{"DBOS", inGo + " / large / dbos"},
		{"**Orders from Python:** Pawl", inPython + " / order / pawl"},
		{"DBOS", inPython + " / order / dbos"},
		{"**Documents from Python:** Pawl", inPython + " / document / pawl"},
		{"DBOS", inPython + " / document / dbos"},
	},
}, {
	name: "kafka", seconds: 100, runs: 1, command: shapes + "--shape order,document --side kafka --keep 10s --warm 20s --period 10s", quick: briefly,
	columns: []column{rate}, details: costs,
	rows: []row{{"orders", "order / kafka"}, {"documents", "document / kafka"}},
}, {
	name: "calls", seconds: 50, runs: 1, command: shapes + "--shape lone-call,call --side embedded,pawl --keep 1h --warm 1s --period 10s", quick: briefly,
	columns: []column{rate}, details: []column{p50, p99, peak, cpu},
	rows: []row{
		{"**Embedded:** 1 client", "lone-call / embedded"},
		{"64 clients", "call / embedded"},
		{"**On PostgreSQL:** 1 client", "lone-call / pawl"},
		{"64 clients", "call / pawl"},
	},
}, {
	name: "hosts", seconds: 30, runs: 1, command: "internal/bench/hosts.sh pawl --duration 10s", quick: "--duration 100ms",
	variants: []string{"--clients 1", many},
	columns:  []column{rate}, details: []column{p50, p99, {"peak memory of a host", "host_mib"}},
	rows: []row{{"1 client", "--clients 1"}, {"64 clients", many}},
}, {
	name: "recovery", seconds: 20, command: "internal/bench/jobs recovery --pawl pawl --json --rounds 3 --failures 1 --duration 100ms", quick: "--rounds 1",
	columns: []column{{"answer", "p50_us"}},
	rows: []row{
		{"a sidecar is killed", "work moved / runtime killed"},
		{"its application is killed", "work moved / application killed"},
		{"both hang, with a heartbeat timeout of 3 s", "work moved / pair stopped (3s)"},
		{"the server is killed, and started again", "server killed / and started again"},
	},
}}
