// Package cron computes the times of cron expressions in time zones.
package cron

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	parser "github.com/netresearch/go-cron"
)

var shorthands = map[string]string{
	"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@weekly": "0 0 * * 0", "@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *",
	"@midnight": "0 0 * * *", "@annually": "0 0 1 1 *",
}

// crontab reads the day and the weekday as crontab(5) does: if neither begins with *, one has to match.
var crontab = parser.MustNewParser(parser.Minute | parser.Hour | parser.Dom | parser.Month | parser.Dow | parser.DowOrDom | parser.StepWildcard |
	parser.LenientSteps | parser.Extended)

// lastWeekday matches 5L and FRIL, which the parser knows as 5#L.
var lastWeekday = regexp.MustCompile(`(?i)(^|,)([0-7]|[a-z]{3})L\b`)

// Next returns the first time of an expression that is later than after. The expression has five
// fields, or is a shorthand such as @daily, or that of Months. An empty zone is UTC.
//
// A time that the clock skips comes when the clock jumps, and one that it shows twice comes the
// first time. An expression for every hour, such as * or 0-23, keeps its pace through both.
func Next(expression, zone string, after time.Time) (time.Time, error) {
	place, err := load(zone)
	if err != nil {
		return time.Time{}, err
	}
	times, err := parse(expression)
	if err != nil {
		return time.Time{}, err
	}
	if t := nextIn(place, times, after); !t.IsZero() {
		return t, nil
	}
	return time.Time{}, fmt.Errorf("the cron expression %q has no next time", expression)
}

// Between returns the first times of an expression in the range from one time up to, but not including, another. Calendar months
// also count back from their beginning.
func Between(expression, zone string, from, until time.Time, limit int) (list []time.Time, _ error) {
	place, badZone := load(zone)
	times, err := parse(expression)
	if err = cmp.Or(badZone, err); err != nil {
		return nil, err
	}
	if m, ok := times.(months); ok {
		m.countsBack = true
		times = m
	}
	for t := nextIn(place, times, from.Add(-1)); !t.IsZero() && t.Before(until) && len(list) < limit; t = nextIn(place, times, t) {
		list = append(list, t)
	}
	return list, nil
}

// nextIn returns the zero time if there is no next time.
func nextIn(place *zone, times parser.Schedule, after time.Time) time.Time {
	hourly := everyHour(times)
	// Each round searches one period in which the zone has the same offset.
	for from := place.in(after.Truncate(time.Second).Add(time.Second)); ; {
		start, end := place.bounds(from)
		clock := wall(from)
		if shown := wall(place.in(start.Add(-time.Second))).Add(time.Second); !hourly && (from.Equal(start) || shown.After(clock)) {
			clock = shown // where the clock of the period before has stopped
		}
		if clock = times.Next(clock.Add(-time.Second)); clock.IsZero() {
			return time.Time{}
		}
		if t := from.Add(max(0, clock.Sub(wall(from)))); end.IsZero() || t.Before(end) {
			return t
		}
		from = place.in(end)
	}
}

// parse returns the times of an expression on a wall clock.
func parse(expression string) (parser.Schedule, error) {
	if byMonths(expression) {
		return parseMonths(expression)
	}
	fields := strings.Fields(cmp.Or(shorthands[strings.ToLower(strings.TrimSpace(expression))], expression))
	if len(fields) != 5 {
		return nil, fmt.Errorf("%q is not a cron expression: it has the fields minute, hour, day, month and weekday", expression)
	}
	fields[4] = lastWeekday.ReplaceAllString(fields[4], "$1$2#L")
	times, err := crontab.Parse("TZ=UTC " + strings.Join(fields, " "))
	if err != nil {
		return nil, fmt.Errorf("%q is not a cron expression: %w", expression, err)
	}
	return times, nil
}

func everyHour(times parser.Schedule) bool {
	const all = 1<<24 - 1
	s, ok := times.(*parser.SpecSchedule)
	return ok && s.Hour&all == all
}

// wall returns the time in UTC that reads like t.
func wall(t time.Time) time.Time {
	_, offset := t.Zone()
	return t.UTC().Add(time.Duration(offset) * time.Second)
}
