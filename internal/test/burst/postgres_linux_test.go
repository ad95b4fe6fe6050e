//go:build systems && !race

package burst

import (
	"os/exec"
	"testing"

	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestBurstOnPostgres(t *testing.T) {
	survives(t, func(t *testing.T) string { return rig.Postgres(t, "").URL() })
}

// stall keeps the state from being saved, for 10 seconds, once a table has 4 MB. The journal takes records meanwhile.
const stall = `DO $$ BEGIN
	WHILE NOT EXISTS (SELECT FROM pg_class WHERE relname ~ '^pg_toast_[0-9]+$' AND pg_relation_size(oid) > 4000000) LOOP PERFORM pg_sleep(0.05); COMMIT; END LOOP;
	LOCK pawl.head;
	PERFORM pg_sleep(10);
END $$`

func TestBurstWhileTheStateCannotBeSaved(t *testing.T) {
	survives(t, func(t *testing.T) string {
		url := rig.Postgres(t, "").URL()
		psql := exec.CommandContext(t.Context(), "psql", url, "--command", stall)
		if err := psql.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if psql.Wait(); !psql.ProcessState.Success() {
				t.Errorf("the stall has not ended before the burst: %v", psql.ProcessState)
			}
		})
		return url
	})
}
