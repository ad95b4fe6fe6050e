package shelf

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/engine/encryption"
)

// Encrypted encrypts the contents of the files on a shelf. Names and sizes stay plain, and there is no readable copy of the state.
//
// The store reads single blocks, and appends any number of bytes, so a file is encrypted with a key stream and keeps its offsets. That
// gives confidentiality, and no authentication. No part of a key stream is used twice, although a shelf may fall back: the key of a
// file is derived from its id, the id gets a random salt for each tenure, and only that tenure appends to the file.
//
// The wrapped data key is the id of an empty file, which is written together with the first other file.
type Encrypted struct {
	Shelf
	keys *encryption.Keys // nil: the data are plain
	key  atomic.Pointer[encryption.DataKey]
	salt string

	// Only Write uses these.
	sizes   map[string]int64 // of the files that this tenure has named, and not removed
	wrapped []byte           // the wrapping that this tenure has written last
	buffer  []byte
	failed  error
}

const (
	keyName  = "/key"
	saltMark = "~"
)

// Encrypt returns a shelf for at most one tenure. Without keys it only refuses encrypted data, with an *encryption.KeyError. It does
// not repeat a write that has failed, so s must be [Patient] if it is written.
func Encrypt(s Shelf, keys *encryption.Keys) *Encrypted {
	return &Encrypted{Shelf: s, keys: keys, salt: saltMark + rand.Text(), sizes: map[string]int64{}}
}

// DataKey returns the key that Files has found, or that of Use. It is nil for plain data and for an empty shelf.
func (e *Encrypted) DataKey() *encryption.DataKey { return e.key.Load() }

// Use sets the data key, which is that of the log, before Take. Its error says that the files have another one.
func (e *Encrypted) Use(key *encryption.DataKey) error {
	if !e.key.CompareAndSwap(nil, key) && e.key.Load() != key {
		return errors.New("the saved state has a different data key than the log, so one of them belongs to another installation: check the URL")
	}
	return nil
}

// Take implements Shelf.
func (e *Encrypted) Take(ctx context.Context, tenure uint64) ([]File, error) {
	return e.withoutKey(e.Shelf.Take(ctx, tenure))
}

// Files implements Shelf. Its error is an *encryption.KeyError if the keys do not fit the files.
func (e *Encrypted) Files(ctx context.Context) ([]File, error) {
	return e.withoutKey(e.Shelf.Files(ctx))
}

// withoutKey unwraps the data key in a list of files, and returns the other files.
func (e *Encrypted) withoutKey(files []File, err error) ([]File, error) {
	i := slices.IndexFunc(files, func(f File) bool { return f.Name == keyName })
	switch {
	case err != nil:
		return nil, err
	case i < 0 && len(files) > 0 && e.keys != nil:
		return nil, e.keys.Unexpected()
	case i < 0:
		return files, nil
	}
	wrapped, _ := hex.DecodeString(files[i].ID) // Unwrap rejects a part of it
	key, err := e.keys.Unwrap(wrapped)
	if err != nil {
		return nil, err
	}
	return slices.Delete(files, i, i+1), e.Use(key)
}

// stored returns the id under which the shelf has a file. Those of earlier tenures have their salt.
func (e *Encrypted) stored(id string) string {
	if id == "" || strings.Contains(id, saltMark) {
		return id
	}
	return id + e.salt
}

// Read implements Shelf. The id comes from Files, Take or Write.
func (e *Encrypted) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	if e.keys == nil {
		return e.Shelf.Read(ctx, id, off, n)
	}
	id = e.stored(id)
	p, err := e.Shelf.Read(ctx, id, off, n)
	e.key.Load().XORKeyStream(p, p, id, off)
	return p, err
}

// Write implements Shelf. A file gets a name before its data. After an error it writes nothing more, since the offsets of its files are then unknown.
func (e *Encrypted) Write(ctx context.Context, changes []Change) error {
	if e.keys == nil {
		return e.Shelf.Write(ctx, changes)
	}
	if e.failed == nil {
		if changes, e.failed = e.encrypt(changes); e.failed == nil {
			e.failed = e.Shelf.Write(ctx, changes)
		}
	}
	return e.failed
}

// encrypt returns the changes for the shelf below. Their data are valid until the next call.
func (e *Encrypted) encrypt(changes []Change) (out []Change, err error) {
	key := e.key.Load()
	if wrapped := key.Wrapped(); !bytes.Equal(wrapped, e.wrapped) {
		out, e.wrapped = append(out, Change{Name: keyName, ID: hex.EncodeToString(wrapped)}), wrapped
	}
	e.buffer = e.buffer[:0]
	for _, c := range changes {
		id := e.stored(c.ID)
		size, isOwn := e.sizes[id]
		switch {
		case c.Fields != nil:
			return nil, errors.New("encrypted data has no readable copy")
		case c.Data != nil && !isOwn:
			return nil, fmt.Errorf("append to the file %s: it is removed, or belongs to an earlier tenure, so its key stream may be used", c.ID)
		case c.Data != nil:
			from := len(e.buffer)
			e.buffer = slices.Grow(e.buffer, len(c.Data)+1)[:from+len(c.Data)] // not nil, even without data
			key.XORKeyStream(e.buffer[from:], c.Data, id, size)
			c.Data, e.sizes[id] = e.buffer[from:], size+int64(len(c.Data))
		case c.Name == "":
			delete(e.sizes, id)
		case id != c.ID: // a name for a file of this tenure
			e.sizes[id] = size
		}
		c.ID = id
		out = append(out, c)
	}
	return out, nil
}

// ShowsFields implements Shelf.
func (e *Encrypted) ShowsFields() bool { return e.keys == nil && e.Shelf.ShowsFields() }

// IsEncrypted reports whether there are keys.
func (e *Encrypted) IsEncrypted() bool { return e.keys != nil }
