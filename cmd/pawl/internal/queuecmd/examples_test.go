package queuecmd

import (
	"log/slog"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica/config"
)

const chronicleExamples = "queue/replica/config/testdata/reference-"

// manualExample returns the first configuration in the manual.
func manualExample(t *testing.T) string {
	t.Helper()
	_, text, _ := strings.Cut(exampleFile(t, "docs/parts/replication.md"), "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	return text
}

// TestEveryCommandOnEveryExample runs each command of `pawl queue` on each queue of the example configurations of
// Chronicle's documentation and of the manual.
func TestEveryCommandOnEveryExample(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"queues":     exampleFile(t, chronicleExamples+"queues.yaml"),
		"services":   exampleFile(t, chronicleExamples+"services.yaml"),
		"heartbeats": exampleFile(t, chronicleExamples+"heartbeats.yaml"),
		"manual":     manualExample(t),
	} {
		parsed, err := config.Parse(name, []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(text, "baseSourcePath") {
			text = strings.Replace(text, "baseSinkPath", `baseSourcePath: "replica/source", baseSinkPath`, 1)
		}
		for _, q := range parsed.Queues {
			t.Run(name+"/"+q.Name, func(t *testing.T) {
				t.Parallel()
				e := newEstate(t, text, false)
				if len(q.Hosts) == 0 {
					e.must(1, "appended 100 entries", numberedLines("local", 100), "append", q.Name)
					e.readingCommands(q.Name, 1, "local 99")
					e.must(1, "there is no damage", "", "repair", q.Name)
					return
				}
				e.replicationCommands(q)
			})
		}
	}
}

func (e *estate) readingCommands(name string, id core.HostID, last string) {
	e.t.Helper()
	e.must(id, last, "", "tail", name, "-n", "1")
	e.must(id, last, "", "tail", name, "--name", "billing")
	e.must(id, last, "", "dump", name, "--uncommitted")
	e.must(id, "billing", "", "stats", name)
	e.must(id, "billing", "", "positions", name)
	e.must(id, "", "", "positions", name, "--remove", "billing")
	e.must(id, "no problems found", "", "verify", name)
	e.must(id, "", "", "aside", name)
}

func (e *estate) replicationCommands(q config.Queue) {
	master, sink := q.Master, without(q.Hosts, q.Master)[0]
	sinkHost, _ := e.file(sink).Host(strconv.Itoa(int(sink)))
	e.start(q.Hosts...)
	e.awaitSource(q.Name, master)
	e.must(sink, q.Name+": source host", "", "replication", "status")
	want := numberedLines("first", 1000)
	e.must(master, "appended 1000 entries", want, "append", q.Name)
	e.refused(sink, "this host is a sink; the source is host", "no\n", "append", q.Name)
	e.awaitMessages(q.Name, want, q.Hosts...)
	for _, id := range q.Hosts {
		e.readingCommands(q.Name, id, "first 999")
	}

	e.must(master, "is now the source", "", "replication", "switch", q.Name, "--to", sinkHost.Name)
	e.awaitSource(q.Name, sink)
	e.must(sink, "appended 1 entries", "switched\n", "append", q.Name)
	want += "switched\n"
	e.awaitMessages(q.Name, want, q.Hosts...)

	e.stop(sink)
	takeOver := []string{"replication", "takeover", q.Name}
	if !q.Acknowledge {
		e.stuckAt(master, "promises that are needed: 2", "", takeOver...)
		takeOver = append(takeOver, "--force", "--yes")
	}
	e.must(master, "this host is now the source", "", takeOver...)
	e.must(sink, "there is no damage", "", "repair", q.Name, "--dry-run")
	e.must(sink, "put aside", "", "replication", "repair", q.Name, "--always")
	e.start(sink)
	e.awaitSource(q.Name, master)
	e.must(master, "appended 1 entries", "taken over\n", "append", q.Name)
	e.awaitMessages(q.Name, want+"taken over\n", q.Hosts...)
}

// TestMasterIsChanged: each host finds its copy after the file has a new master, on two machines and on one.
func TestMasterIsChanged(t *testing.T) {
	t.Parallel()
	for name, shared := range map[string]bool{"two machines": false, "one machine": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newEstate(t, exampleFile(t, chronicleExamples+"services.yaml"), shared)
			e.start(1, 2)
			e.awaitSource("queue-2", 1)
			e.awaitSource("queue-3", 1) // a copy names its host only from its first promise on
			want := numberedLines("acknowledged", 100)
			e.must(1, "appended 100 entries", want, "append", "queue-2")
			e.stopAll()

			e.text = strings.ReplaceAll(e.text, "master: hostA", "master: hostB")
			e.start(1, 2)
			if out := e.must(1, "", "", "dump", "queue-2", "--raw"); out != want {
				t.Fatalf("host 1 has lost its messages: %q", out)
			}
			e.awaitSource("queue-2", 1)
			e.must(1, "appended 1 entries", "later\n", "append", "queue-2")
			e.awaitMessages("queue-2", want+"later\n", 1, 2)
			if log := e.stop(2); strings.Contains(log, "is not used") {
				t.Errorf("a warning without a cause:\n%s", log)
			}
		})
	}
}

// TestHostNamesWhatItDoesNotUse: services, their unknown queues, and a copy that a new path has left behind.
func TestHostNamesWhatItDoesNotUse(t *testing.T) {
	t.Parallel()
	e := newEstate(t, exampleFile(t, chronicleExamples+"services.yaml"), false)
	e.start(1, 2)
	e.awaitSource("queue-2", 1)
	e.stopAll()
	e.text = strings.NewReplacer("path: queue-2", "path: moved",
		"    ...", "    risk: { inputs: [ queue-2, { input: queue-9 } ], output: queue-3, implClass: Risk }").Replace(e.text)
	e.start(2)
	log := e.stop(2)
	for _, want := range []string{"line 17: service risk is not started", `names the queue \"queue-9\"`, "sink2" + string(os.PathSeparator), "queue-2 holds a copy of host 2 that is not used"} {
		if !strings.Contains(log, want) {
			t.Errorf("the log lacks %q:\n%s", want, log)
		}
	}
	if n := strings.Count(log, "level=WARN msg=\"line"); n != 2 {
		t.Errorf("%d warnings about services, want 2:\n%s", n, log)
	}
}

// TestChangeOfTheSet follows the procedure of the manual: a host is added, and another one is removed.
func TestChangeOfTheSet(t *testing.T) {
	t.Parallel()
	three := manualExample(t)
	e := newEstate(t, strings.Replace(three, "[ one, two, three ]", "[ one, two ]", 1), false)
	e.start(1, 2)
	e.awaitSource("orders", 1)
	e.must(1, "appended", "before\n", "append", "orders")
	e.stopAll()
	e.text = strings.Replace(e.text, "[ one, two ]", "[ one, two, three ]", 1)
	e.start(1, 2, 3)
	e.awaitSource("orders", 1)
	e.awaitMessages("orders", "before\n", 3)

	e.stop(3)
	e.must(1, "appended", "while three is away\n", "append", "orders")
	e.stopAll()
	e.text = strings.Replace(e.text, "[ one, two, three ]", "[ one, three ]", 1)
	e.start(3)
	e.stuckAt(3, "the strategy or the replica set has changed", "", "replication", "takeover", "orders")
	e.start(1)
	e.awaitSource("orders", 1)
	e.awaitMessages("orders", "before\nwhile three is away\n", 1, 3)
}

// TestCommandsReachAProgram: the program of the manual is host one.
func TestCommandsReachAProgram(t *testing.T) {
	t.Parallel()
	e := newEstate(t, manualExample(t), false)
	host, err := e.file(1).Open("one", config.Options{Queue: queue.Config{CycleBytes: 65536}, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer host.Close()
	e.start(2, 3)
	e.awaitSource("orders", 1)
	if _, err := host.Queue("orders").Append(t.Context(), []byte("from the program")); err != nil {
		t.Fatal(err)
	}
	e.refused(1, "takes no appends from outside", "no\n", "append", "orders")
	e.must(1, "host 2 is now the source", "", "replication", "switch", "orders", "--to", "2")
	e.must(1, "this host is now the source", "", "replication", "takeover", "orders")
	e.awaitMessages("orders", "from the program\n", 1, 2, 3)
}

// TestAppendThatDoesNotCount: the command does not report success, and readers do not get the entry.
func TestAppendThatDoesNotCount(t *testing.T) {
	t.Parallel()
	e := newEstate(t, exampleFile(t, chronicleExamples+"services.yaml"), false)
	e.start(1, 2)
	e.awaitSource("queue-2", 1)
	e.must(1, "appended", "counts\n", "append", "queue-2")
	e.stop(2)
	e.stuckAt(1, "were appended and do not count yet", "waits\n", "append", "queue-2")
	if out := e.must(1, "counts", "", "tail", "queue-2"); strings.Contains(out, "waits") {
		t.Errorf("tail prints an entry that does not count:\n%s", out)
	}
	e.must(1, "waits", "", "tail", "queue-2", "--uncommitted")
	e.must(1, "do not count yet", "", "stats", "queue-2")
	e.refused(1, `has no queue "queue-4"`, "", "tail", "queue-4")
	e.refused(1, "not for a replicated queue", "", "append", "queue-2", "--durability", "every-append")
}
