package cli

import (
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/pawl-go/pawl/internal/httpapi/v1"
)

// Version names this build, and the version of Go that made it.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "pawl (unknown build)"
	}
	v := info.Main.Version
	if v == "" {
		v = "(devel)"
	}
	return "pawl " + v + " " + info.GoVersion
}

// KeeperText is the line of pawl ps for the keeper or a candidate.
func KeeperText(k v1.Keeper) string {
	text := fmt.Sprintf("%-9s  %s", k.Role, strings.TrimSpace(k.Component+"  "+k.Address))
	if k.Lag != nil {
		text += fmt.Sprintf("  lag %d", *k.Lag)
	}
	return text
}
