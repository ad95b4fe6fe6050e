//go:build packages

package sdk

import "testing"

func testTypeScriptToolchains(t *testing.T, _ string) {
	t.Fatal("testdata/toolchains/typescript has no application")
}
