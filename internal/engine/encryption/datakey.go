package encryption

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"sync/atomic"
)

const (
	wrappedHeader = 8 + 4 + 4
	// WrappedSize is the length of a wrapped data key.
	WrappedSize = wrappedHeader + len(secret{}) + Overhead
)

// wrapping is a wrapped data key. Its header is clear, and authenticated.
type wrapping [WrappedSize]byte

type dataID [8]byte

func (w *wrapping) dataID() dataID     { return dataID(w[:8]) }
func (w *wrapping) generation() uint32 { return binary.BigEndian.Uint32(w[8:]) }
func (w *wrapping) keyID() string      { return hex.EncodeToString(w[12:wrappedHeader]) }

// KeyID returns the id of the user's key in a wrapped data key, or "" for other bytes.
func KeyID(wrapped []byte) string {
	if len(wrapped) != WrappedSize {
		return ""
	}
	return (*wrapping)(wrapped).keyID()
}

// id identifies a key of the user in wrappings and messages, and reveals nothing of the key.
func (s *secret) id() string { return hex.EncodeToString(s.derive("id", "")[:4]) }

func (s *secret) wrap(data *secret, id dataID, generation uint32) *wrapping {
	header := append(binary.BigEndian.AppendUint32(id[:], generation), must(hex.DecodeString(s.id()))...)
	return (*wrapping)(s.seal(bytes.Clone(header), data[:], header))
}

// DataKey encrypts data. It is safe for concurrent use.
type DataKey struct {
	secret secret
	newest atomic.Pointer[wrapping]
}

// Wrapped returns the newest known wrapping of the key, which is stored with the data. The caller must not change it.
func (d *DataKey) Wrapped() []byte { return d.newest.Load()[:] }

// WrappedBy returns the id of the user's key in the newest known wrapping.
func (d *DataKey) WrappedBy() string { return d.newest.Load().keyID() }

// Follow notes a wrapping of this key, if it is newer than the known one. It must come from a message that Open has authenticated.
func (d *DataKey) Follow(wrapped []byte) {
	next := (*wrapping)(wrapped)
	for known := d.newest.Load(); next.dataID() == known.dataID() && next.generation() > known.generation(); known = d.newest.Load() {
		d.newest.CompareAndSwap(known, new(*next))
	}
}

// Seal appends the encrypted message to dst. The additional data are authenticated, and not included.
// Neither plain nor additional may overlap dst.
func (d *DataKey) Seal(dst, plain, additional []byte) []byte {
	return d.secret.seal(dst, plain, additional)
}

// Open appends the content of a sealed message to dst. Its error is ErrAltered.
func (d *DataKey) Open(dst, sealed, additional []byte) ([]byte, error) {
	return d.secret.open(dst, sealed, additional)
}

// XORKeyStream encrypts or decrypts the bytes of a file from an offset on, without authentication. Dst is src, or does not overlap it.
// The caller must never encrypt other bytes with the same name and offset.
func (d *DataKey) XORKeyStream(dst, src []byte, file string, offset int64) {
	var counter, skipped [aes.BlockSize]byte
	binary.BigEndian.PutUint64(counter[8:], uint64(offset/aes.BlockSize))
	stream := cipher.NewCTR(must(aes.NewCipher(d.secret.derive("file", file))), counter[:])
	stream.XORKeyStream(skipped[:], skipped[:offset%aes.BlockSize])
	stream.XORKeyStream(dst, src)
}

// Digest returns a hash of some content that only a holder of the key can compute, so that nobody else can confirm a guess of the content.
func (d *DataKey) Digest(content []byte) [sha256.Size]byte {
	mac := hmac.New(sha256.New, d.secret.derive("digest", ""))
	mac.Write(content)
	return [sha256.Size]byte(mac.Sum(nil))
}
