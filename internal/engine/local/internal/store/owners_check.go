package store

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// CheckOwners compares the index of owners with all entries of the store, for tests. It returns an error if a chunk with an owner is
// missing, or if the sweep would never come to a chunk without one.
func (s *Store) CheckOwners() (err error) {
	snap := s.DB.NewSnapshot()
	defer func() { err = errors.Join(err, snap.Close()) }()
	stored, owned := map[large.ID]bool{}, map[large.ID][]byte{}
	for _, prefix := range [][]byte{{keys.State}, {keys.Flow}} {
		for e, err := range withValues(snap, scan(snap, prefix)) {
			if err != nil {
				return err
			}
			if id, isChunk := bytes.CutPrefix(e.Key, chunksPrefix); isChunk {
				stored[large.ID(id)] = true
				continue
			}
			for _, id := range large.ChunksIn(e.Value) {
				owned[id] = e.Key
			}
		}
	}
	for id, owner := range owned {
		if !stored[id] {
			return fmt.Errorf("the entry %q refers to chunk %v, which is gone", owner, id)
		}
	}
	for id := range stored {
		b, err := get(snap, chunkKey(id))
		if err != nil {
			return err
		}
		c := decodeChunkState(b)
		listed, err := get(snap, c.unownedKey(id))
		if isOwned := owned[id] != nil; err == nil && (isOwned != (c.owners > 0) || isOwned == (listed != nil)) {
			err = fmt.Errorf("chunk %v has the owner %q, but the index counts %d owners, and lists it as unowned: %v", id, owned[id], c.owners, listed != nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
