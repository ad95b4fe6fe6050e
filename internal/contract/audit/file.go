package audit

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/durable"
)

// A command that repairs the directory of a stopped host reaches no engine. It leaves its act in a file there, which the host
// moves into the trail when it runs again.

// FilePrefix begins the names of these files.
const FilePrefix = "act-"

// Leave writes an act, or its outcome, into a data directory.
func Leave(dir string, a *Act) error {
	b, _ := json.Marshal(a) // as in Writes
	name := FilePrefix + a.ID
	const readable = 0o644 // root may write the file for the host's user; the directory is closed
	return durable.Replace(durable.OS(dir, readable), name+".new", name, durable.Bytes(b))
}

// Collect moves the acts that are left in a data directory into the trail.
func Collect(ctx context.Context, s engine.Session, dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("look for audit entries: %w", err)
	}
	for _, e := range entries {
		id, ok := strings.CutPrefix(e.Name(), FilePrefix)
		if !ok || len(id) != idLength {
			continue
		}
		path := filepath.Join(dir, e.Name())
		b, err := os.ReadFile(path)
		if err == nil {
			err = new(Writer).Write(ctx, s, decode(id, b))
		}
		if err == nil {
			err = os.Remove(path)
		}
		if err != nil {
			return fmt.Errorf("move %s into the audit trail: %w", path, err)
		}
	}
	return nil
}
