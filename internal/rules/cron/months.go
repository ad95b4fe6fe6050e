package cron

import (
	"fmt"
	"strings"
	"time"
)

const (
	monthsForm = "@every %d months from %s"
	wallForm   = "2006-01-02T15:04:05"
	mostMonths = 1200
)

// Months returns the expression for every n calendar months in a zone, on the day and at the time of
// day that from has there. In a shorter month that is its last day.
func Months(n int, zone string, from time.Time) (string, error) {
	place, err := load(zone)
	if err != nil {
		return "", err
	}
	expression := fmt.Sprintf(monthsForm, n, place.in(from).Format(wallForm))
	_, err = parseMonths(expression)
	return expression, err
}

// BeginsAt reports whether an expression counts calendar months from the second that the clocks of a zone show at t.
func BeginsAt(expression, zone string, t time.Time) bool {
	m, malformed := parseMonths(expression)
	place, err := load(zone)
	return malformed == nil && err == nil && place.in(t).Format(wallForm) == m.first.Format(wallForm)
}

// months is a schedule on a wall clock. Each time is computed from the first, so a short month
// does not shift the later ones.
type months struct {
	n          int
	first      time.Time
	countsBack bool // there are times before first too
}

func byMonths(expression string) bool { return strings.HasPrefix(expression, "@every ") }

func parseMonths(expression string) (m months, err error) {
	var first string
	if _, err = fmt.Sscanf(expression+"\n", monthsForm+"\n", &m.n, &first); err == nil {
		m.first, err = time.Parse(wallForm, first)
	}
	switch {
	case err != nil:
		return m, fmt.Errorf("%q is not a cron expression: write months as in @every 3 months from 2027-01-31T09:00:00", expression)
	case m.n < 1 || m.n > mostMonths:
		return m, fmt.Errorf("a period of %d months is not between 1 and %d", m.n, mostMonths)
	}
	return m, nil
}

// Next returns the first time after t.
func (m months) Next(t time.Time) time.Time {
	year, month, day := m.first.Date()
	passed := 12*(t.Year()-year) + int(t.Month()-month)
	if !m.countsBack {
		passed = max(0, passed)
	}
	for k := passed / m.n * m.n; ; k += m.n {
		start := time.Date(year, month+time.Month(k), 1, m.first.Hour(), m.first.Minute(), m.first.Second(), 0, time.UTC)
		if next := start.AddDate(0, 0, min(day, start.AddDate(0, 1, -1).Day())-1); next.After(t) {
			return next
		}
	}
}
