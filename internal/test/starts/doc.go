// Package starts has the table of starts. It leads each way to start a run through the same events, on each engine: a refusal, a bug,
// a label, a limit, a new field, a renamed field and a roll-back. A new kind of start gets a row in kinds_test.go.
//
//	go test ./internal/test/starts                  # embedded, on a simulated clock
//	go test -tags systems ./internal/test/starts    # also three hosts, PostgreSQL, shards and Kafka
package starts
