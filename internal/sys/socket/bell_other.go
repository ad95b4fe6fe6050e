//go:build !linux

package socket

import "os"

func newBellFile() *os.File { return nil }
