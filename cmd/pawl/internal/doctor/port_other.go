//go:build !linux

package doctor

func listenerOn(uint16) (pid int, command string, ok bool) { return 0, "", false }
