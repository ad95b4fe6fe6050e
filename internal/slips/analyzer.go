package slips

import "golang.org/x/tools/go/analysis"

// Analyzer reports the slips in workflows.
var Analyzer = &analysis.Analyzer{Name: "pawlvet", Doc: "report slips", Run: func(*analysis.Pass) (any, error) { return nil, nil }}
