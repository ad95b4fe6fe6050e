//go:build !windows

package platform

// IsWine reports whether this program runs under Wine.
func IsWine() bool { return false }
