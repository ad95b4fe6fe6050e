package queuecmd

import (
	"regexp"
	"strings"
	"testing"
)

// TestAPairLosesAHost: the takeover says that appends will wait, and each way on that it names works.
func TestAPairLosesAHost(t *testing.T) {
	t.Parallel()
	for way, goOn := range map[string]func(*estate){
		"start hostA again": func(e *estate) { e.start(1) },
		"an empty directory": func(e *estate) {
			e.wipe(1)
			e.start(1)
		},
		"strategy: any, whenOver: flush": func(e *estate) {
			e.stop(2)
			e.text = strings.Replace(e.text, "acknowledge: true", "acknowledge: true, strategy: any, whenOver: flush", 1)
			e.start(2)
			if out := e.must(2, "is now the source", "", "replication", "takeover", "queue-2", "--force", "--yes"); strings.Contains(out, "appends") {
				e.t.Errorf("a warning without a cause:\n%s", out)
			}
		},
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			e := newEstate(t, exampleFile(t, chronicleExamples+"services.yaml"), false)
			e.start(1, 2)
			e.awaitSource("queue-2", 1)
			e.must(1, "appended", "first\n", "append", "queue-2")
			e.stop(1)
			out := e.must(2, "appends to queue-2 wait", "", "replication", "takeover", "queue-2")
			if !strings.Contains(out, way) {
				t.Fatalf("the command does not name this way:\n%s", out)
			}
			e.must(2, "appends to queue-2 wait", "", "replication", "status")
			goOn(e)
			e.must(2, "appended", "second\n", "append", "queue-2")
			if e.running[1] == nil {
				e.start(1)
			}
			e.awaitMessages("queue-2", "first\nsecond\n", 1, 2)
		})
	}
}

// TestTheRecipeForTwoHosts loses each host of the manual's pair in turn.
func TestTheRecipeForTwoHosts(t *testing.T) {
	t.Parallel()
	recipe := regexp.MustCompile("(?s)## Two hosts.*?```yaml\n(.*?)```").FindStringSubmatch(exampleFile(t, "docs/parts/replication.md"))
	if recipe == nil {
		t.Fatal("the manual has no recipe")
	}
	hosts, _, _ := strings.Cut(manualExample(t), "replicaSets:")
	e := newEstate(t, hosts+recipe[1], false)
	e.start(1, 2)
	e.awaitSource("orders", 1)
	e.stop(2)
	e.must(1, "appended", "without two\n", "append", "orders")
	e.start(2)
	e.awaitSource("orders", 1)
	e.must(1, "appended", "with both\n", "append", "orders")
	e.awaitSource("orders", 1)
	e.stop(1)
	e.must(2, "is now the source", "", "replication", "takeover", "--set", "pair", "--force", "--yes")
	e.must(2, "appended", "without one\n", "append", "orders")
	e.start(1)
	e.awaitMessages("orders", "without two\nwith both\nwithout one\n", 1, 2)
}

// TestAWholeSetMoves: the queues begin on three hosts, and a queue of another set stays.
func TestAWholeSetMoves(t *testing.T) {
	t.Parallel()
	text := strings.Replace(manualExample(t), "replicaSets:\n", "replicaSets:\n  other: [ one, three ]\n  unused: [ one ]\n", 1) + `
  second: { replicaSets: [ all ], masterId: 2, acknowledge: true, strategy: majority }
  third: { replicaSets: [ all ], masterId: 3, acknowledge: true, strategy: majority }
  apart: { replicaSets: [ other ], masterId: 1, acknowledge: true }
`
	e, set := newEstate(t, text, false), []string{"orders", "second", "third"}
	e.start(1, 2, 3)
	e.awaitSource("orders", 1)
	e.awaitSource("second", 2)
	e.awaitSource("third", 3)
	e.must(1, "host 3 is now the source of second", "", "replication", "switch", "--set", "all", "--to", "three")
	for _, name := range set {
		e.must(3, "appended", "switched\n", "append", name)
		e.awaitSource(name, 3)
	}
	e.awaitSource("apart", 1)

	e.stop(3)
	e.must(2, "this host is now the source of third", "", "replication", "takeover", "--set", "all")
	for _, name := range set {
		e.must(2, "appended", "taken over\n", "append", name)
		e.awaitMessages(name, "switched\ntaken over\n", 1, 2)
		e.awaitSource(name, 2)
	}
	e.refused(1, "switch queue third to host 3: the source, host 2, says:", "", "replication", "switch", "--set", "all", "--to", "three")
	e.refused(1, "it has other, unused, all", "", "replication", "switch", "--set", "none", "--to", "one")
	e.refused(1, "has no queues", "", "replication", "takeover", "--set", "unused")
	e.refused(2, "host two is not in", "", "replication", "takeover", "--set", "other")
	e.refused(1, "either", "", "replication", "takeover", "orders", "--set", "all")
	e.refused(1, "either", "", "replication", "takeover")
}
