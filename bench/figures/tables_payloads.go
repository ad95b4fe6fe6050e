package main

var (
	runRate    = column{"runs/s", "ops_per_s"}
	walPerByte = column{"WAL for a byte", "ratio_of_wal"}
	workerCPU  = column{"of the worker", "cpu_us_of_worker"}
	workerPeak = column{"peak memory", "peak_mib"}
)

const (
	briefly     = " --keep 8s --warm 12s --period 8s"
	oneOfShapes = "--warm 0s --period 30ms"
)

// payloadTables measure workflows with payloads under a sustained load.
var payloadTables = []*table{{
	name: "payloads", seconds: 950, runs: 3, command: "bench/shapes --json --shape order,document --side pawl,dbos --period 40s --beside 12s", quick: oneOfShapes + " --beside 30ms",
	columns: []column{runRate, factor, walPerByte},
	details: []column{p99, cpu, workerCPU, workerPeak},
	rows: []row{
		{"**Order:** Pawl", "order / pawl"},
		{"DBOS", "order / dbos"},
		{"**Document:** Pawl", "document / pawl"},
		{"DBOS", "document / dbos"},
		{"**50 orders a second beside half that rate of documents:** Pawl", "beside / pawl"},
		{"DBOS", "beside / dbos"},
	},
}, {
	name: "shapes", seconds: 430, runs: 3, command: "bench/shapes --json --shape empty,agent,large --side pawl,dbos" + briefly, quick: oneOfShapes,
	columns: []column{runRate, factor},
	details: []column{{"WAL each", "wal_bytes"}, p99, workerPeak},
	rows: []row{
		{"**Empty:** Pawl", "empty / pawl"},
		{"DBOS", "empty / dbos"},
		{"**Agent:** Pawl", "agent / pawl"},
		{"DBOS", "agent / dbos"},
		{"**Large:** Pawl", "large / pawl"},
		{"DBOS", "large / dbos"},
	},
}, {
	name: "pypayloads", seconds: 320, runs: 3, command: "bench/shapes --json --language python --shape order,document --side pawl,dbos" + briefly, quick: oneOfShapes,
	columns: []column{runRate, factor},
	details: []column{walPerByte, p99, cpu},
	rows: []row{
		{"**Order:** Pawl", "order / pawl"},
		{"DBOS", "order / dbos"},
		{"**Document:** Pawl", "document / pawl"},
		{"DBOS", "document / dbos"},
	},
}, {
	name: "localshapes", seconds: 130, runs: 3, command: "bench/shapes --json --shape order,document --side embedded" + briefly, quick: oneOfShapes,
	columns: []column{runRate},
	details: []column{p99, cpu, workerPeak},
	rows:    []row{{"order", "order / embedded"}, {"document", "document / embedded"}},
}, {
	name: "encrypted", seconds: 950, runs: 3, command: "bench/shapes --json --shape order,document --side pawl,encrypted --period 45s", quick: oneOfShapes,
	columns: []column{runRate, walPerByte, cpu, {"of the plain rate", "ratio_to_plain"}},
	rows: []row{
		{"**Order:** plain", "order / pawl"},
		{"encrypted", "order / encrypted"},
		{"**Document:** plain", "document / pawl"},
		{"encrypted", "document / encrypted"},
	},
}}
