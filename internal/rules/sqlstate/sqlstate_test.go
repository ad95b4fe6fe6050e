package sqlstate

import (
	"encoding/json/v2"
	"fmt"
	"os"
	"strings"
	"testing"
)

type driverError struct{ severity, state string }

func (e driverError) Error() string    { return e.severity + ": it has failed" }
func (e driverError) SQLState() string { return e.state }

// TestClasses reads the table that also tests the SDKs. Each entry is a severity and an SQLSTATE.
func TestClasses(t *testing.T) {
	b, _ := os.ReadFile("testdata/classes.json")
	var cases map[string][]string
	if err := json.Unmarshal(b, &cases); err != nil {
		t.Fatal(err)
	}
	names := map[Class]string{Final: "final", Conflict: "conflict", Outage: "outage", Overload: "overload"}
	for want, entries := range cases {
		for _, entry := range entries {
			severity, state, _ := strings.Cut(entry, " ")
			if got := names[ClassOf(fmt.Errorf("wrapped: %w", driverError{severity, state}))]; got != want {
				t.Errorf("%s is %s, want %s", entry, got, want)
			}
		}
	}
}
