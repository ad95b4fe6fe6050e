package encryption

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// Keys are the keys of the user, and the data keys that they have unwrapped. They are safe for concurrent use. All errors of
// their methods are a *KeyError.
type Keys struct {
	source string
	read   func() (string, error)

	mu    sync.Mutex
	known map[dataID]*DataKey
}

// String names the file or the variable.
func (k *Keys) String() string { return k.source }

// NewDataKey returns a random data key, which the first key wraps.
func (k *Keys) NewDataKey() (*DataKey, error) {
	list, err := k.present()
	if err != nil {
		return nil, err
	}
	var data secret
	var id dataID
	rand.Read(data[:]) // never fails
	rand.Read(id[:])
	return k.remember(&data, list[0].wrap(&data, id, 1)), nil
}

// remember returns the one DataKey of this process for an authentic wrapping.
func (k *Keys) remember(data *secret, w *wrapping) *DataKey {
	k.mu.Lock()
	defer k.mu.Unlock()
	d := k.known[w.dataID()]
	if d == nil {
		d = &DataKey{secret: *data}
		d.newest.Store(w)
		k.known[w.dataID()] = d
	}
	d.Follow(w[:])
	return d
}

// Unwrap returns the data key of an engine's wrapping. It returns the same pointer for all wrappings of a data key, and needs the user's
// key only for the first of them. Nil Keys return the error for a missing key.
func (k *Keys) Unwrap(wrapped []byte) (*DataKey, error) {
	key, err := k.UnwrapCopy(wrapped)
	if errors.Is(err, ErrOtherKey) {
		return nil, keyError("%v. %s", err, orderAdvice)
	}
	return key, err
}

// UnwrapCopy is Unwrap for a backup. An error that matches ErrOtherKey has no advice: a copy may need a key that must not return to
// the file of a running application.
func (k *Keys) UnwrapCopy(wrapped []byte) (*DataKey, error) {
	if len(wrapped) != WrappedSize {
		return nil, keyError("the wrapped data key has %d bytes, not %d: use a newer Pawl, or restore a backup", len(wrapped), WrappedSize)
	}
	w := new(wrapping(wrapped))
	if k == nil {
		return nil, keyError("the data is encrypted, and no key is given: put the key with the id %s into %s, or name its file with %s", w.keyID(), Variable, FileParameter)
	}
	k.mu.Lock()
	known := k.known[w.dataID()]
	k.mu.Unlock()
	if known != nil && w.generation() <= known.newest.Load().generation() {
		return known, nil
	}
	data, err := k.unwrap(w)
	switch {
	case err == nil:
		return k.remember(data, w), nil
	case known != nil:
		return known, nil
	}
	return nil, err
}

// orderAdvice leaves the order to the user, since only the user knows which key is the newer one. Other shards and applications may
// have the same file, so either order can undo a rotation.
const orderAdvice = "If you have retired that key or are replacing it, add it at the end. Otherwise put it first, because the leader rotates the data to its first key"

func (k *Keys) unwrap(w *wrapping) (*secret, error) {
	list, err := k.present()
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, key := range list {
		if data, err := key.open(nil, w[wrappedHeader:], w[:wrappedHeader]); err == nil {
			return (*secret)(data), nil
		}
		ids = append(ids, key.id())
	}
	if slices.Contains(ids, w.keyID()) {
		return nil, keyError("the key %s is in %s, and the data key that it wraps was altered: put back an intact copy of the data", w.keyID(), k.source)
	}
	return nil, &KeyError{fmt.Sprintf("%v: it needs the key with the id %s, and %s has %s", ErrOtherKey, w.keyID(), k.source, strings.Join(ids, ", ")), ErrOtherKey}
}

// IsFirst reports whether the first key wraps a data key. The error says that none of the present keys does.
func (k *Keys) IsFirst(d *DataKey) (bool, error) {
	_, position, err := k.find(d)
	return position == 0 && err == nil, err
}

// Rewrap lets the first key wrap a data key, and reports whether another key has wrapped it so far. That key must be among
// the present ones too. Otherwise this process cannot know whether its first key is the newer one, and Rewrap returns an error.
func (k *Keys) Rewrap(d *DataKey) (bool, error) {
	list, position, err := k.find(d)
	if err != nil || position == 0 {
		return false, err
	}
	known := d.newest.Load()
	d.Follow(list[0].wrap(&d.secret, known.dataID(), known.generation()+1)[:])
	return true, nil
}

// find returns the present keys, and the position of the key that wraps a data key.
func (k *Keys) find(d *DataKey) (list []*secret, position int, err error) {
	if list, err = k.present(); err != nil {
		return nil, 0, err
	}
	id := d.WrappedBy()
	if position = slices.IndexFunc(list, func(key *secret) bool { return key.id() == id }); position < 0 {
		return nil, 0, keyError("the key with the id %s wraps the data key, and %s lacks it, so a process with that setting cannot start. %s", id, k.source, orderAdvice)
	}
	return list, position, nil
}

// Unexpected returns the error for data that are not encrypted although there are keys.
func (k *Keys) Unexpected() error {
	return keyError("the data is not encrypted, and %s gives a key: start without the key, or move the data into an empty engine with pawl backup and pawl restore", k.source)
}
