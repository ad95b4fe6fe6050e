//go:build systems

package main

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestSettleFromAFileOnShards(t *testing.T) {
	testSettleFromAFile(t, rig.Postgres(t, "", "fsync=off").URL()+"?shards=3")
}
