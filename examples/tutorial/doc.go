// Package tutorial tests the Go programs of docs/go.md and docs/guides/order-service.md, whose only source
// is those pages, and the Go programs in examples/guides.
package tutorial
