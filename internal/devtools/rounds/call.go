package rounds

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"

	"github.com/pawl-go/pawl/internal/devtools/measure"
)

// OfCall runs pawl bench call in a process of its own, and returns its figure. pawl is the path of
// the command. The calls are flushed unless the flags name another durability.
func OfCall(ctx context.Context, pawl string, flags ...string) (f Figure, err error) {
	cmd := exec.CommandContext(ctx, pawl, append([]string{"bench", "call", "--json", "--no-probe", "--durability", measure.Disk}, flags...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return f, fmt.Errorf("run %s bench call: %w", pawl, err)
	}
	var r measure.Report
	if err := json.Unmarshal(out, &r); err != nil {
		return f, fmt.Errorf("read %s bench call: %w", pawl, err)
	}
	return Figure{Ops: r.Ops, OpsPerS: r.OpsPerS, P50: r.P50, P99: r.P99, P999: r.P999, Max: r.Max, CPUPerOp: r.CPUPerOp}, nil
}
