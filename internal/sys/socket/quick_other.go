//go:build !linux || race

package socket

import "net"

// Quick returns conn. On Linux, without the race detector, it makes small reads and writes cheaper.
func Quick(conn net.Conn) net.Conn { return conn }
