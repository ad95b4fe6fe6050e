//go:build systems

package main

import (
	"errors"
	"flag"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/bench"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(bench.Roles())
	os.Exit(m.Run())
}

func TestJobsPrintReports(t *testing.T) {
	for line, want := range map[string]string{
		"reopen --rounds 1 --keys 10 --calls 100 --json":                                    `"system": "100 calls, 10 actors".*"p50_us": \d`,
		"checkpoint --rounds 1 --duration 100ms --keys 10 --clients 2 --every 64KiB --json": `"against": "no checkpoints"`,
		"neighbours --duration 10ms --size 50 --load list-all,purge --json":                 `"job": "purge".*"against": "idle"`,
		"live --rounds 1 --duration 60ms --entries 300 --streams 3 --readers 4 --json":      `"job": "token".*"against": "100 entries".*"against": "no readers"`,
		"mesh --rounds 1 --duration 10ms --json":                                            `"job": "remote-ask-64".*"against": "bare TCP"`,
		"mesh --rounds 2 --duration 10ms":                                                   `medians of 2 round.*with-large +pawl mesh`,
		"overhead --rounds 1 --duration 10ms --json": `remote-ask.*append-128.*append-1024.*"read".*ack-128.*window-128.*catch-up.*` +
			`call-process-1".*allocs_per_op.*call-process-64.*call-disk-64`,
	} {
		var out strings.Builder
		if err := run(t.Context(), strings.Fields(line), &out, t.Output()); err != nil || !regexp.MustCompile("(?s)"+want).MatchString(out.String()) {
			t.Errorf("%s: %v; want %s in\n%s", line, err, want, &out)
		}
	}
}

func TestMistakesAreNamed(t *testing.T) {
	for line, want := range map[string]string{
		"":                                 "  languages ",
		"call":                             "usage:",
		"mesh 9":                           "takes only flags",
		"reopen --rounds 0":                "--rounds is at least 1",
		"reopen --durability hope":         "process or disk",
		"checkpoint --duration 0s":         "--duration is longer than 0s",
		"neighbours --load purge,noise":    "one of map-entry",
		"replica --bytes 1":                "from 1 KiB to 60 MiB",
		"http --clients 1":                 "--clients is at least 2",
		"kafka --brokers 1,0":              "at least 1",
		"kafka --on ./data":                "has the form",
		"kafka --on kafka:// --brokers 1":  "leave it out",
		"languages --language python,ruby": "one of node, python, java",
	} {
		if err := run(t.Context(), strings.Fields(line), io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: the error is %v, want %q", line, err, want)
		}
	}
}

func TestEachJobHasHelp(t *testing.T) {
	for _, j := range jobs {
		var help strings.Builder
		if err := run(t.Context(), []string{j.name, "-h"}, io.Discard, &help); !errors.Is(err, flag.ErrHelp) || !strings.Contains(help.String(), "-json") {
			t.Errorf("%s: %v\n%s", j.name, err, &help)
		}
	}
}
