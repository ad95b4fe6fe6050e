// Package platform has the facts about the operating system that tests need, and skips the tests that the system cannot run. It keeps the limits of Windows
// apart from those of Wine, so that a test that Wine cannot run still runs on Windows.
package platform

import (
	"os"
	"runtime"
	"testing"
)

// SkipOnWindows skips a test on Windows, and so under Wine. The reason completes the sentence "Windows ...".
func SkipOnWindows(t testing.TB, reason string) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("Windows", reason)
	}
}

// SkipUnderWine skips a test that Windows can run, but Wine cannot. The reason completes the sentence "Wine ...".
func SkipUnderWine(t testing.TB, reason string) {
	t.Helper()
	if IsWine() {
		t.Skip("Wine", reason)
	}
}

// NeedUnixSockets skips a test under Wine. Windows has had these sockets since 2018.
func NeedUnixSockets(t testing.TB) {
	t.Helper()
	SkipUnderWine(t, "has no Unix sockets")
}

// NeedRenameOverOpenFiles skips a test under Wine. Each copy of a replicated queue begins with such a rename, which Windows allows on NTFS.
func NeedRenameOverOpenFiles(t testing.TB) {
	t.Helper()
	SkipUnderWine(t, "cannot rename over an open file")
}

// NeedCtrlBreak skips a test under Wine. On Windows that key takes the place of SIGTERM.
func NeedCtrlBreak(t testing.TB) {
	t.Helper()
	SkipUnderWine(t, "sends no Ctrl-Break without a terminal")
}

// OpenTempDir returns a new directory whose parents all users may enter, and removes it after the test. The parent of t.TempDir is
// closed to others, and so is TMPDIR on macOS.
func OpenTempDir(t testing.TB) string {
	t.Helper()
	SkipOnWindows(t, "has no modes of files")
	dir, err := os.MkdirTemp("/tmp", "pawl") //nolint:usetesting // see above
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// Killed returns the text of the error with which a killed process has ended.
func Killed() string {
	if runtime.GOOS == "windows" {
		return "exit status 1"
	}
	return "signal: killed"
}

// NeedQuickFiles skips a test under Wine that keeps an engine on the disk for virtual hours. The engine looks at its files five times in each second.
func NeedQuickFiles(t testing.TB) {
	t.Helper()
	SkipUnderWine(t, "takes too long for the file operations of virtual hours")
}

// SkipUnderQEMU skips a test that a real processor can run, but QEMU cannot. The reason completes the sentence "QEMU ...".
func SkipUnderQEMU(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("PAWL_TEST_QEMU") != "" { // internal/test/foreign/on sets it
		t.Skip("QEMU", reason)
	}
}
