package main

import (
	"fmt"
	"strings"
)

// newestRelease is the last row of the table in docs/internals/old-data.md.
const newestRelease = "eccc8fce"

// gate has the tests that .ci/run runs for every commit. The part core is make test.
var gate = []part{
	// The root folder stands for every package that no part names. Keep this part within five minutes on a fresh machine.
	{name: "core", tests: []selection{{quick: true, folders: "internal/engine/local pawltest queue internal/test/dispatch ."}}},
	{name: "quick", tests: []selection{{quick: true, folders: `internal/test/sim internal/test/gosdk cmd internal/engine internal/bench internal/test queue/replica mesh
		internal/spec examples internal/server internal/devtools internal/replica service engine database outbox sdk`}}},
	{name: "seeds", tests: []selection{{folders: "internal/test/sim/program", names: "TestRareSeedsOfMakeSim"}}}, // the other rare seeds are in quick
	{name: "slips", tests: named("internal/devtools/slips", "TestUsualSlipsAreNamed TestFindings TestExamplesHaveNoSlips")},
	// The part quick has the names of the commands, and the golden data of the embedded engine and of three hosts.
	{name: "released", tests: []selection{{
		folders: "internal/test/ordinary cmd/pawl internal/test/api",
		names: `TestNamesInGo TestNamesInTypeScript TestNamesInPython TestNamesInJava TestGoldenSystems TestGoldenShards TestGoldenRuns/go TestGoldenLives/go
			TestUpgrade TestMixedReleases TestRenamedGoldenRuns/go/a6e1fcd9.zip TestRenamedGoldenRuns/go/` + newestRelease + "-edition2.zip" + newestGoldenOfSDKs(),
	}}},
	{name: "servers", tests: []selection{{
		folders: "engine/postgres internal/test/failover internal/test/starts cmd/pawl internal/test/sim/wallets",
		names: `TestConformance TestFailOver TestRelayedFailOver TestKills/kafka TestStartsOnServers TestEngines
			TestEncryptedDataShowNoMarker TestPlainDataShowAllMarkers TestAWrongKeyChangesNoByte TestEncryptionGuide`,
	}, {
		// A runner without root may be unable to make network namespaces.
		folders: "internal/test/apart", names: "TestScenes/walled/rolling TestScenes/walled/laptop", optional: true,
	}}},
	// The rollouts unversioned and together run embedded and on PostgreSQL.
	{name: "sdks", tests: []selection{{
		folders: "sdk internal/test/ordinary internal/test/endings",
		names: `TestTypeScript/default TestPython/default TestJava/default TestEndings TestPatientEndings TestLives/go/together TestLives/go/back
			TestLives/go/unversioned TestLives/typescript/unversioned TestLives/python/unversioned TestLives/java/unversioned
			TestMessagesInTypeScript TestMessagesInPython TestMessagesInJava TestMethodsCannotCreateMoney TestADoubtIsNotForgotten TestValuesThatCodeCannotRead`,
	}}},
	{name: "console", tests: []selection{{folders: "internal/server/httpapi/console", names: "TestABadReleaseIsFoundAndRepaired"}}},
}

// newestGoldenOfSDKs names the golden runs and lives of the newest release in the three SDKs. Those of the older releases would
// lengthen the gate with each release, and are in the part sdks of a release.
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
