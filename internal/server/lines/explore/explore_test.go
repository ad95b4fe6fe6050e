package explore

import (
	"bufio"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/server/lines"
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

func TestUnboundedRunOutlastsABreakpoint(t *testing.T) {
	const patience = time.Millisecond
	here, there := net.Pipe()
	defer here.Close()
	report := make(chan *lines.Message, 1)
	go func() {
		for in := bufio.NewScanner(here); in.Scan(); {
			switch m, _ := lines.Decode(in.Bytes()); m.Op {
			case "scenario":
				<-time.After(20 * mostSilences * patience) // the silence is the subject
				io.WriteString(here, `{"op":"hello","v":2}`+"\n"+`{"op":"verdict"}`+"\n")
			case "ping":
				io.WriteString(here, `{"op":"pong"}`+"\n")
			case "report":
				report <- m
			}
		}
	}()
	Run(t, lines.NewConn(there), Options{Runs: 1, Unbounded: true, patience: patience})
	if m := <-report; m.Error != nil {
		t.Error(m.Error.Message)
	}
}

func TestCodeThatNeverEnds(t *testing.T) {
	const (
		call     = `{"op":"call","n":1,"to":["A","a"],"method":"m"}`
		scenario = `{"op":"hello","v":2,"types":{"A":{"methods":["m"]}}}` + "\n" + call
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
