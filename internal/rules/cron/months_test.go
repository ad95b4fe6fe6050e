package cron

import (
	"strings"
	"testing"
	"time"
)

func TestMonths(t *testing.T) {
	for want, c := range map[string]struct {
		n    int
		zone string
		from string
	}{
		"2027-02-28T09:00:00Z 2027-03-31T09:00:00Z 2027-04-30T09:00:00Z":                      {1, "", "2027-01-31T09:00:00Z"},
		"2029-02-28T00:00:00Z 2030-02-28T00:00:00Z 2031-02-28T00:00:00Z 2032-02-29T00:00:00Z": {12, "UTC", "2028-02-29T00:00:00Z"},
		// The day is that of the zone. The clock skips 02:30 on March 28.
		"2027-03-28T03:00:00+02:00 2027-04-28T02:30:00+02:00": {1, "Europe/Vienna", "2027-02-28T01:30:00Z"},
		"2027-04-01T00:30:00+02:00":                           {3, "Europe/Vienna", "2026-12-31T23:30:00.5Z"},
		// It shows 02:30 twice on October 31.
		"2027-10-31T02:30:00+02:00 2027-12-31T02:30:00+01:00": {2, "Europe/Vienna", "2027-08-31T02:30:00+02:00"},
	} {
		at, _ := time.Parse(time.RFC3339, c.from)
		expression, err := Months(c.n, c.zone, at)
		var got []string
		for range strings.FieldsSeq(want) {
			if err == nil {
				at, err = Next(expression, c.zone, at)
			}
			got = append(got, at.Format(time.RFC3339))
		}
		if strings.Join(got, " ") != want || err != nil {
			t.Errorf("%s: %v, %v; want %s", expression, got, err, want)
		}
	}
	for _, bad := range []string{"@every 0 months from 2027-01-31T09:00:00", "@every 1h", "@every 1 months from 2027-02-30T09:00:00", "@every 1 months from 2027-01-31T09:00:00 x"} {
		if _, err := Next(bad, "", time.Unix(0, 0)); err == nil {
			t.Errorf("%s is accepted", bad)
		}
	}
}
