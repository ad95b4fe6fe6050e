package encryption

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"slices"
)

// secret is a key of the user, or a data key. Only keys that are derived from it encrypt anything.
type secret [32]byte

const saltSize = 16

// Overhead is the number of bytes that sealing adds: the salt, the nonce and the tag.
const Overhead = saltSize + 12 + 16

// ErrAltered is matched when a sealed message is not what the holder of its key has written.
var ErrAltered = errors.New("it fails the authentication with its key")

// derive returns the key for a purpose. No purpose is a prefix of another.
func (s *secret) derive(purpose, detail string) []byte {
	return must(hkdf.Expand(sha256.New, s[:], "pawl "+purpose+":"+detail, len(s)))
}

func (s *secret) gcm(salt []byte) cipher.AEAD {
	return must(cipher.NewGCMWithRandomNonce(must(aes.NewCipher(s.derive("message", string(salt))))))
}

func (s *secret) seal(dst, plain, additional []byte) []byte {
	dst = slices.Grow(dst, len(plain)+Overhead)
	salt := dst[len(dst) : len(dst)+saltSize]
	rand.Read(salt) // never fails
	return s.gcm(salt).Seal(dst[:len(dst)+saltSize], nil, plain, additional)
}

func (s *secret) open(dst, sealed, additional []byte) ([]byte, error) {
	if len(sealed) < Overhead {
		return nil, ErrAltered
	}
	plain, err := s.gcm(sealed[:saltSize]).Open(dst, nil, sealed[saltSize:], additional)
	if err != nil {
		return nil, ErrAltered
	}
	return plain, nil
}

// must is for the constructors of the standard library, which fail only for sizes that this package does not use.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
