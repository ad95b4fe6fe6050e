//go:build systems && !race

package burst

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// fits runs keepCrowd, and checks its peak unless the container is 0.
func fits(t *testing.T, url, name string, containerMiB, dieAt int) {
	if testing.Short() {
		t.Skip("the crowds take minutes")
	}
	ctx, stop := context.WithTimeout(t.Context(), rig.Patience)
	defer stop()
	cmd := spawn.Command(ctx, "crowd", url, name, strconv.Itoa(containerMiB), strconv.Itoa(dieAt))
	cmd.Env, cmd.Stderr = append(cmd.Environ(), "GOGC=", "GOMEMLIMIT="), t.Output()
	said, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	kiB, err := strconv.Atoi(strings.TrimSpace(string(said)))
	if t.Logf("peak: %d MiB", kiB>>10); err != nil || containerMiB > 0 && kiB>>10 >= containerMiB {
		t.Errorf("want a peak below %d MiB; the keeper has printed %q", containerMiB, said)
	}
}

func TestCrowd(t *testing.T) {
	for name, c := range crowds {
		t.Run(name, func(t *testing.T) { fits(t, "local:"+t.TempDir(), name, c.containerMiB, 0) })
	}
}

// The first leader dies in the middle of the children. It may have had no limit on its memory.
func TestCrowdAfterACrash(t *testing.T) {
	for _, name := range []string{"children", "children in one wait"} {
		for _, first := range []int{256, 0} {
			t.Run(fmt.Sprint(name, " ", first), func(t *testing.T) {
				url := "local:" + t.TempDir()
				fits(t, url, name, first, parcels/2)
				fits(t, url, name, 256, 0)
			})
		}
	}
}
