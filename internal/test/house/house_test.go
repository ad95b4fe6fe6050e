package house

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// confined names modules of others that only some packages may import, and why.
var confined = []struct {
	prefix string
	within []string
	why    string
}{
	{"github.com/cockroachdb/pebble", []string{"internal/engine/local"}, "only the local engine has a store"},
	{"github.com/twmb/franz-go", []string{"internal/engine/tape/kafka", "engine/kafka", "internal/bench"}, "only the engine on Kafka and its benchmark need its client"},
	{"github.com/jackc", []string{"engine/postgres", "internal/bench/aged", "internal/bench/shapes", "cmd/pawl/internal/databasecmd", "examples/database", "examples/orders", "internal/test/examples/ordersrun"}, "applications bring their own driver"},
	{"github.com/redis", []string{"internal/engine/shelf/redis"}, "only the state in Redis needs its client"},
	{"github.com/RaduBerinde/btreemap", []string{"internal/sys/ordered"}, "one kind of ordered map is enough"},
	{"github.com/hashicorp/memberlist", []string{"mesh/gossip"}, "gossip is for who asks for it"},
	{"go.etcd.io/raft", []string{"internal/replica/elect"}, "nothing else elects"},
	{"github.com/spf13/cobra", []string{"cmd"}, "flags are the command line's"},
	{"golang.org/x/tools", []string{"internal/devtools/slips", "cmd/pawlvet"}, "only the analyzer reads Go code"},
}

// In the dispatcher, the rules of workflows stay in the files workflow*.go. These other files make steps of runs too, ask a rehearsal, or digest an input as a run does.
func TestDispatcherOfActorsLeavesWorkflowsAside(t *testing.T) {
	want := strings.Fields("action call cancelrequest offer once question read recall repetition request requestwait rest wait worker")
	var got []string
	sources(t, func(file string, text []byte) {
		name, ok := strings.CutPrefix(strings.TrimSuffix(file, ".go"), "internal/worker/dispatch/")
		if ok && !strings.HasPrefix(name, "workflow") && regexp.MustCompile(`/internal/(rules/replay|worker/rehearsal)"`).Match(text) {
			got = append(got, name)
		}
	})
	if !slices.Equal(got, want) {
		t.Errorf("these files of the dispatcher import replay or rehearsal:\n%v, want only\n%v", got, want)
	}
}

// Each further caller of rewind.Rewind is a further translation of the record, with blind spots of its own. docs/internals/books.md says why
// the worker has four.
func TestWhoDecidesOnGoingBack(t *testing.T) {
	want := strings.Fields(`internal/engine/local/internal/flow/reopensteps.go internal/rules/repair/fates.go internal/rules/repair/refusals.go
		internal/rules/replay/goback.go internal/rules/replay/refusals.go internal/worker/dispatch/refusals.go internal/worker/dispatch/repetition.go`)
	var got []string
	sources(t, func(file string, text []byte) {
		if strings.Contains(string(text), "rewind.Rewind(") {
			got = append(got, file)
		}
	})
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("these files call rewind.Rewind:\n%v, want only\n%v", got, want)
	}
}

func TestConfinedModules(t *testing.T) {
	for _, p := range tree(t) {
		for imp, file := range p.imports {
			for _, c := range confined {
				within := slices.ContainsFunc(c.within, func(tree string) bool { return below(p.dir, tree) })
				if strings.HasPrefix(imp, c.prefix) && !within {
					t.Errorf("%s imports %s: %s", file, imp, c.why)
				}
			}
		}
	}
}

func TestPackageComments(t *testing.T) {
	for _, p := range tree(t) {
		if p.comment == "" {
			t.Errorf("package %s (in %q) has no package comment", p.name, p.dir)
			continue
		}
		want := "Package " + p.name + " "
		if p.name != "main" && !strings.HasPrefix(p.comment, want) {
			t.Errorf("the comment of package %s does not begin with %q", p.dir, want)
		}
	}
}

func TestPackageNames(t *testing.T) {
	empty := []string{"util", "utils", "common", "helper", "helpers", "types", "misc", "shared", "base"}
	for _, p := range tree(t) {
		if slices.Contains(empty, p.name) {
			t.Errorf("package %s: a name that says nothing", p.dir)
		}
	}
}

// Whatever listens for HTTP keeps strangers' web pages out, since package web does.
func TestOnlyWebServesHTTP(t *testing.T) {
	except := map[string]string{
		"internal/server/httpapi/web/server.go":  "it is the one",
		"internal/replica/control/control.go":    "a Unix socket, which no browser speaks to",
		"internal/bench/httpapp.go":              "it is measured beside us, and has nothing but counters",
		"internal/bench/rolling/replica/main.go": "it is also built with earlier commits, so it imports only public packages",
	}
	serves := regexp.MustCompile(`\bhttp\.(Server\{|Serve(TLS)?\(|ListenAndServe)|\bhttptest\.New.*Server\(`)
	found := 0
	sources(t, func(file string, text []byte) {
		switch why := except[file]; {
		case !serves.Match(text):
		case why != "":
			found++
		case !strings.HasPrefix(file, "internal/test/kit/rig/"): // of tests
			t.Errorf("%s serves HTTP by itself: use internal/server/httpapi/web", file)
		}
	})
	if found != len(except) {
		t.Errorf("found %d of %d exceptions: has their form changed?", found, len(except))
	}
}

func below(dir, tree string) bool {
	return tree == "" || dir == tree || strings.HasPrefix(dir, tree+"/")
}
