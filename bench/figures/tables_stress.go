package main

var (
	peak     = column{"peak memory", "peak_mib"}
	takeOver = column{"takeover", "take_over_us"}
)

// stressTables measure failures, and engines with much data or other work.
var stressTables = []*table{{
	name: "restart", seconds: 10, command: "pawl bench reopen --json --rounds 5 --calls 300000", quick: "--rounds 1",
	columns: []column{{"first answer", "p50_us"}},
	rows: []row{
		{"no data", "first answer / no journal"},
		{"after 1,000 calls to 10 actors", "first answer / 1000 calls, 10 actors"},
		{"after 300,000 calls to 100,000 actors", "first answer / 300000 calls, 100000 actors"},
	},
}, {
	name: "recovery", seconds: 20, command: "pawl bench recovery --json --rounds 3 --failures 1 --duration 100ms", quick: oneRound,
	columns: []column{{"answer", "p50_us"}},
	rows: []row{
		{"a sidecar is killed", "work moved / runtime killed"},
		{"its application is killed", "work moved / application killed"},
		{"both hang, with a heartbeat timeout of 3 s", "work moved / pair stopped (3s)"},
		{"the server is killed, and started again", "server killed / and started again"},
	},
}, {
	name: "neighbours", seconds: 30, command: "pawl bench neighbours --json --rounds 3 --load list-all,purge,cancel-tree,write-large,garbage",
	quick:   "--rounds 1 --duration 150ms --size 1000",
	columns: []column{p99},
	rows: []row{
		{"nothing else", "list-all / idle"},
		{"listing all invocations", "list-all / busy"},
		{"purging an actor", "purge / busy"},
		{"canceling a tree of calls", "cancel-tree / busy"},
		{"writing values of 64 KiB at full speed", "write-large / busy"},
	},
}, {
	name: "memory", seconds: 75, command: "pawl bench size --json --many 1000000 --actors 200000 --live 20000", runs: 3,
	quick:   "--few 100 --many 1000 --actors 1000 --live 100",
	columns: []column{{"resident", "rss_mib"}},
	rows: []row{
		{"after the start", "after_start"},
		{"after a million calls to 1,000 actors", "after_many_calls"},
		{"200,000 actors, 20,000 of them live", "some_actors_live"},
		{"200,000 live actors", "all_actors_live"},
	},
}, {
	name: "backlog", seconds: 110, command: "bench/backlog --json --compare --tells 50000 --timers 30000 --times 6", runs: 3,
	quick:   "--tells 100 --timers 100",
	columns: []column{peak, takeOver},
	details: []column{{"tells/s", "ops_per_s"}},
	rows: []row{
		{"300,000 tells for 31 actors", "lines"},
		{"300,000 tells for as many actors", "actors"},
		{"180,000 reminders for tomorrow", "timers"},
	},
}, {
	name: "waiting", seconds: 55, command: "bench/backlog --json --tells 0 --timers 0 --sleeping 50000 --waking 20000", runs: 3,
	quick:   "--sleeping 10 --waking 200",
	columns: []column{peak, takeOver, {"wakes/s", "ops_per_s"}, {"slowest event", "max_us"}},
	rows:    []row{{"50,000 runs sleep", "sleeping"}, {"20,000 runs wake at once", "waking"}},
}, {
	name: "overload", seconds: 540, command: "bench/overload --json --duration 30s", runs: 3, quick: "--duration 100ms",
	columns: []column{{"runs ended/s", "ops_per_s"}, {"of the best rate", "of_best"}, peak, {"an event, p99", "event_p99_us"}, {"a child's result, p99", "child_p99_us"}},
	details: []column{{"whole run, p99", "p99_us"}, {"starts/s", "starts_per_s"}, factor},
	rows: []row{
		{"**Embedded:** 64 clients that wait", "local, steady"},
		{"3 times that rate", "local, 3 times"},
		{"10 times", "local, 10 times"},
		{"**PostgreSQL:** 64 clients that wait", "postgres, steady"},
		{"3 times that rate", "postgres, 3 times"},
		{"DBOS under the same load", "DBOS"},
		{"10 times", "postgres, 10 times"},
	},
}, {
	name: "turns", seconds: 240, command: "bench/turns", runs: 3, quick: "--waiting 200 --import 20",
	columns: []column{p50, {"slowest", "max_us"}, peak, {"starts/s", "starts_per_s"}},
	rows: []row{
		{"a place passes on, while 10,000 runs wait in 1,000 tenants", "few"},
		{"while 100,000 wait in 10,000 tenants", "many"},
		{"an order behind another tenant's import of 20,000", "normal"},
		{"the same with a high priority", "high"},
	},
}, {
	name: "lists", seconds: 360, command: "bench/lists --json --rounds 5 --duration 1s", quick: oneRound + " --ended 10000 --open 1000",
	columns: []column{p50, {"ten times the runs take", "p50_ratio"}},
	details: []column{p99},
	rows: []row{
		{"**One customer:** 1.1 million runs", "customer / many"},
		{"110,000 runs", "customer / a tenth"},
		{"**With a second label, which all runs have:** 1.1 million runs", "two labels / many"},
		{"110,000 runs", "two labels / a tenth"},
		{"**A customer with a tenth of all runs:** 1.1 million runs", "large customer / many"},
		{"110,000 runs", "large customer / a tenth"},
		{"**Four readers at once:** 1.1 million runs", "four readers / many"},
		{"110,000 runs", "four readers / a tenth"},
		{"**Beside 1,000 new runs a second:** 1.1 million runs", "traffic / many"},
		{"110,000 runs", "traffic / a tenth"},
		{"**Without a filter:** 1.1 million runs", "no filter / many"},
		{"110,000 runs", "no filter / a tenth"},
	},
}, {
	name: "large", seconds: 110, command: "bench/large --on postgres --divide 8", runs: 3, quick: "--divide 500",
	columns: []column{{"reads each", "reads"}, rate},
	details: []column{{"read each", "read_bytes"}},
	rows: []row{
		{"a call to an actor that is not in memory", "call"},
		{"the start of a run", "start"},
		{"an event that ends a waiting run", "offer"},
		{"the same, with 20 ms added to each read", "slow offer"},
		{"the result of an ended run", "result"},
	},
}}
