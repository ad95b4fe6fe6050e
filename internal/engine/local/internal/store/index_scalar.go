package store

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// The first byte of a ScalarKey is the kind of its value.
const (
	kindNull   = "0"
	kindBool   = "1"
	kindNumber = "2"
	kindString = "3"
)

// orderedBytes is the part of a value by which it is ordered. A hash stands for the rest.
const orderedBytes = 256

// ScalarKey returns a part of a key (see appendPart) that sorts as engine.Search describes. Equal
// values have one key, however they are written. It returns false unless value is a scalar of JSON.
func ScalarKey(value []byte) (key string, ok bool) {
	if !json.Valid(value) {
		return "", false
	}
	value = bytes.TrimSpace(value)
	switch value[0] {
	case '{', '[':
	case 'n':
		key, ok = kindNull, true
	case 'f', 't':
		key, ok = kindBool+string(value[:1]), true
	case '"':
		key, ok = stringKey(value)
	default:
		key, ok = decimalKey(string(value))
	}
	if len(key) > 1+orderedBytes {
		sum := sha256.Sum256([]byte(key))
		key = key[:1+orderedBytes] + string(sum[:16])
	}
	return string(keys.AppendPart(nil, key)), ok
}

func stringKey(value []byte) (string, bool) {
	var s string
	err := json.Unmarshal(value, &s)
	if len(s) > len(time.DateOnly) && s[len(time.DateOnly)] == 'T' {
		if t, err := time.Parse(time.RFC3339Nano, s); err == nil {
			s = t.UTC().Format("2006-01-02T15:04:05.000000000Z")
		}
	}
	return kindString + s, err == nil
}

// decimalKey returns the sign, the decimal exponent and the digits of a number, so nothing is rounded.
func decimalKey(text string) (string, bool) {
	text, negative := strings.CutPrefix(strings.ToLower(text), "-")
	text, power, _ := strings.Cut(text, "e")
	whole, fraction, _ := strings.Cut(text, ".")
	exponent, err := strconv.ParseInt(cmp.Or(power, "0"), 10, 30)
	digits := strings.TrimLeft(whole+fraction, "0")
	if digits == "" {
		return kindNumber + "=", true
	}
	exponent += int64(len(digits) - len(fraction))
	size := append(binary.BigEndian.AppendUint32(nil, uint32(exponent+1<<31)), strings.TrimRight(digits, "0")...)
	if !negative {
		return kindNumber + ">" + string(size), err == nil
	}
	for i := range size {
		size[i] = ^size[i]
	}
	return kindNumber + "<" + string(size) + "\xff", err == nil
}
