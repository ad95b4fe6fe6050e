package doctor

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func TestHostThatIsBehind(t *testing.T) {
	for lag, want := range map[uint64]bool{mostLag: true, mostLag + 1: false} {
		if f := examineHosts("replicated", []v1.Leader{{Role: "keeper"}, {Role: "candidate", Lag: &lag}}); f.OK != want {
			t.Errorf("lag %d: %+v", lag, f)
		}
	}
}

func TestStandbyThatIsCutOff(t *testing.T) {
	processes := []v1.Leader{{Role: "keeper"}, {Role: "candidate", Worker: "web"}, {Role: "down", Worker: "worker"}}
	if f := examineStandbys("shared", processes[:2]); f != nil {
		t.Errorf("with a standby that reads the log: %+v", f)
	}
	if f := examineStandbys("shared", processes); len(f) != 1 || f[0].OK || !strings.Contains(f[0].Says, "of worker, so") {
		t.Errorf("with a standby that is cut off: %+v", f)
	}
}
