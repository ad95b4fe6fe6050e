package main

// partTables measure the packages below the engine.
var partTables = []*table{{
	name: "mesh", seconds: 25, command: "bench/protoactor --json --rounds 3 --duration 200ms", quick: oneRound,
	columns: []column{rate},
	details: []column{p50},
	rows: []row{
		{"**tell on the same node**", "local-tell / pawl mesh"},
		{"protoactor-go", "local-tell / protoactor-go"},
		{"**ask on the same node**", "local-ask / pawl mesh"},
		{"protoactor-go", "local-ask / protoactor-go"},
		{"**tell to another node**", "remote-tell / pawl mesh"},
		{"protoactor-go", "remote-tell / protoactor-go"},
		{"**ask another node**", "remote-ask / pawl mesh"},
		{"protoactor-go", "remote-ask / protoactor-go"},
	},
}, {
	name: "queue", seconds: 25, command: "pawl bench overhead --json --rounds 3 --duration 250ms", quick: oneRound,
	columns: []column{rate},
	rows: []row{
		{"**append 128 B**", "append-128 / pawl queue"},
		{"a bare mapped log", "append-128 / bare mapped log"},
		{"**read**", "read / pawl queue"},
		{"a bare mapped log", "read / bare mapped log"},
		{"**append, acknowledged by a second host**", "ack-128 / pawl replica"},
		{"bare TCP", "ack-128 / bare TCP"},
	},
}}
