// Package results holds the sittings on which docs/reference/evaluation.md rests, by engine and seed.
package results

import (
	"embed"
	"io/fs"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
	"github.com/pawl-go/pawl/internal/devtools/chaos/report"
)

// Kept is the results on record.
//
//go:embed */seed-*.json
var Kept embed.FS

// Engine is an engine of the evaluation.
type Engine struct {
	Name  string // of its directory, and for the flag --engine
	Title string
	// Sittings is the number of seeds of the whole evaluation. Each has 40 single, 40 paired and
	// 20 total failures, and on the single server 20 restarts of that.
	Sittings int
}

// Engines lists them in the order of the tables.
var Engines = []Engine{{"kafka", "Kafka and Redis", 6}, {"hosts", "three hosts", 6}, {"postgres", "PostgreSQL", 6}, {"server", "one server", 6}}

// Paper is the figures in the text of section 6 of the KAR paper.
var Paper = report.Reference{
	Name: "the paper", Count: 1000, Detection: 9000, Calm: 100,
	Outage:  report.Spread{Min: 16_100, Median: 22_000, Max: 31_200},
	Highest: report.Spread{Min: 7200, Median: 24_000, Mean: 24_500, Max: 43_800},
}

// Report sums up the results of the engine in a directory such as Kept.
func (e Engine) Report(dir fs.FS) (*report.Report, error) {
	runs, err := chaos.Read(dir, e.Name+"/"+chaos.Files)
	r := report.Of(runs...)
	r.Name, r.Beside = e.Title, &Paper
	return r, err
}
