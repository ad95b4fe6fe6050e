//go:build mutants

package leader_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// faultVariable names the fault with which this program runs one test.
const faultVariable = "PAWL_TEST_FAULT"

func init() {
	for _, f := range mutant.OfShards() {
		if f.String() == os.Getenv(faultVariable) {
			mutant.Set(f)
		}
	}
}

// TestMutantsOfShards: a test fails with each fault that the simulation does not have to find.
func TestMutantsOfShards(t *testing.T) {
	for f, c := range map[mutant.Fault]struct{ test, says string }{
		mutant.ParcelTellsAgain:      {"TestEachMessageCrosses", "once: the wallet has"},
		mutant.LossUnnoticed:         {"TestShardsRefuseOtherData/older", "has lost its end"},
		mutant.OpensVisible:          {"TestANewLeaderWaitsForTheOtherShards", "a call returns"},
		mutant.ConfirmedBeforeCommit: {"TestANewLeaderWaitsForTheOtherShards", "a call returns"},
		mutant.ParcelBeforeCommit:    {"TestAParcelWaitsForItsCommit", "is not committed"},
		mutant.CopiedUnpaused:        {"TestABackupOfShardsHasOneMoment", "coins more than"},
	} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", c.test, "-test.timeout", "2m")
		cmd.Env = append(os.Environ(), faultVariable+"="+f.String())
		if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), c.says) {
			t.Errorf("%s does not find %v: %v\n%.2000s", c.test, f, err, out)
		}
	}
}
