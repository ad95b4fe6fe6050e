package kafka_test

import (
	"testing"

	_ "github.com/pawl-go/pawl/engine/kafka"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
)

func TestWrongURLs(t *testing.T) {
	const base = "kafka://127.0.0.1:1?redis=redis://127.0.0.1:1"
	for url, want := range map[string]string{
		"kafka:":                     "no broker is named",
		"kafka://127.0.0.1:1":        "no Redis is named",
		base + "&keeper=maybe":       "not one of yes, prefer, no",
		base + "&tls=true":           "not one of yes, no",
		base + "&resume_timeout=0":   "not a time such as",
		base + "&lost=yes":           "not one of accept, stop",
		base + "&keys=a+day":         `parameter "keys"`,
		base + "&durability=process": `unknown parameter "durability"`,
		base + "&user=me":            "without sasl",
		base + "&sasl=scram-sha-512": "PAWL_KAFKA_PASSWORD",
		base:                         "cannot be reached",
	} {
		leadertest.Rejects(t, url, want)
	}
}
