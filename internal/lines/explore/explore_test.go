package explore

import (
	"bufio"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/lines"
)

// play explores an application that answers each op with the given lines, and returns the report.
func play(t *testing.T, answers map[string]string) string {
	t.Helper()
	here, there := net.Pipe()
	defer here.Close()
	report := make(chan string, 1)
	go func() {
		for in := bufio.NewScanner(here); in.Scan(); {
			m, _ := lines.Decode(in.Bytes())
			if m.Op == "report" {
				report <- m.Error.Message
			} else if answer := answers[m.Op]; answer != "" {
				io.WriteString(here, answer+"\n")
			}
		}
	}()
	Run(t, lines.NewConn(there), Options{Runs: 1, patience: 100 * time.Millisecond})
	return <-report
}

func TestCodeThatNeverEnds(t *testing.T) {
	const (
		call     = `{"op":"call","n":1,"to":["A","a"],"method":"m"}`
		scenario = `{"op":"hello","v":1,"types":{"A":{"methods":["m"]}}}` + "\n" + call
		pong     = `{"op":"pong"}`
	)
	for want, answers := range map[string]map[string]string{
		"A/a.m  neither ends nor waits for Pawl":      {"scenario": scenario, "ping": pong},
		"blocks its event loop":                       {"scenario": scenario},
		"A/a.m holds its actor, and waits for A/a.m.": {"scenario": scenario, "ping": pong, "run": strings.Replace(call, "1", "2", 1)},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			if got := play(t, answers); !strings.Contains(got, want) || !strings.Contains(got, "does not end") || !strings.Contains(got, "timeline:") {
				t.Error(got)
			}
		})
	}
}
