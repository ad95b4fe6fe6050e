package backup

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/pawl-go/pawl/internal/engine/encryption"
)

// List reads the copies in dir, the newest first.
func List(dir string) ([]*Copy, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list copies: %w", err)
	}
	var copies []*Copy
	sums := map[string]string{}                // the copies share most parts, and so the memory for their names
	for _, f := range slices.Backward(files) { // their names say when they were made
		name, ok := strings.CutSuffix(f.Name(), ".json")
		if !ok {
			continue
		}
		c, err := read(dir, name)
		if err != nil {
			return nil, fmt.Errorf("list copies: %w", err)
		}
		for i, p := range c.Parts {
			if sums[p.SHA256] == "" {
				sums[p.SHA256] = p.SHA256
			}
			c.Parts[i].SHA256 = sums[p.SHA256]
		}
		copies = append(copies, c)
	}
	return copies, nil
}

func read(dir, name string) (*Copy, error) {
	c := &Copy{dir: dir, Name: name}
	b, err := os.ReadFile(c.path())
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(b, c); err != nil {
		return nil, fmt.Errorf("read %s: %w", c.path(), err)
	}
	if c.Version != plainVersion && c.Version != encryptedVersion {
		return nil, fmt.Errorf("read %s: its format is version %d, and this program reads up to %d: use a newer Pawl", c.path(), c.Version, encryptedVersion)
	}
	return c, nil
}

// Load yields the records of a copy. A record is valid until the next one.
func (c *Copy) Load() iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		z, err := newDecoder()
		if err != nil {
			yield(nil, err)
			return
		}
		defer z.Close()
		for _, p := range c.Parts {
			b, err := c.part(z, p)
			if err != nil {
				yield(nil, fmt.Errorf("read copy %s: %w", c.Name, err))
				return
			}
			r := bufio.NewReader(bytes.NewReader(b))
			for {
				record, err := readRecord(r, nil)
				if errors.Is(err, io.EOF) {
					break
				}
				if !yield(record, err) || err != nil {
					return
				}
			}
		}
	}
}

func newDecoder() (*zstd.Decoder, error) { return zstd.NewReader(nil, zstd.WithDecoderConcurrency(1)) }

// Verify reads every part of the copies, once. Its error names each part that is damaged or missing, with the
// copies that need it, and each copy that the keys do not unlock.
func Verify(copies []*Copy, keys *encryption.Keys) error {
	z, err := newDecoder()
	if err != nil {
		return err
	}
	defer z.Close()
	var found []error
	read := map[Part]error{}
	for _, c := range copies {
		if err := c.Unlock(keys); err != nil {
			found = append(found, err)
			continue
		}
		for _, p := range c.Parts {
			if _, done := read[p]; !done {
				_, read[p] = c.part(z, p)
			}
			if read[p] != nil {
				found = append(found, fmt.Errorf("copy %s: %w", c.Name, read[p]))
			}
		}
	}
	return errors.Join(found...)
}

func (c *Copy) part(z *zstd.Decoder, p Part) ([]byte, error) {
	if c.IsEncrypted() && c.key == nil {
		return nil, fmt.Errorf("it is encrypted, and %w", ErrNeedsKey)
	}
	packed, err := os.ReadFile(c.partPath(p))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("its part %s is missing: restore a different backup", c.partPath(p))
	}
	if err != nil {
		return nil, err
	}
	var b []byte
	if packed, err = c.decrypt(p, packed); err == nil {
		b, err = z.DecodeAll(packed, nil)
	}
	if err == nil && c.digest(b) != p.SHA256 {
		err = errors.New("its checksum is wrong")
	}
	if err != nil {
		return nil, fmt.Errorf("its part %s is damaged: %w; restore a different backup", c.partPath(p), err)
	}
	return b, nil
}

// NewestWhole returns the first of some copies that has lost nothing, or nil.
func NewestWhole(copies []*Copy) *Copy {
	if i := slices.IndexFunc(copies, func(c *Copy) bool { return c.Lost == 0 }); i >= 0 {
		return copies[i]
	}
	return nil
}

// unusedFor is how long Keep leaves a part that no copy has: one that is being saved may
// have it.
const unusedFor = 24 * time.Hour

// Keep removes all copies in dir but the newest n and the newest that has lost nothing, and the parts that no copy has had for
// a day.
func Keep(dir string, n int, now time.Time) error {
	copies, err := List(dir)
	if err != nil {
		return err
	}
	used, whole := map[string]bool{}, NewestWhole(copies)
	for i, c := range copies {
		if i >= n && c != whole {
			if err := os.Remove(c.path()); err != nil {
				return fmt.Errorf("remove copy: %w", err)
			}
			continue
		}
		for _, p := range c.Parts {
			used[filepath.Base(c.partPath(p))] = true
		}
	}
	parts, err := os.ReadDir(filepath.Join(dir, "parts"))
	if err != nil {
		return fmt.Errorf("remove parts: %w", err)
	}
	for _, f := range parts {
		if used[f.Name()] {
			continue
		}
		fi, err := f.Info()
		if err == nil && now.Sub(fi.ModTime()) > unusedFor {
			err = os.Remove(filepath.Join(dir, "parts", f.Name()))
		}
		if err != nil {
			return fmt.Errorf("remove part: %w", err)
		}
	}
	return nil
}
