//go:build !unix

package socket

// writeNow writes nothing, so that the caller writes in the usual way.
func writeNow(uintptr, []byte) (n int, err error) { return 0, nil }
