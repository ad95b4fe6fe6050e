package cron

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"time"
	_ "time/tzdata" // for machines without zones
)

// source is the set of zones that applies.
type source struct {
	amend bool // it is older than the amendments
	says  string
}

var chosen = sync.OnceValue(func() source { return choose(os.Getenv("ZONEINFO"), "/usr/share/zoneinfo") })

// choose describes the zones that time.LoadLocation reads. Those that ZONEINFO names are never amended.
func choose(named, system string) source {
	if named != "" {
		return source{says: fmt.Sprintf("release %s in %s, by ZONEINFO", cmp.Or(releaseIn(named), "unknown"), named)}
	}
	switch theirs := releaseIn(system); {
	case theirs >= amended:
		return source{says: fmt.Sprintf("release %s in %s", theirs, system)}
	case theirs != "":
		return source{amend: true, says: fmt.Sprintf("release %s in %s, with the built-in changes of 2026 up to %s", theirs, system, amended)}
	}
	return source{amend: true, says: fmt.Sprintf("release %s, built in", amended)}
}

var release = regexp.MustCompile(`\d{4}[a-z]+`)

// releaseIn returns the release of the zones in a directory, such as 2026f, or "".
func releaseIn(dir string) string {
	for _, name := range []string{"+VERSION", "tzdata.zi"} {
		if b, err := os.ReadFile(filepath.Join(dir, name)); err == nil {
			first, _, _ := bytes.Cut(b, []byte("\n"))
			return string(release.Find(first))
		}
	}
	return ""
}

// Zones describes the time zones that this process uses: their release and their place.
func Zones() string { return chosen().says }

// zone is a time zone, with other rules during its amendment.
type zone struct {
	usual, amended *time.Location // amended is nil without an amendment
	since, until   time.Time
}

// loaded holds the zones by name, so that a firing reads no file.
var loaded sync.Map

func load(name string) (*zone, error) {
	if z, ok := loaded.Load(name); ok {
		return z.(*zone), nil
	}
	place, err := time.LoadLocation(name)
	z := &zone{usual: place}
	for _, a := range amendments {
		if err == nil && chosen().amend && slices.Contains(a.zones, name) {
			z.since, z.until = a.since, a.until
			z.amended, err = a.place(name)
		}
	}
	if err != nil || place == time.Local {
		return nil, fmt.Errorf("the time zone %q is unknown: use a name such as Europe/Vienna", name)
	}
	loaded.Store(name, z)
	return z, nil
}

// in returns t with the offset that the zone has then.
func (z *zone) in(t time.Time) time.Time {
	if z.amended != nil && !t.Before(z.since) && (z.until.IsZero() || t.Before(z.until)) {
		return t.In(z.amended)
	}
	return t.In(z.usual)
}

// bounds returns the period around t in which the offset stays the same. A zero time is no bound.
func (z *zone) bounds(t time.Time) (start, end time.Time) {
	if start, end = z.in(t).ZoneBounds(); !end.IsZero() && !end.After(t) { // on the last day of some leap years
		end = t.Add(24 * time.Hour)
	}
	for _, edge := range []time.Time{z.since, z.until} {
		if t.Before(edge) && (end.IsZero() || edge.Before(end)) {
			end = edge
		} else if !t.Before(edge) && edge.After(start) {
			start = edge
		}
	}
	return start, end
}
