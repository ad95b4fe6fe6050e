package gosdk

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/testkit/platform"
)

func TestWorkflowsWithoutAnEditionGetOneWarning(t *testing.T) {
	platform.NeedUnixSockets(t) // the missing socket is a further warning
	for name, c := range map[string]struct {
		register func(*pawl.App)
		warnings int
	}{
		"no edition":   {releaseOf(nil, "?go"), 1},
		"edition 2":    {inEdition(2, nil, "?go"), 0},
		"no workflows": {registerSale, 0},
	} {
		log := make(logLines, 100)
		openIn(t, t.TempDir(), pawl.Config{Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))}, c.register)
		if n := len(log); n != c.warnings || n > 0 && !strings.Contains(<-log, "pay twice") {
			t.Errorf("%s: %d warnings, want %d with the risk", name, n, c.warnings)
		}
	}
}
