// Package gosdk holds the tests of the Go SDK that use only its public API, as an application does.
package gosdk
