package main

import (
	"fmt"
	"strings"
)

// newestRelease is the last row of the table in docs/internals/old-data.md.
const newestRelease = "eccc8fce"

// gate has the tests that .ci/run runs for every commit. The part core is make test.
var gate = []part{
	{name: "core", tests: []selection{{quick: true, folders: `internal/testkit/sim test/gosdk engine/local engine/remote engine/keeper mesh queue
		sidecar test/dispatch pawltest engine .`}}},
	{name: "quick", tests: []selection{{quick: true, folders: `cmd bench test spec examples internal/testkit internal/httpapi internal/chaos
		internal/backup internal/dev internal/slips internal/webhook api sdk`}}},
	{name: "seeds", tests: []selection{{folders: "internal/testkit/sim/program", names: "TestRareSeedsOfMakeSim"}}}, // the other rare seeds are in core
	{name: "slips", tests: named("internal/slips", "TestUsualSlipsAreNamed TestFindings TestExamplesHaveNoSlips")},
	// The part quick has the names of the commands, and the golden data of the embedded engine and of three hosts.
	{name: "released", tests: []selection{{
		folders: "test/ordinary cmd/pawl api",
		names: `TestNamesInGo TestNamesInTypeScript TestNamesInPython TestNamesInJava TestGoldenSystems TestGoldenShards TestGoldenRuns/go TestGoldenLives/go
			TestUpgrade TestMixedReleases TestRenamedGoldenRuns/go/a6e1fcd9.zip TestRenamedGoldenRuns/go/` + newestRelease + "-edition2.zip" + newestGoldenOfSDKs(),
	}}},
	{name: "servers", tests: []selection{{
		folders: "engine/postgres test/failover test/starts cmd/pawl internal/testkit/sim/wallets",
		names: `TestConformance TestFailOver TestRelayedFailOver TestKills/kafka TestStartsOnServers TestEngines
			TestEncryptedDataShowNoMarker TestPlainDataShowAllMarkers TestAWrongKeyChangesNoByte TestEncryptionGuide`,
	}, {
		// A runner without root may be unable to make network namespaces.
		folders: "test/apart", names: "TestScenes/walled/rolling TestScenes/walled/laptop", optional: true,
	}}},
	// The rollouts unversioned and together run embedded and on PostgreSQL.
	{name: "sdks", tests: []selection{{
		folders: "sdk test/ordinary test/endings",
		names: `TestTypeScript/default TestPython/default TestJava/default TestEndings TestPatientEndings TestLives/go/together TestLives/go/back
			TestLives/go/unversioned TestLives/typescript/unversioned TestLives/python/unversioned TestLives/java/unversioned
			TestMessagesInTypeScript TestMessagesInPython TestMessagesInJava`,
	}}},
	{name: "console", tests: []selection{{folders: "internal/httpapi/console", names: "TestABadReleaseIsFoundAndRepaired"}}},
}

// newestGoldenOfSDKs names the golden runs and lives of the newest release in the three SDKs. Those of the older releases would
// lengthen the gate with each release, and are in the part ordinary of a release.
func newestGoldenOfSDKs() string {
	const editions = 3
	var names strings.Builder
	for _, language := range []string{"typescript", "python", "java"} {
		for edition := 1; edition <= editions; edition++ {
			fmt.Fprintf(&names, " TestGoldenRuns/%s/%s-edition%d.zip TestGoldenLives/%[1]s/%[2]s-edition%[3]d.zip", language, newestRelease, edition)
		}
	}
	return names.String()
}
