package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/pawl-go/pawl/engine/shelf"
)

const damageAdvice = "the actors in its damaged part cannot run; put back the file from a replica or a backup of the servers, or fill an empty engine with pawl restore"

// warnOfDamage replaces the store's default, which fails the engine. Every keeper reads the same files, so the next
// one would fail too. The read that has found the damage still returns an error.
func (e *Engine) warnOfDamage(i pebble.DataCorruptionInfo) {
	e.again.Warn("file " + i.Path + " of the saved state is damaged: " + damageAdvice)
}

// VerifyShelf checks the checksums of the tables of the store on a shelf. A keeper may run meanwhile. If ctx ends,
// the error is its cause.
func VerifyShelf(ctx context.Context, s shelf.Shelf, files []shelf.File) error {
	for _, f := range files {
		if !strings.HasSuffix(f.Name, ".sst") {
			continue
		}
		content, err := readWhole(ctx, s, f)
		if err != nil {
			return errors.Join(context.Cause(ctx), err)
		}
		// A table gets its last bytes when it is complete. One that lacks them is being written or was deleted.
		if int64(len(content)) < f.Size || !bytes.HasSuffix(content, []byte(tableEnd)) {
			continue
		}
		if err := verifyContent(content); err != nil {
			return fmt.Errorf("file %s of the saved state (id %s) is damaged: %s (%w)", f.Name, f.ID, damageAdvice, err)
		}
	}
	return nil
}

// tableEnd is the magic number of a table of the store.
const tableEnd = "\xf0\x9f\xaa\xb3\xf0\x9f\xaa\xb3"

func readWhole(ctx context.Context, s shelf.Shelf, f shelf.File) ([]byte, error) {
	content := make([]byte, 0, f.Size)
	for int64(len(content)) < f.Size {
		p, err := s.Read(ctx, f.ID, int64(len(content)), min(4<<20, int(f.Size)-len(content)))
		if err != nil || len(p) == 0 {
			return content, err
		}
		content = append(content, p...)
	}
	return content, nil
}

func verifyContent(content []byte) error {
	o := new(pebble.Options)
	o.EnsureDefaults()
	r, err := sstable.NewMemReader(content, o.MakeReaderOptions())
	if err != nil {
		return err
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}
