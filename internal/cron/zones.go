package cron

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"time"
	_ "time/tzdata" // for the program's own time.LoadLocation in an empty container
)

//go:generate python3 renew_zones.py

// packed holds the compiled zones, after the file +VERSION. Go's own are renewed only twice a year.
//
//go:embed zones.tar.gz
var packed []byte

// builtIn returns a file of the built-in zones, or nil.
func builtIn(name string) []byte {
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil
	}
	for files := tar.NewReader(z); ; {
		h, err := files.Next()
		if err != nil {
			return nil
		}
		if h.Name == name {
			b, _ := io.ReadAll(files) // a damaged zone does not load
			return b
		}
	}
}

// source is the set of zones that applies.
type source struct {
	builtIn bool
	says    string
}

var chosen = sync.OnceValue(func() source { return choose(os.Getenv("ZONEINFO"), "/usr/share/zoneinfo") })

// choose prefers the zones of ZONEINFO, and then the later release.
func choose(named, system string) source {
	if named != "" {
		return source{says: fmt.Sprintf("release %s in %s, by ZONEINFO", cmp.Or(releaseIn(named), "unknown"), named)}
	}
	ours := release.FindString(string(builtIn("+VERSION")))
	if theirs := releaseIn(system); theirs > ours {
		return source{says: fmt.Sprintf("release %s in %s", theirs, system)}
	}
	return source{builtIn: true, says: fmt.Sprintf("release %s, built in", ours)}
}

var release = regexp.MustCompile(`\d{4}[a-z]+`)

// releaseIn returns the release of the zones in a directory, such as 2026f, or "".
func releaseIn(dir string) string {
	for _, name := range []string{"+VERSION", "tzdata.zi"} {
		if b, err := os.ReadFile(filepath.Join(dir, name)); err == nil { //nolint:gosec // the operator names it
			first, _, _ := bytes.Cut(b, []byte("\n"))
			return string(release.Find(first))
		}
	}
	return ""
}

// Zones describes the time zones that this process uses: their release and their place.
func Zones() string { return chosen().says }

// zones holds the loaded zones by name, so that a firing reads no file.
var zones sync.Map

func load(zone string) (*time.Location, error) {
	if place, ok := zones.Load(zone); ok {
		return place.(*time.Location), nil
	}
	place, err := chosen().load(zone)
	if err != nil || place == time.Local {
		return nil, fmt.Errorf("the time zone %q is unknown: use a name such as Europe/Vienna", zone)
	}
	zones.Store(zone, place)
	return place, nil
}

func (s source) load(zone string) (*time.Location, error) {
	if s.builtIn && zone != "" && zone != "UTC" {
		if b := builtIn(zone); b != nil {
			return time.LoadLocationFromTZData(zone, b)
		}
	}
	return time.LoadLocation(zone)
}
