//go:build unix && (!linux || race)

package socket

import (
	"errors"
	"syscall"
)

// writeNow writes as many bytes as fit into the socket's buffer, possibly none.
func writeNow(fd uintptr, b []byte) (n int, err error) {
	n, err = syscall.Write(int(fd), b)
	if errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.EINTR) {
		return 0, nil
	}
	return max(n, 0), err
}
