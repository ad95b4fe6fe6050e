package main

// partTables measure the packages below the engine.
var partTables = []*table{{
	name: "mesh", seconds: 25, command: "bench/protoactor --json --rounds 3 --duration 200ms", quick: oneRound,
	columns: []column{p50, rate},
	details: []column{p99, cpu},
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
	name: "queue", seconds: 25, command: "pawl bench overhead --json --rounds 3 --duration 250ms", quick: oneRound,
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
}}
