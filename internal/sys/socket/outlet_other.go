//go:build !linux

package socket

import "os"

// NewOutlet returns nil: only Linux has outlets.
func NewOutlet(*os.File) Outlet { return nil }
