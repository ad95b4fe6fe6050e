package backup

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/engine/encryption"
)

// The versions of a copy's file.
const (
	plainVersion     = 1
	encryptedVersion = 2
)

// ErrNeedsKey is matched when a copy is encrypted and no key is given, or when a plain copy would follow an encrypted one.
var ErrNeedsKey = errors.New("no key is given")

// IsEncrypted reports whether reading the copy needs Unlock.
func (c *Copy) IsEncrypted() bool { return c.Version == encryptedVersion }

// KeyID returns the id of the user's key that the copy needs, or "" if it is plain.
func (c *Copy) KeyID() string { return encryption.KeyID(c.WrappedKey) }

// Unlock lets Load read an encrypted copy, and authenticates its list of parts. It does nothing for a plain copy.
// The error matches ErrNeedsKey if keys is nil, and is an *encryption.KeyError if they do not fit.
func (c *Copy) Unlock(keys *encryption.Keys) error {
	if !c.IsEncrypted() {
		return nil
	}
	if keys == nil {
		return fmt.Errorf("copy %s is encrypted, and %w", c.Name, ErrNeedsKey)
	}
	key, err := keys.UnwrapCopy(c.WrappedKey)
	if err != nil {
		return fmt.Errorf("copy %s: %w", c.Name, err)
	}
	if _, err := key.Open(nil, c.Seal, c.sealed()); err != nil {
		return fmt.Errorf("copy %s: its file %s is damaged: %w; restore a different backup", c.Name, c.path(), err)
	}
	c.key = key
	return nil
}

// sealed returns the bytes that Copy.Seal authenticates.
func (c *Copy) sealed() []byte {
	b, _ := json.Marshal([]any{c.Version, c.Name, c.App, c.Time.Unix(), c.Records, c.Bytes, c.Parts}) // it has nothing that JSON cannot hold
	return b
}

// chooseKey gives a new copy the data key of the newest copy in its directory, so that they share parts. After a rotation the copy gets
// a new data key, which the old key cannot open.
func (c *Copy) chooseKey(keys *encryption.Keys) (err error) {
	last := newestIn(c.dir)
	switch {
	case keys == nil && last.IsEncrypted():
		return fmt.Errorf("the newest copy there is encrypted, and %w", ErrNeedsKey)
	case keys == nil:
		return nil
	case last.IsEncrypted() && last.Unlock(keys) == nil:
		if isFirst, _ := keys.IsFirst(last.key); isFirst { // NewDataKey reports keys that cannot be read
			c.key = last.key
		}
	}
	if c.key == nil {
		if c.key, err = keys.NewDataKey(); err != nil {
			return err
		}
	}
	c.Version, c.WrappedKey = encryptedVersion, c.key.Wrapped()
	return nil
}

// newestIn returns the newest readable copy in a directory, or the zero Copy. A damaged file must not prevent the next backup.
func newestIn(dir string) *Copy {
	files, _ := os.ReadDir(dir) // there may be none
	for _, f := range slices.Backward(files) {
		if name, ok := strings.CutSuffix(f.Name(), ".json"); ok {
			if c, err := read(dir, name); err == nil {
				return c
			}
		}
	}
	return &Copy{}
}

// digest returns Part.SHA256 for some records.
func (c *Copy) digest(records []byte) string {
	hash := sha256.Sum256
	if c.key != nil {
		hash = c.key.Digest
	}
	sum := hash(records)
	return hex.EncodeToString(sum[:])
}

// encrypt returns the content of a part's file for its compressed records.
func (c *Copy) encrypt(p Part, packed []byte) []byte {
	if c.key == nil {
		return packed
	}
	return c.key.Seal(nil, packed, []byte(p.SHA256))
}

// decrypt is the reverse of encrypt.
func (c *Copy) decrypt(p Part, content []byte) ([]byte, error) {
	if c.key == nil {
		return content, nil
	}
	return c.key.Open(nil, content, []byte(p.SHA256))
}
