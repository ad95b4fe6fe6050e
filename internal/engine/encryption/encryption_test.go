package encryption

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

var (
	oldKey = strings.Repeat("fb", 32) // has + and / in base64
	newKey = strings.Repeat("02", 32)
)

func keysOf(text *string) *Keys {
	return From("the file", func() (string, error) { return *text, nil })
}

func isKeyError(err error, text string) bool {
	_, ok := errors.AsType[*KeyError](err)
	return ok && strings.Contains(err.Error(), text)
}

func TestKeysAsPeopleSaveThem(t *testing.T) {
	wrapped, raw := must(keysOf(&oldKey).NewDataKey()).Wrapped(), must(hex.DecodeString(oldKey))
	text := base64.StdEncoding.EncodeToString(raw)
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text + "\r\n")) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	file := filepath.Join(t.TempDir(), "key")
	for _, saved := range []string{
		text, text + "\n", "\ufeff" + text + "\r\n", string(wide), strings.ToUpper(oldKey), base64.RawURLEncoding.EncodeToString(raw),
		"# of 2027\r" + newKey + " # new\r\r  " + text + "\r", newKey + ", " + text,
	} {
		must(0, os.WriteFile(file, []byte(saved), 0o600))
		if keys, err := Load(file); err != nil {
			t.Errorf("%q: %v", saved, err)
		} else if _, err := keys.Unwrap(wrapped); err != nil {
			t.Errorf("%q: %v", saved, err)
		}
	}
	for saved, want := range map[string]string{"": "is empty", "# none\n": "is empty", "hunter2": "entry 1", text + "\n" + text[4:]: "entry 2", string(raw): "openssl rand"} {
		must(0, os.WriteFile(file, []byte(saved), 0o600))
		if _, err := Load(file); !isKeyError(err, want) || strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), text[4:12]) {
			t.Errorf("%q: %v", saved, err)
		}
	}
	if _, err := Load(file + ".missing"); !isKeyError(err, file) {
		t.Error(err)
	}
}

func TestVariable(t *testing.T) {
	if keys, err := Load(""); keys != nil || err != nil {
		t.Errorf("without a setting: %v, %v", keys, err)
	}
	t.Setenv(Variable, "")
	if _, err := Load(""); !isKeyError(err, Variable+" is empty") {
		t.Error(err)
	}
	t.Setenv(Variable, oldKey)
	if _, err := must(Load("")).Unwrap(must(keysOf(&oldKey).NewDataKey()).Wrapped()); err != nil {
		t.Error(err)
	}
}

func TestEveryAlteredBitIsRefused(t *testing.T) {
	key := must(keysOf(&oldKey).NewDataKey())
	sealed := key.Seal(nil, []byte("a message"), []byte("header"))
	if plain, err := key.Open([]byte("> "), sealed, []byte("header")); string(plain) != "> a message" || len(sealed) != len("a message")+Overhead {
		t.Fatalf("%q from %d bytes: %v", plain, len(sealed), err)
	}
	if _, err := key.Open(nil, sealed, []byte("heading")); !errors.Is(err, ErrAltered) {
		t.Errorf("with another header: %v", err)
	}
	flipped := func(b []byte, bit int) []byte {
		b = bytes.Clone(b)
		b[bit/8] ^= 1 << (bit % 8)
		return b
	}
	for bit := range 8 * len(sealed) {
		if _, err := key.Open(nil, flipped(sealed, bit), []byte("header")); !errors.Is(err, ErrAltered) {
			t.Fatalf("bit %d of the message: %v", bit, err)
		}
	}
	for bit := range 8 * WrappedSize {
		if _, err := keysOf(&oldKey).Unwrap(flipped(key.Wrapped(), bit)); !isKeyError(err, "") {
			t.Fatalf("bit %d of the wrapping: %v", bit, err)
		}
	}
}

func TestKeyStreamHasRandomAccess(t *testing.T) {
	key, whole := must(keysOf(&oldKey).NewDataKey()), make([]byte, 300)
	key.XORKeyStream(whole, whole, "a", 0)
	for offset := range 200 {
		part, other := make([]byte, 37), make([]byte, 37)
		key.XORKeyStream(part, part, "a", int64(offset))
		key.XORKeyStream(other, other, "b", int64(offset))
		if !bytes.Equal(part, whole[offset:][:37]) || bytes.Equal(part, other) {
			t.Fatalf("at %d the stream is %x, that of another file %x, and want %x", offset, part, other, whole[offset:][:37])
		}
	}
}

func TestRotation(t *testing.T) {
	file := oldKey
	leader, stale := keysOf(&file), keysOf(&oldKey)
	key := must(leader.NewDataKey())
	first, staleKey := key.Wrapped(), must(stale.Unwrap(key.Wrapped()))

	file = newKey
	if isRotated, err := leader.Rewrap(key); isRotated || !isKeyError(err, key.WrappedBy()) {
		t.Errorf("without the old key: %t, %v", isRotated, err)
	}
	file = newKey + "\n" + oldKey
	if !must(leader.Rewrap(key)) || must(leader.Rewrap(key)) || !must(leader.IsFirst(key)) {
		t.Error("the key is not rotated exactly once")
	}
	if _, err := keysOf(&oldKey).Unwrap(key.Wrapped()); !isKeyError(err, "a different key") {
		t.Errorf("the old key alone: %v", err)
	}
	if _, err := must(keysOf(&newKey).Unwrap(key.Wrapped())).Open(nil, staleKey.Seal(nil, nil, nil), nil); err != nil {
		t.Errorf("the new key alone: %v", err)
	}

	staleKey.Follow(key.Wrapped())
	staleKey.Follow(first)
	if isRotated, _ := stale.Rewrap(staleKey); isRotated || !bytes.Equal(must(stale.Unwrap(first)).Wrapped(), key.Wrapped()) {
		t.Error("a process with the old key has undone the rotation")
	}
}

// Stored data must open with each later release. These values come from another implementation of the package comment, on OpenSSL.
func TestStoredForms(t *testing.T) {
	key := must(keysOf(&oldKey).Unwrap(must(hex.DecodeString("646174612d6b657900000001c96742c7010101010101010101010101010101010202020202020202020202023e00" +
		"bf30ee9b304ca675a6a0b18ea530fc89b88bcf40ef36d17b844574d1124688ce2830da1e3d8c3d2494c7a8c50455"))))
	plain, err := key.Open(nil, must(hex.DecodeString("0303030303030303030303030303030304040404040404040404040436d11719e76aec9adf0631f86e50a93ba72a72646b5e348aeb")), []byte("header"))
	stream, digest := make([]byte, 8), key.Digest([]byte("records"))
	key.XORKeyStream(stream, stream, "file", 1<<36+3)
	if got := string(plain) + " " + hex.EncodeToString(stream) + " " + hex.EncodeToString(digest[:8]) + " " + key.WrappedBy(); got != "a message 2d97bfd541225420 39b1db712cb6f937 c96742c7" {
		t.Errorf("%s: %v", got, err)
	}
}

func FuzzUnwrap(f *testing.F) {
	f.Add(oldKey, must(keysOf(&oldKey).NewDataKey()).Wrapped())
	f.Fuzz(func(t *testing.T, text string, wrapped []byte) {
		if key, err := keysOf(&text).Unwrap(wrapped); err == nil && !bytes.Equal(key.Wrapped(), wrapped) || err != nil && !isKeyError(err, "") {
			t.Errorf("%v, %v", key, err)
		}
	})
}
