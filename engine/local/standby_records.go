package local

import (
	"log/slog"
	"net/url"
	"path/filepath"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/queue"
)

// RecordsBehind counts the records behind a position in the journal of a data directory, which may be in
// use. It also returns the last record, or 0.
func RecordsBehind(dir string, after engine.Position) (n uint64, last engine.Position, err error) {
	q, err := queue.OpenReadOnly(filepath.Join(dir, "journal"), queue.Config{AnyFileSystem: true, Uncommitted: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return 0, 0, err
	}
	for _, c := range q.Cycles() {
		if c.Last > queue.Index(after) {
			n += uint64(c.Last-max(c.First, queue.Index(after)+1)) + 1
		}
	}
	return n, engine.Position(q.Last()), q.Close()
}

// LastRecord returns the last record in the journal of the engine at a URL, local:DIR, which may be in use.
func LastRecord(u *url.URL, o engine.Options) (engine.Position, error) {
	s, err := parseURL(u, o)
	if err != nil {
		return 0, err
	}
	_, last, err := RecordsBehind(s.dir, 0)
	return last, err
}
