package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
)

func TestReadMoment(t *testing.T) {
	now := time.Date(2026, 12, 31, 9, 0, 0, 0, time.FixedZone("CET", 3600))
	for typed, want := range map[string]string{
		"10m": "10m", "5m3s ago": "5m3s", "0": "0",
		"2026-12-30":                             "2026-12-30T00:00:00+01:00",
		"2026-12-30 15:04":                       "2026-12-30T15:04:00+01:00",
		"2026-12-30 15:04:05":                    "2026-12-30T15:04:05+01:00",
		"2026-12-30T15:04:05":                    "2026-12-30T15:04:05+01:00",
		"2026-12-30T15:04:05.123456789Z":         "2026-12-30T15:04:05.123456789Z",
		"2026-12-30T15:04:05-05:00":              "2026-12-30T15:04:05-05:00",
		"2026-12-30 15:04:05.120 -0500 (3d ago)": "2026-12-30T15:04:05.12-05:00",
		"2026-12-30 15:04:05 UTC":                "2026-12-30T15:04:05Z",
		"2026-12-30 15:04:05 CET":                "2026-12-30T15:04:05+01:00",
		"2026-12-30 15:04:05 -03":                "2026-12-30T15:04:05-03:00",
		"08:30:00.250":                           "2026-12-31T08:30:00.25+01:00",
		"30 December, 15:04 UTC":                 "2026-12-30T15:04:00Z",
		"30 December 2025, 15:04 UTC":            "2025-12-30T15:04:00Z",
		"2026-12-30 15:04:05 PST":                "",
		"2026-13-30":                             "",
		"-5m":                                    "",
		"yesterday":                              "",
	} {
		if got, err := readMoment(typed, now); got != want || (err == nil) != (want != "") {
			t.Errorf("%q is read as %q, want %q: %v", typed, got, want, err)
		}
	}
}

func TestFiltersThatAreRepeatedOrLackAUnit(t *testing.T) {
	for line, want := range map[string]string{
		"--status parked --status waiting,failed": "parked,waiting,failed||",
		"--workflow a --workflow a":               "|a|",
		"--workflow a --workflow b":               "takes only one value",
		"--since 30":                              "write how long ago",
	} {
		var out strings.Builder
		var status, workflow, since string
		c := &CLI{Out: &out, Errs: &out}
		ls := &cobra.Command{Use: "ls", Run: func(*cobra.Command, []string) { out.WriteString(status + "|" + workflow + "|" + since) }}
		WordsFlag(ls, &status, "status", "")
		ls.Flags().StringVar(&workflow, "workflow", "", "")
		MomentFlag(ls, &since, "since", "")
		RefuseRepeats(ls)
		root := c.Root("", ls)
		root.SetArgs(strings.Fields("ls " + line))
		err := root.Execute()
		if isRefused := err != nil && strings.Contains(err.Error(), want) && out.Len() == 0; !isRefused && (err != nil || out.String() != want) {
			t.Errorf("%s gives %q, want %q: %v", line, &out, want, err)
		}
	}
}
