package tape

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

// An encrypted frame has the same header with another version, so that a release without encryption stops at it:
//
//	header | the wrapped data key | the body, sealed
//
// The seal also covers the header from its version on, and the wrapped key. The checksum covers the encrypted bytes, so damage is
// recognized without a key. Each frame has the wrapped key, so any frame verifies a process's key, and a rotation needs no record.

const (
	encryptedVersion = 2
	sealedAt         = headerSize + encryption.WrappedSize
)

// seal returns the encrypted form of an encoded frame. Without a key it returns the frame.
func seal(key *encryption.DataKey, plain []byte) []byte {
	if key == nil {
		return plain
	}
	var front [sealedAt]byte
	copy(front[:], plain[:headerSize])
	copy(front[headerSize:], key.Wrapped())
	front[6] = encryptedVersion
	b := append(make([]byte, 0, len(plain)+encryption.WrappedSize+encryption.Overhead), front[:]...)
	b = key.Seal(b, plain[headerSize:], front[6:])
	binary.BigEndian.PutUint32(b[2:], checksum(b))
	return b
}

// unseal replaces the body of a decoded frame and the data of its record with those of the plain frame. The tape keeps its own data.
// The key is nil for a log without encryption. The error is encryption.ErrAltered.
func unseal(key *encryption.DataKey, f *frame, at *Frame) error {
	switch {
	case (key == nil) != (f.wrappedKey == nil):
		return encryption.ErrAltered
	case key == nil:
		return nil
	}
	plain, err := key.Open(make([]byte, headerSize, len(at.Data)), f.body, at.Data[6:sealedAt])
	if err != nil {
		return err
	}
	key.Follow(f.wrappedKey)
	at.Data, f.body = plain, plain[headerSize:]
	return nil
}

// hasEffect reports whether a frame would change the view. Only such a frame has to be authentic: the claim that has lost the race for
// an empty log has a data key of its own. mu is held.
func (l *Log) hasEffect(h core.Head) bool {
	view := l.w.View
	_, err := view.Read(h)
	return err == nil && view != l.w.View
}

// learnKey takes the data key of a new log from its first claim. The error is an *encryption.KeyError. mu is held.
func (l *Log) learnKey(f frame) (err error) {
	switch {
	case l.w.Tenure != 0 || l.cfg.DataKey != nil:
	case f.wrappedKey != nil:
		l.key, err = l.cfg.Keys.Unwrap(f.wrappedKey)
	case l.cfg.Keys != nil:
		err = l.cfg.Keys.Unexpected()
	}
	return err
}

// proposeKey makes the data key for the first claim of a new log. mu is held.
func (l *Log) proposeKey() (err error) {
	if l.key == nil && l.cfg.Keys != nil {
		l.key, err = l.cfg.Keys.NewDataKey()
	}
	return err
}

// DataKey returns the key of the frames. It is nil without encryption, and before the first claim.
func (l *Log) DataKey() *encryption.DataKey {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.key
}

// UnwrapNewest has keys unwrap the data key in one of the newest frames, and reports whether that has succeeded. After a rotation they may
// lack the key for older frames, and for a saved state that has fallen back. If there are such frames and none fits, the error is the
// *encryption.KeyError of the newest one.
func UnwrapNewest(ctx context.Context, t Tape, keys *encryption.Keys) (bool, error) {
	var unfit error
	first, next, err := t.Ends(ctx)
	for at := next - 1; err == nil && at >= max(first, next-mostSearched); at-- {
		var frames []Frame
		if frames, err = t.ReadSome(ctx, at, 1); err != nil {
			break
		}
		f, undecoded := decodeFrame(frames[0].Data)
		if undecoded != nil || f.wrappedKey == nil || f.Kind == core.Claim { // a void claim may have another data key
			continue
		}
		if _, err := keys.Unwrap(f.wrappedKey); err != nil {
			unfit = cmp.Or(unfit, err)
			continue
		}
		return true, nil
	}
	if err != nil && !errors.Is(err, ErrTrimmed) {
		return false, fmt.Errorf("read the newest frames: %w", err)
	}
	return false, unfit
}

// mostSearched bounds the frames that UnwrapNewest reads. It has to pass over claims, late frames of a deposed leader, and the records of other programs.
const mostSearched = 64
