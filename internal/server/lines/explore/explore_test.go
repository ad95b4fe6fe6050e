package explore

import (
	"bufio"
	"cmp"
	"fmt"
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

// explored explores an application whose scenario calls the method m of A/a, which has a durable field. Answer returns the lines for each other
// message. The result is the report's error, or "".
func explored(t *testing.T, o Options, answer func(*lines.Message) string) string {
	t.Helper()
	const begin = `{"op":"hello","v":2,"types":{"A":{"methods":["m"],"fields":["n"]}}}` + "\n" + `{"op":"call","n":1,"to":["A","a"],"method":"m","key":"k"}`
	here, there := net.Pipe()
	defer here.Close()
	report := make(chan string, 1)
	go func() {
		for in := bufio.NewScanner(here); in.Scan(); {
			m, _ := lines.Decode(in.Bytes())
			text := answer(m)
			switch m.Op {
			case "report":
				report <- cmp.Or(m.Error, &lines.Problem{}).Message
			case "scenario", "died":
				text = begin
			case "ping":
				text = `{"op":"pong"}`
			}
			if text != "" {
				io.WriteString(here, text+"\n")
			}
		}
	}()
	Run(t, lines.NewConn(there), o)
	return <-report
}

func TestACrashJustBeforeTheEndOfAnAuction(t *testing.T) {
	var end time.Time
	got := explored(t, Options{Runs: 10, Failures: 1}, func(m *lines.Message) string {
		switch {
		case m.Op == "scenario":
			end = m.At.Add(500 * time.Millisecond)
		case m.Op == "run":
			return fmt.Sprintf(`{"op":"end","run":%d,"value":%t}`, m.Run, m.At.Before(end))
		case m.N == 1 && string(m.Value) == "true":
			return `{"op":"verdict"}`
		case m.N == 1:
			return `{"op":"verdict","error":{"message":"the bid does not count"}}`
		}
		return ""
	})
	if !strings.Contains(got, "with one death of the process: the bid does not count") {
		t.Errorf("the report is %q", got)
	}
}

func TestAHeldMethodFailsTheRun(t *testing.T) {
	var run int64
	got := explored(t, Options{Runs: 1}, func(m *lines.Message) string {
		switch {
		case m.Op == "run":
			run = m.Run
			return fmt.Sprintf(`{"op":"act","n":2,"run":%d,"name":"wire"}`, run)
		case m.N == 2:
			return fmt.Sprintf(`{"op":"acted","n":3,"run":%d,"name":"wire","value":1}`, run)
		case m.N == 3:
			return fmt.Sprintf(`{"op":"end","run":%d,"set":{"n":1},"error":{"message":"no receipt"}}`, run)
		case m.N == 1:
			return `{"op":"verdict"}`
		}
		return ""
	})
	if !strings.Contains(got, `A/a.m has stopped: no receipt. The method holds its actor, because the action "wire" took effect`) {
		t.Errorf("the report is %q", got)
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
