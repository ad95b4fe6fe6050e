package backup

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/sys/durable"
)

// A part has at least leastPart bytes of records, and on average usualRest more. The limit mostPart depends on where the part has
// begun, so two copies that differ before such an end also differ behind it: fewer than one part in 1,000 reaches the limit.
const (
	leastPart = 256 << 10
	usualRest = 512 << 10
	mostPart  = 4 << 20
)

// endsPart picks records by their content, a larger record more often.
func endsPart(record []byte) bool { return int(crc32.ChecksumIEEE(record)%usualRest) < len(record) }

// Copy is a backup of an application.
type Copy struct {
	Version int       `json:"version"` // of this format: 1, or 2 if the copy is encrypted
	Name    string    `json:"name"`    // that of its file, without the ending
	App     string    `json:"app"`
	Time    time.Time `json:"time"`
	Records int64     `json:"records"`
	Bytes   int64     `json:"bytes"` // of all records
	Parts   []Part    `json:"parts"`
	Lost    int       `json:"lost,omitempty"` // the number of values that it lacks: see Loss

	WrappedKey []byte `json:"wrapped_key,omitempty"` // the data key of the parts
	Seal       []byte `json:"seal,omitempty"`        // authenticates the fields above with that key

	// Added is how many bytes its new parts take on the disk; known when it was saved.
	Added int64 `json:"-"`
	// Repaired is how many damaged parts it has written again; known when it was saved.
	Repaired int `json:"-"`

	dir string
	key *encryption.DataKey // nil for a plain copy, and before Unlock
}

// Loss is no failure of Save. The records yield it to say that the copy lacks some values, which the engine could not read.
type Loss struct{ Values int }

func (l *Loss) Error() string { return fmt.Sprintf("the copy lacks %d values", l.Values) }

// Part is some records of a copy.
type Part struct {
	SHA256 string `json:"sha256"` // of the records as they are on the disk, uncompressed; an HMAC if the copy is encrypted
	Bytes  int64  `json:"bytes"`
}

// nameOf is the form of a copy's name: it sorts by time, and is legal on every file system.
const nameOf = "2006-01-02T150405Z"

// FreeTime returns now, or the start of the next second if dir has a copy of this second. Two copies cannot share a name.
func FreeTime(dir string, now time.Time) time.Time {
	taken := Copy{Name: now.UTC().Format(nameOf), dir: dir}
	if _, err := os.Lstat(taken.path()); err != nil {
		return now
	}
	return now.Truncate(time.Second).Add(time.Second)
}

// Save writes a copy of records into dir, which is made if it is missing. It encrypts the copy unless keys is nil.
// Tell, if not nil, hears of the copy as far as it has come, after each part.
func Save(dir, app string, now time.Time, keys *encryption.Keys, records iter.Seq2[[]byte, error], tell func(*Copy)) (_ *Copy, err error) {
	c := &Copy{Version: plainVersion, App: app, Time: now.UTC().Truncate(time.Second), dir: dir}
	c.Name = c.Time.Format(nameOf)
	defer func() {
		if err != nil {
			err = fmt.Errorf("save copy in %s: %w", dir, err)
		}
	}()
	if _, err := os.Lstat(c.path()); err == nil {
		return nil, fmt.Errorf("%s is there already", c.Name)
	}
	if err := c.chooseKey(keys); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Join(dir, "parts"), 0o700); err != nil {
		return nil, err
	}
	z, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	check, err := newDecoder()
	if err != nil {
		return nil, err
	}
	defer check.Close()
	var part []byte
	for r, err := range records {
		if loss, isLoss := errors.AsType[*Loss](err); isLoss {
			c.Lost += loss.Values
		} else if err != nil {
			return nil, err
		}
		part = appendRecord(part, r)
		c.Records++
		c.Bytes += int64(len(r))
		if len(part) < leastPart || len(part) < mostPart && !endsPart(r) {
			continue
		}
		if err := c.add(z, check, part); err != nil {
			return nil, err
		}
		if part = part[:0]; tell != nil {
			tell(c)
		}
	}
	if len(part) > 0 {
		if err := c.add(z, check, part); err != nil {
			return nil, err
		}
	}
	if err := durable.OS(filepath.Join(dir, "parts"), ownerOnly).Sync(); err != nil {
		return nil, err
	}
	if c.key != nil {
		c.Seal = c.key.Seal(nil, nil, c.sealed())
	}
	text, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return nil, err
	}
	if _, err := write(c.path(), append(text, '\n')); err != nil {
		return nil, err
	}
	return c, durable.OS(dir, ownerOnly).Sync()
}

func (c *Copy) path() string { return filepath.Join(c.dir, c.Name+".json") }

func (c *Copy) partPath(p Part) string {
	if c.IsEncrypted() {
		return filepath.Join(c.dir, "parts", p.SHA256+".enc")
	}
	return filepath.Join(c.dir, "parts", p.SHA256+".zst")
}

// add makes the records in b the next part; it writes them unless some copy has them intact. So it also
// repairs the older copies that share a damaged part.
func (c *Copy) add(z *zstd.Encoder, check *zstd.Decoder, b []byte) error {
	p := Part{SHA256: c.digest(b), Bytes: int64(len(b))}
	c.Parts = append(c.Parts, p)
	now := time.Now()
	switch err := os.Chtimes(c.partPath(p), now, now); { // used again: see Keep
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	default:
		if _, err := c.part(check, p); err == nil {
			return nil
		}
		c.Repaired++
	}
	n, err := write(c.partPath(p), c.encrypt(p, z.EncodeAll(b, nil)))
	c.Added += n
	return err
}

// write makes a file that has all of b or is not there. Several backups may write into one directory, so the temporary name is random.
func write(path string, b []byte) (n int64, err error) {
	if err := durable.Put(durable.OS(filepath.Dir(path), ownerOnly), "new-"+rand.Text()+".tmp", filepath.Base(path), durable.Bytes(b)); err != nil {
		return 0, err
	}
	return int64(len(b)), nil
}

const ownerOnly = 0o600
