//go:build packages

package sdk

import "testing"

func testPythonToolchains(t *testing.T, _ string) {
	t.Fatal("testdata/toolchains/python has no application")
}
