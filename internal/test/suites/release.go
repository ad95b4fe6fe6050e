package main

// release has every Go test without -short, in every variant, and the full simulation. Split a part that takes more than
// 20 minutes on two processors, and name each part in CONTRIBUTING.md.
var release = []part{
	{name: "core", tests: append(in("pawltest internal/spec internal/test/dispatch internal/test/httpapi internal/test/house internal/test/suites internal/test/api ."), modules("otelpawl")...)},
	{name: "go-sdk", tests: in("internal/test/gosdk")},
	{name: "engines", tests: in("internal/engine internal/contract internal/report")},
	{name: "postgres", tests: in("engine/postgres outbox")},
	{name: "kafka", tests: in("engine/kafka")},
	{name: "queue", tests: in("queue mesh service internal/replica internal/test/queuesoak internal/test/meshsoak"), make: "plainfiles"},
	{name: "mutants", make: "mutants"},
	{name: "command", tests: in("cmd")},
	{name: "upgrades", tests: named("cmd/pawl", "TestUpgrade TestMixedReleases TestRestoreIntoShards")},
	{name: "kills", tests: in("internal/test")},
	// A named test must not be skipped, so this part fails on a machine that cannot make network namespaces.
	{name: "apart", tests: append(named("internal/test/apart", "TestScenes TestBadDays TestLanguages"), in("internal/test/apart")...)},
	{name: "examples", tests: append(in("examples internal/devtools/slips"), modules("examples/uploads")...), make: "evaluation"},
	{name: "console", tests: in("internal/server/httpapi/console internal/test/kit/browser")},
	{name: "sidecar", tests: in("internal/server/sidecar")},
	{name: "database", tests: in("database internal/test/endings internal/test/starts")},

	{name: "ordinary", tests: in("internal/test/ordinary")},
	{name: "lives", tests: named("internal/test/ordinary", "TestLives")},
	{name: "sdks", tests: in("sdk")},
	{name: "python", tests: named("sdk", "TestPython")},
	{name: "java", tests: named("sdk", "TestJava TestJavaFixture")},
	{name: "packages", tests: named("sdk", "TestPackages TestInstallFromGit")},
	{name: "toolchains", tests: named("sdk", "TestToolchains")},
	{name: "images", tests: named("sdk", "TestInitImages")},
	{name: "agents", tests: named("sdk", "TestAgentFrameworks TestAgentVersions")},
	{name: "agents-newest", tests: named("sdk", "TestNewestAgentFrameworks")},

	{name: "sim", tests: in("internal/test/sim internal/devtools/sim")},
	{name: "sim-programs", make: "sim TESTS=Programs|Requests|NextRuns"},
	{name: "sim-turns", make: "sim TESTS=Turns|Starts|Chains"},
	{name: "sim-reads", make: "sim TESTS=Reads"},
	{name: "sim-lapses", make: "sim TESTS=Lapses"},
	{name: "sim-books-1", make: "sim TESTS=Books PROGRAMS=5000"},
	{name: "sim-books-2", make: "sim TESTS=Books PROGRAMS=5000 FROM=5001"},
	{name: "sim-twins", make: "sim TESTS=Twins"},
	{name: "sim-unattended", make: "sim-unattended"},
	{name: "sim-repairs", make: "sim-repairs"},
	{name: "sim-careless", make: "sim-careless"},
	{name: "sim-unkind", make: "sim-unkind"},
	{name: "sim-wallets", make: "sim-wallets"},
	{name: "sim-lives", make: "sim TESTS=Lives"},
	{name: "sim-releases", make: "sim TESTS=Releases"},

	{name: "bench", tests: append(in("internal/bench"), modules("internal/bench/dbos", "internal/bench/protoactor", "internal/bench/wals")...)},
	{name: "deploy", tests: modules("deploy/test")},
	{name: "tools", tests: modules("tools/release", "tools/site")},
	{name: "macos", make: "cross/darwin/arm64"},
	{name: "windows", make: "cross/windows/amd64 test-windows"},
	{name: "arm64", make: "cross/linux/arm64 test-arm64"},
}

func in(folders string) []selection { return []selection{{folders: folders}} }

func named(folder, names string) []selection { return []selection{{folders: folder, names: names}} }

func modules(folders ...string) (all []selection) {
	for _, folder := range folders {
		all = append(all, selection{module: folder, folders: "."})
	}
	return all
}
