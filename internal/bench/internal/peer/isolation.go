package peer

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
)

// WithoutNetwork returns a command line that runs a program in a network namespace with only loopback. It returns an error if the
// machine cannot make such a namespace, which takes Linux, unshare and ip.
func WithoutNetwork(ctx context.Context, command ...string) ([]string, error) {
	args := []string{"--net", "--map-root-user", "sh", "-c", `PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec "$@"`, "sh"}
	if out, err := exec.CommandContext(ctx, "unshare", append(args, "true")...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("make a network namespace with unshare and ip: %w %s", err, out)
	}
	return slices.Concat([]string{"unshare"}, args, command), nil
}
