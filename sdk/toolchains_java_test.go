//go:build packages

package sdk

import "testing"

func testJavaToolchains(t *testing.T, _, _ string) {
	t.Fatal("testdata/toolchains/java has no application")
}
