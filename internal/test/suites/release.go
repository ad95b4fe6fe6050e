package main

import "slices"

// release has every Go test without -short, in every variant, and the full simulation. The selections of a part run one after the
// other. The tests of one package in one selection must end within 45 minutes, so give a long test a selection of its own.
// CONTRIBUTING.md says which changes need each part.
var release = []part{
	{name: "core", tests: slices.Concat(
		in("pawltest internal/spec internal/test/dispatch internal/test/httpapi internal/test/house internal/test/suites internal/test/api ."),
		in("internal/test/gosdk"),
		in("internal/server/sidecar"),
		modules("otelpawl"),
	)},
	{name: "engines", make: []string{"plainfiles", "mutants"}, tests: slices.Concat(
		in("internal/engine internal/contract internal/report"),
		in("queue mesh service internal/replica internal/test/queuesoak internal/test/meshsoak"),
	)},
	{name: "servers", tests: slices.Concat(
		in("engine/postgres outbox"),
		in("engine/kafka"),
		in("database internal/test/endings internal/test/starts"),
		// A named test must not be skipped, so this part fails on a machine that cannot make network namespaces.
		named("internal/test/apart", "TestScenes TestBadDays TestLanguages"),
		in("internal/test/apart"),
	)},
	{name: "command", tests: slices.Concat(
		in("cmd"),
		named("cmd/pawl", "TestUpgrade TestMixedReleases TestRestoreIntoShards"),
		in("internal/server/httpapi/console internal/test/kit/browser"),
	)},
	{name: "kills", make: []string{"evaluation"}, tests: slices.Concat(
		in("internal/test"),
		in("examples internal/devtools/slips"),
		modules("examples/uploads"),
	)},
	{name: "sdks", tests: slices.Concat(
		in("sdk"),
		named("sdk", "TestPython"),
		named("sdk", "TestJava TestJavaFixture"),
		in("internal/test/ordinary"),
		named("internal/test/ordinary", "TestLives"),
	)},
	{name: "packages", tests: slices.Concat(
		named("sdk", "TestPackages TestInstallFromGit"),
		named("sdk", "TestToolchains"),
		named("sdk", "TestInitImages"),
	)},
	// This part also tries the frameworks that pip and npm install today, so it can fail without a change of Pawl.
	{name: "agents", tests: slices.Concat(
		named("sdk", "TestAgentFrameworks TestAgentVersions"),
		named("sdk", "TestNewestAgentFrameworks"),
	)},
	{name: "sim", seeded: true, tests: in("internal/test/sim internal/devtools/sim"), make: []string{
		"sim TESTS=Programs|Requests|NextRuns|Turns|Starts|Chains|Reads|Lapses",
		"sim TESTS=Books",
		"sim TESTS=Twins|Lives|Releases",
		"sim-unattended sim-repairs sim-careless sim-unkind sim-wallets sim-evolution",
	}},
	{name: "tools", tests: slices.Concat(
		in("internal/bench internal/devtools/counter"),
		modules("internal/bench/dbos", "internal/bench/protoactor", "internal/bench/wals", "deploy/test", "tools/release", "tools/site"),
	)},
	{name: "platforms", make: []string{"cross/darwin/arm64", "cross/windows/amd64 test-windows", "cross/linux/arm64 test-arm64"}},
}

func in(folders string) []selection { return []selection{{folders: folders}} }

func named(folder, names string) []selection { return []selection{{folders: folder, names: names}} }

func modules(folders ...string) (all []selection) {
	for _, folder := range folders {
		all = append(all, selection{module: folder, folders: "."})
	}
	return all
}
