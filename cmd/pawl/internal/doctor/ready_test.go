package doctor

import (
	"testing"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

func TestHostThatIsBehind(t *testing.T) {
	for lag, want := range map[uint64]bool{mostLag: true, mostLag + 1: false} {
		if f := examineHosts("replicated", []v1.Keeper{{Role: "keeper"}, {Role: "candidate", Lag: &lag}}); f.OK != want {
			t.Errorf("lag %d: %+v", lag, f)
		}
	}
}
