package secret

import (
	"errors"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// Renewing returns a function with the present tokens: first the own one, then those on the lines of the file
// also, which may be unnamed, missing or empty. Lines that are too short to be safe do not count. The function
// reads the files at most once a second, and keeps the last content of one that it cannot read. Without a token
// Renewing returns nil.
func (t Token) Renewing(also string) func() []string {
	if t.Text == "" {
		return nil
	}
	var mu sync.Mutex
	var read time.Time
	var all, others []string
	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		if time.Since(read) < time.Second/2 {
			return all
		}
		var now Token
		if t.File != "" && now.Read(t.File) == nil {
			t.Text = now.Text
		}
		if text, err := human.ReadLines(also); err == nil || errors.Is(err, os.ErrNotExist) {
			others = nil
			for line := range strings.Lines(text) {
				if line = strings.TrimSpace(line); len(line) >= least && line[0] != '#' {
					others = append(others, line)
				}
			}
		}
		all, read = append([]string{t.Text}, others...), time.Now()
		return all
	}
}
