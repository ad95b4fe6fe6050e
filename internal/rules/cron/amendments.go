package cron

import "time"

// amended is the release of the time zone database that Go's zones equal with the amendments,
// from 2026 on. TestAmendments compares them with a newer one.
const amended = "2026f"

// amendment says that from a time on, zones keep a fixed offset, or follow another zone.
type amendment struct {
	zones []string
	since time.Time
	until time.Time // zero: for good
	hours int       // east of UTC
	like  string
}

// amendments are the changes of law that the zones of Go 1.27 may lack.
var amendments = []amendment{
	{zones: []string{"Europe/Chisinau", "Europe/Tiraspol"}, since: utc(2025, 1, 1, 0), like: "Europe/Bucharest"},
	{zones: []string{"Africa/Casablanca", "Africa/El_Aaiun"}, since: utc(2026, 9, 20, 1), hours: 0},
	{zones: []string{"America/Havana", "Cuba"}, since: utc(2026, 11, 1, 5), until: utc(2027, 3, 14, 5), hours: -4},
	{zones: []string{"America/Winnipeg", "America/Rainy_River", "Canada/Central"}, since: utc(2026, 11, 1, 7), hours: -5},
	{zones: []string{"America/Edmonton", "America/Inuvik", "America/Yellowknife", "Canada/Mountain"}, since: utc(2026, 11, 1, 8), hours: -6},
	{zones: []string{"America/Vancouver", "Canada/Pacific"}, since: utc(2026, 11, 1, 9), hours: -7},
}

func utc(year int, month time.Month, day, hour int) time.Time {
	return time.Date(year, month, day, hour, 0, 0, 0, time.UTC)
}

func (a *amendment) place(name string) (*time.Location, error) {
	if a.like != "" {
		return time.LoadLocation(a.like)
	}
	return time.FixedZone(name, a.hours*3600), nil
}
