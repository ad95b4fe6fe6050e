package platform

import "syscall"

// IsWine reports whether this program runs under Wine.
func IsWine() bool { return syscall.NewLazyDLL("ntdll.dll").NewProc("wine_get_version").Find() == nil }
