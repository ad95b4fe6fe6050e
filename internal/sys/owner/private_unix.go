//go:build unix

package owner

import (
	"os"
	"syscall"
)

// createPrivate creates a file that only this user can open.
func createPrivate(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
}

// isOwn reports whether a file belongs to this user. Root can read one that another user has put into a shared home directory.
func isOwn(path string) bool {
	fi, err := os.Stat(path)
	if err != nil {
		return false
	}
	stat, ok := fi.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}
