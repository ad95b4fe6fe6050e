package audit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/pawl-go/pawl/engine"
)

// A command that repairs the directory of a stopped host reaches no engine. It leaves its act in a file there, which the host
// moves into the trail when it runs again.

// FilePrefix begins the names of these files.
const FilePrefix = "act-"

// Leave writes an act, or its outcome, into a data directory.
func Leave(dir string, a *Act) error {
	b, _ := json.Marshal(a) // as in Writes
	path := filepath.Join(dir, FilePrefix+a.ID)
	f, err := os.OpenFile(path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644) // root may write it for the host's user; the directory is closed
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), path)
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
