package mesh

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/sys/durable"
)

// nextIncarnation returns the number of this life of the node: the time in
// nanoseconds, or one more than the file's if the clock has gone back. The file is
// written before the number is used.
func nextIncarnation(file string, now time.Time) (uint64, error) {
	inc := uint64(max(now.UnixNano(), 1))
	if file == "" {
		return inc, nil
	}
	last, err := readIncarnation(file)
	if err != nil {
		return 0, err
	}
	inc = max(inc, last+1)
	if err := writeIncarnation(file, inc); err != nil {
		return 0, fmt.Errorf("keep incarnation in %s: %w", file, err)
	}
	return inc, nil
}

func readIncarnation(file string) (uint64, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("read incarnation: %w", err)
	}
	last, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("read incarnation: %s holds no number; remove it if the clock was not set back: %w", file, err)
	}
	return last, nil
}

// writeIncarnation replaces the file, so that a crash leaves the old one or the new.
func writeIncarnation(file string, inc uint64) error {
	name := filepath.Base(file)
	return durable.Replace(durable.OS(filepath.Dir(file), 0o600), name+"."+rand.Text(), name, durable.Bytes(fmt.Appendln(nil, inc)))
}
