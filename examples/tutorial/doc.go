// Package tutorial tests the Go programs of docs/go.md and docs/guides/order-service.md. The pages
// are their only source.
package tutorial
