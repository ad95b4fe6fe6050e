package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// MomentFlag defines a flag for a time, or for how long ago. It stores the value in a form that /v1 reads.
func MomentFlag(cmd *cobra.Command, text *string, name, usage string) {
	cmd.Flags().StringVar(text, name, "", usage)
	f := cmd.Flags().Lookup(name)
	f.Value = typedFlag{f.Value, "string", func(typed string) (any, error) { return readMoment(typed, time.Now()) }}
}

// The layouts of the times that commands print, and shorter forms of them. Each takes a fraction behind its seconds.
var (
	dates  = []string{time.DateOnly + " ", time.DateOnly + "T", "2 January 2006, ", "2 January, ", ""}
	clocks = []string{time.TimeOnly, "15:04"}
	zones  = []string{"", "Z07:00", " Z0700", " Z07", " MST"}
)

// readMoment returns an age as it is, and a time as RFC 3339. The zone, the year and the day are those of now unless the text has them.
func readMoment(typed string, now time.Time) (string, error) {
	text, _, _ := strings.Cut(strings.TrimSpace(typed), " (") // Moment adds the age
	age := strings.TrimSuffix(text, " ago")
	if _, err := engine.ParseAge(age); err == nil || typed == "" { // checkEmpty refuses an empty text
		return age, nil
	}
	if t, err := time.ParseInLocation(time.DateOnly, text, now.Location()); err == nil {
		return t.Format(time.RFC3339Nano), nil
	}
	for _, date := range dates {
		full, layout := text, date
		if date == "" {
			full, layout = now.Format(time.DateOnly+" ")+text, time.DateOnly+" "
		} else if !strings.Contains(date, "2006") {
			full, layout = now.Format("2006 ")+text, "2006 "+date
		}
		if t, ok := parseClock(layout, full, now.Location()); ok {
			return t.Format(time.RFC3339Nano), nil
		}
	}
	return "", fmt.Errorf("write how long ago, such as 10m or 7d, or a time such as %s, \"%[1]s 15:04\" or %[1]sT15:04:05Z; name another zone by its offset, such as +0100", now.Format(time.DateOnly))
}

// parseClock reads a text that has a date in a layout, a time of day, and perhaps a zone.
func parseClock(date, text string, here *time.Location) (time.Time, bool) {
	for _, clock := range clocks {
		for _, zone := range zones {
			t, err := time.ParseInLocation(date+clock+zone, text, here)
			if err == nil && (zone != " MST" || t.Location() == here || t.Location() == time.UTC) { // Go takes an unknown abbreviation for UTC
				return t, true
			}
		}
	}
	return time.Time{}, false
}
