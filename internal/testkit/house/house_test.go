package house

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// arrows says what a package, named by its directory, may import of the
// module. The longest row that is a prefix of the directory counts; "/..."
// stands for everything below. Arrows point down only.
var arrows = map[string][]string{
	"queue":                    {"internal/sys/durable", "queue/..."},
	"service":                  {"internal/sys/durable", "internal/progress", "queue/..."},
	"internal/progress":        {"queue"},
	"mesh":                     {"internal/sys/durable", "internal/sys/handshake", "internal/sys/socket", "mesh/..."},
	"engine":                   {"internal/compressed", "internal/shell", "internal/human", "engine/chain", "engine/shape", "engine/trace", "internal/wording"},
	"engine/shape":             {},
	"engine/actors":            {"engine"},
	"engine/chain":             {"engine"},
	"engine/permits":           {"engine", "engine/report"},
	"engine/internal/shards":   {"engine", "engine/internal/bug", "engine/report"},
	"engine/internal/bug":      {"engine"},
	"engine/internal/times":    {"engine"},
	"internal/testkit/queries": {"engine"},
	"internal/testkit/fields":  {},

	"internal/testkit/messages": {"internal/testkit/spawn"},
	"engine/report":             {"internal/shell", "internal/errmark", "internal/fate", "engine", "internal/wording"},
	"internal/httpapi/access":   {"internal/human"},
	"internal/httpapi/console":  {},
	"engine/trace":              {},
	"engine/enginetest":         {"internal/audit", "internal/fate", "internal/live", "internal/overlay", "engine", "engine/chain", "engine/report", "engine/trace", "internal/dispatch", "spec/check"}, // it drives an engine with the real runtime
	"engine/local":              {"internal/sys/durable", "internal/compressed", "internal/audit", "internal/encryption", "internal/fate", "internal/repair", "internal/errmark", "engine/internal/bug", "engine/internal/times", "internal/testkit/tripwire", "internal/testkit/platform", "internal/shell", "internal/replay", "internal/rewind", "internal/args", "internal/sys/handshake", "internal/human", "engine", "engine/shelf", "engine/actors", "engine/chain", "engine/trace", "engine/local/...", "engine/permits", "engine/report", "internal/httpapi/view", "internal/cron", "internal/testkit/mutant", "internal/ordered", "internal/overlay", "internal/release", "internal/sys/secret", "internal/sys/socket", "queue/...", "internal/wording", "internal/memory"},
	"engine/tape":               {"internal/encryption", "engine", "engine/tape/...", "queue", "queue/waiters"},
	"engine/shelf":              {"internal/encryption", "engine", "engine/shelf"},
	"engine/keeper":             {"internal/bus", "engine/keeper/internal/relay", "internal/encryption", "engine", "engine/internal/shards", "internal/backup", "engine/keeper/internal/duty", "engine/local", "engine/report", "engine/remote", "engine/shelf", "engine/tape/...", "internal/sys/handshake", "internal/sys/inlet", "internal/sys/socket", "queue", "internal/memory"},
	"engine/kafka":              {"engine", "engine/keeper", "engine/shelf/...", "engine/tape/...", "internal/human", "internal/sys/secret", "internal/sys/tlsfiles"},
	"engine/postgres":           {"internal/bus", "engine", "engine/keeper", "engine/postgres/internal/ring", "engine/shelf", "engine/tape", "internal/sys/socket"},
	"engine/remote":             {"internal/compressed", "internal/bus", "engine", "engine/internal/bug", "engine/internal/times", "engine/remote/...", "engine/trace", "internal/backup", "internal/sys/handshake", "internal/testkit/mutant", "internal/sys/secret", "internal/sys/socket", "internal/sys/tlsfiles", "internal/wording"},
	"internal/compressed":       {},
	"internal/memory":           {},
	"internal/bus":              {},
	"internal/args":             {},
	"internal/audit":            {"internal/sys/durable", "engine"},
	"internal/backup":           {"internal/sys/durable", "internal/encryption"},
	"internal/encryption":       {"internal/human"},
	"engine/hosts":              {"engine", "engine/local", "engine/remote", "internal/sys/inlet", "queue/replica/..."},
	"internal/testkit/browser":  {"internal/sys/system"},
	"internal/human":            {},
	"internal/findings":         {"engine", "internal/human"},
	"internal/shell":            {},
	"internal/wording":          {},
	"internal/sys/durable":      {"queue/disk"},
	"internal/sys/inlet":        {},
	"internal/member":           {"engine", "internal/dispatch", "internal/lines", "internal/live", "internal/release", "internal/topics", "internal/httpapi/v1", "internal/webhook"},
	"internal/testkit/mutant":   {},
	"internal/ordered":          {},
	"internal/overlay":          {"engine", "internal/ordered"},
	"internal/sys/ports":        {},
	"internal/testkit/spawn":    {"internal/sys/system"}, // it sees the program from outside, as processes
	"internal/testkit/rig":      {"internal/testkit/spawn", "internal/testkit/servers", "internal/sys/system", "internal/sys/ports"},
	"conformance":               {"spec/check", "internal/testkit/rig"},
	"internal/repair":           {"engine", "internal/errmark", "internal/human", "internal/replay", "internal/rewind", "internal/shell", "internal/testkit/mutant"},
	"internal/replay":           {"internal/fate", "engine", "internal/args", "internal/errmark", "internal/rewind", "internal/shell", "internal/wording"},
	"internal/rehearsal":        {"engine", "internal/errmark", "internal/replay", "internal/wording"},
	"internal/rewind":           {},
	"internal/errmark":          {"engine", "internal/wording"},
	"internal/testengine":       {"engine"},
	"internal/structcopy":       {},
	"spec/workflow":             {"engine", "internal/replay", "spec/..."}, // it explores the real code
	"internal/dispatch":         {"internal/compressed", "internal/errcodec", "internal/errmark", "internal/fate", "internal/rehearsal", "internal/replay", "internal/rewind", "engine", "engine/actors", "engine/chain", "engine/trace", "internal/cron", "internal/sys/goroutine", "internal/testkit/mutant", "internal/dispatch/...", "internal/shell", "internal/wording", "internal/memory"},
	"internal/testkit/house":    {},
	"api":                       {},
	"internal/probe":            {"engine", "internal/dispatch"},
	"internal/testkit/sim":      {"internal/audit", "internal/bus", "internal/encryption", "internal/testkit/queries", "internal/testkit/tripwire", "internal/sys/goroutine", "internal/fate", "engine", "engine/trace", "engine/keeper", "engine/local/memdisk", "engine/report", "engine/shelf/...", "engine/tape/...", "internal/dispatch", "internal/errmark", "internal/fit", "internal/rehearsal", "internal/testkit/sim/...", "queue", "spec/check"},
	"internal/sqlstate":         {},
	"internal/fate":             {"internal/sqlstate", "internal/testkit/mutant"},
	"internal/release":          {},
	"internal/sys/secret":       {"internal/human"},
	"internal/sys/socket":       {"internal/sys/system"},
	"internal/sys/goroutine":    {},
	"internal/sys/system":       {},
	"internal/sys/tlsfiles":     {"internal/human", "internal/sys/tlsfiles/..."},
	"internal/topics":           {"engine", "internal/audit", "internal/args", "internal/dispatch"},
	"internal/webhook":          {"engine", "engine/report", "internal/dispatch", "internal/human", "internal/topics"},
	"internal/httpapi/web":      {"internal/httpapi/web/..."},
	"internal/httpapi/v1":       {"internal/shell", "internal/audit", "internal/findings", "internal/wording", "internal/live", "internal/human", "engine", "engine/chain", "engine/report", "internal/httpapi/access", "internal/args", "internal/httpapi/console", "internal/cron", "internal/backup", "internal/dispatch", "internal/release", "internal/sys/secret", "internal/sys/socket", "internal/sys/tlsfiles", "internal/topics", "internal/httpapi/v1/...", "internal/httpapi/view", "internal/httpapi/web", "internal/memory"},
	"internal/httpapi/view":     {"engine"},
	"sidecar":                   {"engine", "internal/args", "internal/sys/ports", "internal/dispatch", "internal/member", "internal/sys/system", "internal/topics", "internal/httpapi/v1", "internal/httpapi/web", "sidecar/..."},
	"spec":                      {"spec/..."},
	"spec/check":                {"engine/trace", "spec"},
	"":                          {"engine", "engine/chain", "engine/local", "engine/remote", "engine/report", "internal/..."},
	"cmd":                       {"", "engine/...", "internal/...", "mesh", "queue/...", "bench/...", "cmd/...", "sidecar/...", "database", "outbox", "service"},
	"pawltest":                  {"", "engine/...", "internal/errmark", "internal/probe", "internal/replay", "internal/dispatch", "internal/exactjson", "internal/outboxfeed", "internal/testengine", "internal/encryption", "internal/webhook", "internal/testkit/sim", "queue", "spec/check", "internal/shell", "internal/wording"}, // a test kit: it may look inside
	"test":                      {"", "engine", "engine/kafka", "engine/local", "engine/postgres", "examples/...", "outbox", "queue", "service", "test/...", "internal/testkit/...", "internal/sys/ports", "internal/sys/system", "internal/httpapi/web", "spec/check", "internal/memory"},
	"examples":                  {"", "engine/local", "examples/...", "test/...", "internal/testkit/spawn", "internal/sys/ports", "internal/testkit/rig", "internal/sys/system", "internal/httpapi/web", "spec/check"},
	"examples/billing":          {"examples/billing", "test/examples/billingrun", "internal/testkit/spawn", "queue/replica/config", "service"},
	"examples/orders":           {"", "engine/postgres", "examples/orders/...", "test/examples/ordersrun", "internal/testkit/spawn", "internal/sys/ports", "internal/testkit/servers", "internal/httpapi/web", "outbox"},
	"outbox":                    {"", "engine", "internal/dispatch", "internal/exactjson", "internal/probe"},
	"database":                  {"", "internal/dispatch", "internal/exactjson", "internal/sqlstate"},
	"examples/database":         {"", "database", "outbox"},
	"examples/replicated":       {"queue", "queue/replica", "queue/replica/config"},
	"examples/prices":           {"mesh"},
	"examples/chat":             {"mesh", "mesh/gossip"}, // the mesh stands alone
	"bench":                     {"", "engine/...", "internal/testkit/spawn", "internal/sys/ports", "internal/testkit/rig", "internal/testkit/servers", "internal/sys/system", "internal/httpapi/web", "mesh", "queue/...", "bench/..."},

	"engine/keeper/keepertest": {"internal/encryption", "", "engine/...", "internal/testkit/spawn", "internal/sys/ports", "internal/sys/system", "queue/replica/faultnet", "spec/check"}, // its tests are programs
	"queue/replica/config":     {"internal/human", "internal/sys/secret", "internal/sys/socket", "internal/sys/tlsfiles", "queue/..."},
	"internal/sys/handshake":   {},
	"queue/replica":            {"internal/sys/durable", "internal/progress", "internal/shell", "internal/sys/handshake", "internal/sys/socket", "queue/..."},
	"internal/chaos":           {"internal/sys/durable", "internal/chaos", "internal/human", "internal/testkit/spawn", "internal/sys/system", "spec/check"},
	"examples/shipping":        {"", "engine/kafka", "engine/postgres", "examples/shipping/...", "internal/..."}, // it is the evaluation too
	"queue/replica/control":    {"internal/sys/socket", "queue/..."},
	"queue/replica/soak":       {"internal/testkit/spawn", "internal/sys/system", "queue/..."},
	"mesh/soak":                {"internal/testkit/spawn", "mesh"},
	"test/examples/billingrun": {"examples/billing", "test/crash", "internal/sys/ports", "internal/testkit/spawn", "queue", "queue/replica", "queue/replica/config", "queue/replica/control", "service"},
	"test/crash/hosts":         {"test/crash", "internal/sys/ports", "internal/sys/system", "queue/replica", "queue/replica/config", "queue/replica/control"}, // it is the operator

	"internal/testkit/suites": {},

	"internal/live":             {"engine", "internal/dispatch", "internal/overlay", "internal/memory"},
	"internal/cron":             {},
	"internal/slips":            {},
	"internal/errcodec":         {"engine", "internal/exactjson"},
	"internal/scan":             {"engine", "internal/exactjson"},
	"internal/exactjson":        {"engine"},
	"internal/dev":              {"engine", "internal/lines", "internal/sys/system"},
	"internal/fit":              {"engine", "engine/report", "internal/dispatch", "internal/human", "internal/rehearsal", "internal/replay", "internal/topics", "internal/wording"},
	"internal/lines":            {"internal/errmark", "internal/sqlstate", "internal/exactjson", "internal/fate", "internal/live", "engine", "engine/report", "internal/args", "internal/cron", "internal/dispatch", "internal/fit", "internal/httpapi/view", "internal/overlay", "internal/rehearsal", "internal/topics", "internal/wording"},
	"internal/testkit/tripwire": {},
	"internal/testkit/platform": {},

	"internal/lines/explore": {"engine", "engine/local/memdisk", "internal/dispatch", "internal/errmark", "internal/fate", "internal/lines", "internal/outboxfeed", "internal/topics", "queue", "internal/wording"},
	"internal/outboxfeed":    {"engine", "internal/dispatch"},
	"sdk":                    {"internal/lines", "internal/testkit/spawn"},

	"internal/testkit/servers": {"engine", "internal/sys/ports", "internal/testkit/spawn"},
	"test/failover":            {"", "engine/...", "examples/...", "test/...", "internal/testkit/spawn", "internal/dispatch", "internal/testkit/servers", "internal/probe", "spec/check"}, // it counts the runs of methods
}

// confined names modules of others that only some packages may import, and why.
var confined = []struct {
	prefix string
	within []string
	why    string
}{
	{"github.com/cockroachdb/pebble", []string{"engine/local"}, "only the local engine has a store"},
	{"github.com/twmb/franz-go", []string{"engine/tape/kafka", "engine/kafka", "bench"}, "only the engine on Kafka and its benchmark need its client"},
	{"github.com/jackc", []string{"engine/postgres", "bench/aged", "bench/shapes", "cmd/pawl/internal/databasecmd", "examples/database", "examples/orders", "test/examples/ordersrun"}, "applications bring their own driver"},
	{"github.com/redis", []string{"engine/shelf/redis"}, "only the state in Redis needs its client"},
	{"github.com/RaduBerinde/btreemap", []string{"internal/ordered"}, "one kind of ordered map is enough"},
	{"github.com/hashicorp/memberlist", []string{"mesh/gossip"}, "gossip is for who asks for it"},
	{"go.etcd.io/raft", []string{"queue/replica/elect"}, "nothing else elects"},
	{"github.com/spf13/cobra", []string{"cmd"}, "flags are the command line's"},
	{"golang.org/x/tools", []string{"internal/slips", "cmd/pawlvet"}, "only the analyzer reads Go code"},
}

func TestArrows(t *testing.T) {
	for _, p := range tree(t) {
		row, ok := rowOf(p.dir)
		if !ok {
			t.Errorf("package %s has no row: say in internal/testkit/house what it may import", p.dir)
			continue
		}
		for imp, file := range p.imports {
			rest, ours := strings.CutPrefix(imp, module)
			if ours && !allowed(arrows[row], strings.TrimPrefix(rest, "/")) {
				t.Errorf("%s imports %s: not an arrow of %q", file, imp, row)
			}
		}
	}
}

// In the dispatcher, the rules of workflows stay in the files workflow*.go. These other files make steps of runs too, or ask a rehearsal.
func TestDispatcherOfActorsLeavesWorkflowsAside(t *testing.T) {
	want := strings.Fields("action call cancelrequest component offer once openactions question read repetition request requestwait rest wait")
	var got []string
	sources(t, func(file string, text []byte) {
		name, ok := strings.CutPrefix(strings.TrimSuffix(file, ".go"), "internal/dispatch/")
		if ok && !strings.HasPrefix(name, "workflow") && regexp.MustCompile(`/internal/(replay|rehearsal)"`).Match(text) {
			got = append(got, name)
		}
	})
	if !slices.Equal(got, want) {
		t.Errorf("these files of the dispatcher import replay or rehearsal:\n%v, want only\n%v", got, want)
	}
}

// Each further caller of rewind.Rewind is a further translation of the record, with blind spots of its own. docs/internals/books.md says why
// the component has four.
func TestWhoDecidesOnGoingBack(t *testing.T) {
	want := strings.Fields(`engine/local/internal/flow/reopensteps.go internal/dispatch/refusals.go internal/dispatch/repetition.go
		internal/repair/fates.go internal/repair/refusals.go internal/replay/goback.go internal/replay/refusals.go`)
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
		if strings.Contains(p.comment, ":\nThis package is part of") {
			t.Errorf("the comment of package %s has the sentence on the machinery between a colon and its list", p.dir)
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
		"internal/httpapi/web/server.go":   "it is the one",
		"queue/replica/control/control.go": "a Unix socket, which no browser speaks to",
		"bench/httpapp.go":                 "it is measured beside us, and has nothing but counters",
	}
	serves := regexp.MustCompile(`\bhttp\.(Server\{|Serve(TLS)?\(|ListenAndServe)|\bhttptest\.New.*Server\(`)
	found := 0
	sources(t, func(file string, text []byte) {
		switch why := except[file]; {
		case !serves.Match(text):
		case why != "":
			found++
		case !strings.HasPrefix(file, "internal/testkit/rig/"): // of tests
			t.Errorf("%s serves HTTP by itself: use internal/httpapi/web", file)
		}
	})
	if found != len(except) {
		t.Errorf("found %d of %d exceptions: has their form changed?", found, len(except))
	}
}

// rowOf finds the longest row of arrows that holds dir.
func rowOf(dir string) (string, bool) {
	best, found := "", false
	for row := range arrows {
		if below(dir, row) && (row != "" || dir == "") && (!found || len(row) > len(best)) {
			best, found = row, true
		}
	}
	return best, found
}

// allowed reports whether a row permits an import of the module's package dir.
func allowed(row []string, dir string) bool {
	return slices.ContainsFunc(row, func(pattern string) bool {
		if tree, ok := strings.CutSuffix(pattern, "/..."); ok {
			return below(dir, tree)
		}
		return dir == pattern
	})
}

func below(dir, tree string) bool {
	return tree == "" || dir == tree || strings.HasPrefix(dir, tree+"/")
}

func TestRowOf(t *testing.T) {
	for dir, want := range map[string]string{
		"": "", "queue": "queue", "engine": "engine", "engine/local": "engine/local",
		"engine/local/flow": "engine/local", "engine/other": "engine", "cmd/pawl": "cmd",
	} {
		if got, ok := rowOf(dir); !ok || got != want {
			t.Errorf("rowOf(%q) = %q, %v; want %q", dir, got, ok, want)
		}
	}
	if row, ok := rowOf("nowhere"); ok {
		t.Errorf("rowOf(nowhere) = %q, want none", row)
	}
	if allowed([]string{"engine"}, "engine/local") || !allowed([]string{"queue/..."}, "queue/replica") {
		t.Error("allowed does not tell a package from what is below it")
	}
}
