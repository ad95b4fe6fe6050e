// Package tutorial tests the Go programs of docs/tour/go.md, whose only source
// is that page, and the Go programs in examples/guides.
package tutorial
