//go:build amd64 || arm64

package goroutine

// Current returns the ID of the calling goroutine: the address of its descriptor, which the runtime never moves.
func Current() ID
